import { isIPv4 } from "node:net";
import { HostError, type SshLink } from "../ssh/link";
import { where } from "../ssh/login";

/** Facts gathered from a host over ssh. */
export interface Survey {
  /** The host's IPv4 addresses. */
  readonly addresses: readonly string[];
  /** The host's own IPv4 address at which the ssh connection arrived, if any. */
  readonly called: string | undefined;
  /** Whether the host has cgroup v2 and no v1 hierarchy. */
  readonly cgroupV2: boolean;
  /** The host's /etc/hosts entries, as a map from name to IPv4 address. */
  readonly hostsFile: Readonly<Record<string, string>>;
}

/** Gathers facts about a host. The host needs only a shell for this. */
export async function survey(link: SshLink): Promise<Survey> {
  const [routes, mounts, hosts, connection] = await Promise.all([
    link.try("cat", "/proc/net/fib_trie"),
    link.try("cat", "/proc/mounts"),
    link.try("cat", "/etc/hosts"),
    link.run("sh", "-c", 'echo "$SSH_CONNECTION"'),
  ]);
  return {
    addresses: localAddresses(routes.stdout),
    hostsFile: hostsEntries(hosts.stdout),
    called: connection
      .split(" ")
      .slice(2, 3)
      .find((address) => isIPv4(address)),
    cgroupV2: /^\S+ \S+ cgroup2 /m.test(mounts.stdout) && !/^\S+ \S+ cgroup /m.test(mounts.stdout),
  };
}

/**
 * The maximum number of /etc/hosts entries to keep. A limit is needed because the entries are copied into the
 * plan of every container.
 */
const maxHostsEntries = 1000;

/**
 * Parses /etc/hosts, keeping the first address of each name. Skips `localhost` (Docker adds it), 0.0.0.0
 * entries from block lists, and IPv6 addresses (the Docker provider does not read them back correctly).
 */
function hostsEntries(text: string): Record<string, string> {
  const entries = new Map<string, string>();
  for (const line of text.split("\n")) {
    const [address = "", ...names] = line.replace(/#.*/, "").trim().split(/\s+/);
    if (!isIPv4(address) || address === "0.0.0.0") continue;
    for (const name of names) {
      if (name !== "localhost" && /^[\w.-]+$/.test(name) && !entries.has(name)) entries.set(name, address);
    }
  }
  return Object.fromEntries([...entries].slice(0, maxHostsEntries));
}

/**
 * Checks that the configured address belongs to the host, because Mesos can listen only on a local address.
 */
export function addressProblems(link: SshLink, ip: string, { addresses }: Survey): HostError[] {
  if (addresses.length === 0 || addresses.includes(ip)) return [];
  return [
    new HostError(
      `${where(link.host)}: ${ip} is not one of its own addresses (${addresses.join(", ")}), so Mesos cannot listen there\n  set privateAddress: to the address that the other hosts use to reach it`,
    ),
  ];
}

/** Lists the TCP and UDP ports in use on a host. */
export async function portsInUse(link: SshLink): Promise<ReadonlySet<number>> {
  const tables = await link.try("cat", "/proc/net/tcp", "/proc/net/tcp6", "/proc/net/udp", "/proc/net/udp6");
  return listeningPorts(tables.stdout);
}

/** Our resolvers (169.254.x.x) and systemd's (127.0.0.53 and 54) listen on addresses that no node uses. */
const ofResolvers = /^(?:[\dA-F]{4}FEA9|3[56]00007F):0035$/;

/**
 * Parses the kernel's socket tables for the local ports of listening TCP sockets (state 0A) and of UDP
 * sockets.
 */
function listeningPorts(tables: string): ReadonlySet<number> {
  const ports = new Set<number>();
  let udp = false;
  for (const line of tables.split("\n")) {
    // Detect the start of the UDP tables by their `drops` column, which the TCP tables before them do not have.
    if (line.includes("local_address")) udp = line.includes("drops");
    const [, local = "", remote = "", state = ""] = line.trim().split(/\s+/);
    if (ofResolvers.test(local)) continue;
    const port = Number.parseInt(local.split(":")[1] ?? "", 16);
    if (state === "0A" || (udp && /^0+:0000$/.test(remote) && state === "07")) ports.add(port);
  }
  ports.delete(Number.NaN);
  return ports;
}

/** Parses the kernel's routing table, where each local address is on the line before `/32 host LOCAL`. */
function localAddresses(table: string): string[] {
  const found = [...table.matchAll(/\|-- (\d+\.\d+\.\d+\.\d+)\n\s+\/32 host LOCAL/g)].map(
    ([, address = ""]) => address,
  );
  return [...new Set(found)].filter((address) => !address.startsWith("127."));
}
