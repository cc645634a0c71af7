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
