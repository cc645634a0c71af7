/**
 * The address from which a drill's gate connects to its master, inside the master's network namespace. The record
 * ignores those connections, and so has the exchange as the framework saw it.
 */
export const gateAddress = "127.0.0.2";
