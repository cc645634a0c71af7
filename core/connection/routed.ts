import { createSocket } from "node:dgram";
import { selectedMachine } from "../system/machine-selection";

const discardPort = 9;

/**
 * Whether this process can reach a container directly. It cannot if the engine runs in a virtual machine or another
 * network namespace, or if a VPN's routes or firewall capture the address.
 *
 * Connecting a UDP socket sends nothing, but makes the kernel choose a route. The socket's source address is the
 * gateway only if that route uses the engine's bridge. This way we never send to an unrelated host with the same
 * address, and the result does not depend on whether the container is up. If a firewall drops the datagram, `send`
 * fails.
 */
export function isRouted(address: string, gateway: string): Promise<boolean> {
  // A network of this machine may have the same addresses.
  if (selectedMachine() !== undefined) return Promise.resolve(false);
  const socket = createSocket("udp4");
  return new Promise<boolean>((resolve) => {
    socket.once("error", () => resolve(false));
    socket.connect(discardPort, address, (error?: Error) => {
      if (error !== undefined || socket.address().address !== gateway) resolve(false);
      else socket.send("", (failure) => resolve(failure === null));
    });
  }).finally(() => socket.close());
}
