import { createSocket } from "node:dgram";
import { getServers } from "node:dns";
import { isIPv4 } from "node:net";
import type { UsedRange } from "../model/subnet-choice";
import { tryReadJson, tryReadText } from "./try-read";
import { machineFile, selectedMachine } from "./machine-selection";

/**
 * Lists the IPv4 routes (from all routing tables) and the name servers of this machine, or of the selected one. A cluster's
 * subnet must not overlap any of them.
 */
export function machineRanges(): UsedRange[] {
  const machine = selectedMachine();
  if (machine !== undefined) return (tryReadJson(machineFile(machine, "ranges")) ?? []) as UsedRange[];
  const servers = getServers().filter((address) => isIPv4(address));
  return [
    ...routesOf(routingTables()),
    ...servers.map((ip): UsedRange => ({ cidr: `${ip}/32`, name: `the name server ${ip}`, kind: "fixed" })),
  ];
}

/**
 * Reads all routing tables from /proc/net/fib_trie. The alternatives are unsuitable: /proc/net/route has only the
 * main table, and `ip` may not be installed.
 */
function routingTables(): string {
  // The file exists only on Linux. On other systems the routes do not matter, because Docker runs in a virtual
  // machine that has its own routes.
  return tryReadText("/proc/net/fib_trie") ?? "";
}

/**
 * Parses /proc/net/fib_trie. The file has a heading for each routing table. Under the heading, each address
 * is followed by one line per prefix length.
 */
export function routesOf(trie: string): UsedRange[] {
  const routes = new Map<string, UsedRange>();
  let table: string | undefined;
  let address = "";
  for (const line of trie.split("\n")) {
    if (/^\S/.test(line)) table = /^Id (\d+):/.exec(line)?.[1];
    address = /\|-- ([\d.]+)/.exec(line)?.[1] ?? address;
    const [, bits, type] = /^\s+\/(\d+) \S+ (\w+)/.exec(line) ?? [];
    // Skip `throw` routes, because they only pass the lookup on to another routing table.
    if (bits === undefined || type === "THROW" || type === "BROADCAST") continue;
    const cidr = `${address}/${bits}`;
    const name =
      type === "LOCAL" && bits === "32"
        ? `this machine's address ${address}`
        : `the route ${cidr}${table === undefined ? "" : ` in table ${table}`}`;
    routes.set(name, { cidr, name, kind: table === undefined ? "route" : "policy" });
  }
  return [...routes.values()];
}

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
