// The iptables rules that close a cluster's ports on a host. Pure.
import { anyPorts, type Range } from "../model/spec/port-ranges";
import type { FirewallPlan } from "../model/plan";

/**
 * Builds the input for `iptables-restore --noflush` or its IPv6 equivalent. No peers are allowed in over IPv6.
 * `@SSH_PORT@` is a placeholder for sshd's port, and `@BRIDGE@` for the subnet of Docker's default bridge.
 *
 * The rules apply before NAT, so they cover both the ports that Docker publishes and ports on the host's network. They
 * only drop packets or pass them on, so the host's own firewall still applies. Every cluster's allow chain (`-let`)
 * precedes all drop chains (`-bar`). A cluster therefore cannot close the `anyPorts` range that another cluster on the
 * same host has opened to its peers.
 */
export function firewallRules(
  { chain, peers, ports, servicePorts = [], barred = [], closesBridge }: FirewallPlan,
  family: 4 | 6,
): string {
  const allowChain = `${chain}-let`;
  const bar = `${chain}-bar`;
  const sources = family === 4 ? peers : [];
  const toHost = "-m addrtype --dst-type LOCAL";
  const drop = (protocol: string, list: string): string =>
    `-A ${bar} -p ${protocol} -m multiport --dports ${list} ${toHost} -j DROP`;
  // These come before the rule for established connections, and cut those that either side has opened. A reset
  // still passes, so that the host counts as reachable once it is clean, and can join again.
  const cuts = (family === 4 ? barred : []).flatMap(({ ip, ports: theirs }) => [
    ...portLists(merged(ports)).map(
      (list) => `-A ${bar} -s ${ip} -p tcp -m multiport --dports ${list} ${toHost} -j DROP`,
    ),
    ...portLists(merged(theirs)).map(
      (list) => `-A ${bar} -s ${ip} -p tcp ! --tcp-flags RST RST -m multiport --sports ${list} -j DROP`,
    ),
  ]);
  return [
    "*mangle",
    `:${allowChain} - [0:0]`,
    `:${bar} - [0:0]`,
    ...sources.map(
      (ip) => `-A ${allowChain} -s ${ip} -p tcp --dport ${portText(anyPorts)} ${toHost} -j ACCEPT`,
    ),
    ...cuts,
    `-A ${bar} -m conntrack --ctstate RELATED,ESTABLISHED -j RETURN`,
    // Allow loopback and Docker's bridges, which carry traffic from this host's own containers.
    ...["lo", "docker0", "br-+"].map((device) => `-A ${bar} -i ${device} -j RETURN`),
    ...sources.map((ip) => `-A ${bar} -s ${ip} -j RETURN`),
    `-A ${bar} -p tcp --dport @SSH_PORT@ -j RETURN`,
    // Before version 28, Docker forwards packets that are addressed to a container itself.
    ...(closesBridge && family === 4 ? [`-A ${bar} -d @BRIDGE@ -j DROP`] : []),
    ...portLists(merged([...ports, ...servicePorts, anyPorts])).map((list) => drop("tcp", list)),
    // Leave ephemeral UDP ports open: Mesos does not use them, but the host's own tunnels do.
    ...portLists(merged(ports)).map((list) => drop("udp", list)),
    `-I PREROUTING 1 -j ${allowChain}`,
    `-A PREROUTING -j ${bar}`,
    "COMMIT",
  ].join("\n");
}

/** Sorts ranges and merges those that overlap or touch. */
function merged(ranges: readonly Range[]): Range[] {
  const sorted = [...ranges].sort((a, b) => a[0] - b[0]);
  return sorted.reduce<Range[]>((all, [first, last]) => {
    const before = all.at(-1);
    if (before === undefined || first > before[1] + 1) return [...all, [first, last]];
    return [...all.slice(0, -1), [before[0], Math.max(before[1], last)]];
  }, []);
}

/** Splits ranges into lists for `multiport`, which takes 15 ports at a time and counts a range as two. */
function portLists(ranges: readonly Range[]): string[] {
  return Array.from({ length: Math.ceil(ranges.length / 7) }, (_, i) =>
    ranges
      .slice(i * 7, i * 7 + 7)
      .map(portText)
      .join(","),
  );
}

function portText([first, last]: Range): string {
  return first === last ? String(first) : `${first}:${last}`;
}
