import { durationSeconds } from "./flags/flag-values";

/** The timeout and retry count that the master uses to ping agents if the cluster sets `timings: fast`. */
export const fastPings = { timeout: "1secs", count: "4" } as const;

/**
 * How many seconds a master waits for an unresponsive agent before it considers the agent lost. The defaults are the
 * same in all releases. Source: SlaveObserver in apache/mesos src/master/master.cpp, and src/master/constants.hpp.
 * @param flag returns the value of a master's flag, if it is set
 */
export function agentTimeout(flag: (name: string) => string | undefined, fast = false): number {
  const usual = fast ? fastPings : { timeout: "15secs", count: "5" };
  const timeout = flag("agent_ping_timeout") ?? flag("slave_ping_timeout") ?? usual.timeout;
  const count = flag("max_agent_ping_timeouts") ?? flag("max_slave_ping_timeouts") ?? usual.count;
  return (durationSeconds(timeout) ?? 0) * Number(count);
}
