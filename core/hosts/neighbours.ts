// The mesos-matrix clusters that a host has or is about to get, whichever machine or release creates them.
import { shellQuoted } from "../base/shell";
import { inspectContainers, listContainers } from "../engine/docker-queries";
import { type ExistingNode, type HeldPorts, portsOfExisting } from "../placement/port-claims";
import { LABEL } from "../model/labels";
import { overlap, portRangeText, type Range, rangeFrom } from "../model/spec/port-ranges";
import { portsFrom } from "../placement/ports";
import { HostError, SshLink } from "../ssh/link";
import type { Reachable } from "../ssh/login";

/** A mesos-matrix container on a host. */
export interface HostedNode extends ExistingNode {
  readonly id: string;
  readonly cluster: string;
  readonly key: string;
  readonly run: string | undefined;
  /** The process that is to remove the cluster. Undefined for a lasting cluster. */
  readonly owner: string | undefined;
}

/** Lists the containers that take ports on a host. Only those of other clusters get their arguments. */
export async function hostedNodes(engine: string, ownCluster: string): Promise<HostedNode[]> {
  const listed = await listContainers({ label: [LABEL.ports] }, { engine });
  const nodes = listed.flatMap(({ id, labels }) => {
    const { [LABEL.cluster]: cluster = "", [LABEL.node]: key = "", [LABEL.role]: role = "" } = labels;
    const ports = portsFrom(labels[LABEL.ports] ?? "");
    const { [LABEL.run]: run, [LABEL.owner]: owner } = labels;
    return ports === undefined ? [] : [{ id, cluster, key, role, ports, run, owner }];
  });
  const withClaims = nodes.filter(
    ({ cluster, role }) => cluster !== ownCluster && (role === "agent" || role === "marathon"),
  );
  const ids = withClaims.map(({ id }) => id);
  const inspected = ids.length === 0 ? [] : await inspectContainers(ids, { engine });
  return nodes.flatMap((node) => {
    const { Config } = inspected.find(({ Id }) => Id === node.id) ?? {};
    // The container has been removed since it was listed.
    if (Config === undefined && ids.includes(node.id)) return [];
    const variables = (Config?.Env ?? []).map((line) => line.split(/=(.*)/s, 2) as [string, string]);
    return { ...node, argv: Config?.Cmd ?? [], env: Object.fromEntries(variables) };
  });
}

/** @param everywhere the nodes of all inspected hosts, because a load balancer's Marathon may run on another one */
export function portsHeldBy(nodes: readonly HostedNode[], everywhere: readonly HostedNode[]): HeldPorts[] {
  return nodes.flatMap((node) => {
    const marathon = everywhere.find(({ cluster, role }) => cluster === node.cluster && role === "marathon");
    return portsOfExisting(node, marathon).map((range) => ({ range, holder: node.cluster }));
  });
}

// Runs on different machines, such as a CI job's shards, cannot see each other's reservations, and a cell's containers exist
// only some seconds after it was planned. So a cell announces its ports on its hosts, in the arguments of an idle shell.
// Any user can read those, and they end with the ssh connection, so that a killed run leaves nothing behind.
// A lasting cluster announces nothing, so it can still collide with a cluster that another machine plans at the same time.

/** Keeps a cluster's ports on one host until it is disposed of. */
export interface PortNotice extends AsyncDisposable {
  /** Whether another cluster has announced one of the ports too. Each must then withdraw, and choose again. */
  readonly isContested: boolean;
}

const prefix = "mesos-matrix-ports";

/** sshd can take hours to notice that its client has vanished. After this many seconds, the containers show the ports. */
const longestSeconds = 1800;

/** Prints its pid, and then waits for the end of the process `$1`. */
const idle = `echo $$; exec >&-; n=0
while [ $((n += 2)) -le ${longestSeconds} ] && kill -0 "$1"; do sleep 2; done`;

/** Lists the ports that other clusters have announced on a host. */
export async function announcedPorts(link: Pick<SshLink, "try">, ownCluster: string): Promise<HeldPorts[]> {
  const { stdout } = await link.try(
    "sh",
    "-c",
    `cat /proc/[0-9]*/cmdline | tr '\\0' '\\n' | grep -a '^${prefix}:'`,
  );
  const notices = [...stdout.matchAll(new RegExp(`^${prefix}:([a-z0-9-]{1,63}):([\\d,-]+)$`, "gm"))];
  return notices.flatMap(([, holder = "", ranges = ""]) =>
    holder === ownCluster ? [] : ranges.split(",").map((text) => ({ range: rangeFrom(text), holder })),
  );
}

/**
 * Announces first and reads afterwards, so that of two clusters that want the same port, at least one sees the other.
 * @throws HostError
 */
export async function announcePorts(
  host: Reachable,
  cluster: string,
  ranges: readonly Range[],
  signal: AbortSignal,
): Promise<PortNotice> {
  const link = await SshLink.open(host, signal);
  try {
    const words = ["sh", "-c", idle, `${prefix}:${cluster}:${ranges.map(portRangeText).join()}`].map(
      shellQuoted,
    );
    const start = `echo "$(${words.join(" ")} $$ 2>/dev/null &)"`;
    const pid = Number.parseInt((await link.shell(start, { timeout: 60, signal })).stdout, 10);
    const others = (await announcedPorts(link, cluster)).map(({ range }) => range);
    return {
      isContested: overlap(ranges, others) !== undefined,
      async [Symbol.asyncDispose]() {
        // The shell may have reached its time limit, and its pid may belong to another process by now.
        const stop = `grep -qa ${prefix}:${cluster}: /proc/${pid}/cmdline && kill ${pid}`;
        await link.shell(stop, { timeout: 5 }).catch((error: unknown) => {
          if (!(error instanceof HostError)) throw error;
        });
        await link.close();
      },
    };
  } catch (error) {
    await link.close();
    throw error;
  }
}
