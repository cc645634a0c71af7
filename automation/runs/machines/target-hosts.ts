// The hosts of `cluster.target`, which the cells span.
import { advise } from "../../../core/base/advice";
import { throwCombined } from "../../../core/connection/host-links";
import { listContainers } from "../../../core/engine/docker-queries";
import { checkHost } from "../../../core/hosts/check";
import { listedHosts } from "../../../core/hosts/hosts-of-stack";
import type { ListedMachine } from "../../../core/hosts/machines/connect";
import { LABEL } from "../../../core/model/labels";
import type { ClusterSpec, SshTarget } from "../../../core/model/spec/spec";
import type { ClaimingNode } from "../../../core/placement/port-claims";
import { engineProblem } from "../../../core/ssh/forwarding";
import type { SshLink } from "../../../core/ssh/link";
import { removeAbandonedFrom } from "../../clusters/removal/clean-hosts";
import type { Run } from "../run-context";
import type { Pool, PoolOptions } from "./cloud-pools";
import type { PoolMachine } from "./machine";
import { LeasePool } from "./lease-pool";

export interface TargetHost extends PoolMachine {
  /** How many running nodes of our clusters it had when it joined. */
  readonly otherNodes: number;
  /** The nodes that the run's cells have on it now, by the name of their cluster. */
  readonly nodes: Map<string, readonly ClaimingNode[]>;
}

/**
 * Returns once every host has joined or failed to. Each cell reports the hosts that it lacks.
 * @param cluster any of the cells' clusters, which all have the same target
 */
export async function openHosts(
  run: Run,
  cluster: ClusterSpec,
  cloud: readonly Pool[],
  cloudOptions: PoolOptions,
): Promise<LeasePool<TargetHost>> {
  const { target } = cluster;
  const list = (hostsFrom: string): Promise<ListedMachine[]> => listHosts({ hosts: [], hostsFrom });
  const pool = new LeasePool<TargetHost>(run, {
    cloud,
    cloudOptions,
    list,
    async admit(machine, link, earlier, { onProgress }) {
      const otherNodes = await countNodes(link, cluster);
      // A cell that runs here again needs the names and the ports of its earlier containers.
      for (const { abandoned } of pool.isOwn(machine.listed) ? [] : earlier) {
        for (const [name, tag] of abandoned)
          await removeAbandonedFrom(link.host, { cluster: name, tag }, onProgress);
        abandoned.clear();
      }
      // A cell may yet install Docker or reboot the host, so its lease begins the watch after that.
      if (target.kind === "ssh" && target.prepare) await link.close();
      else machine.watch(link);
      return Object.assign(machine, { otherNodes, nodes: new Map() });
    },
    removalCommands: ({ abandoned }) =>
      [...abandoned.keys()].map((name) => advise("down", name, "--without-state", "--file", "MATRIX_FILE")),
  });
  if (run.options.signal.aborted) return pool;
  const created = cloud.filter(({ failure }) => failure === undefined).map(({ name }) => list(name));
  await pool.open(
    (await Promise.all(target.kind === "ssh" ? [listHosts(target)] : created)).flat(),
    Infinity,
  );
  return pool;
}

async function listHosts(target: Pick<SshTarget, "hosts" | "hostsFrom">): Promise<ListedMachine[]> {
  return (await listedHosts(target)).map((host) => ({ name: host.name, host, pool: target.hostsFrom }));
}

/** @throws HostError if the host's engine does not answer, unless a cell is going to install it */
async function countNodes(link: SshLink, cluster: ClusterSpec): Promise<number> {
  const problem = await engineProblem(link);
  if (problem === undefined)
    return (await listContainers({ label: [LABEL.node], status: ["running"] }, { engine: link.engine }))
      .length;
  if (cluster.target.kind === "ssh" && cluster.target.prepare) return 0;
  // The full check knows more remedies.
  throwCombined((await checkHost(link, cluster)).problems);
  throw problem;
}
