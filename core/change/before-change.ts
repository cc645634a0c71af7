import { advise } from "../base/advice";
import { PreconditionError, refuseWith } from "../base/errors";
import { linkOf, withHosts } from "../connection/host-links";
import { newerCheckpoint, readsNewerCheckpoint } from "../mesos/agent-recovery";
import type { ClusterChange, Deployed } from "../model/cluster-change";
import type { ClusterPlan, ReadinessNode, ReadinessPlan } from "../model/plan";
import { changingPrograms } from "../plan/living-containers";
import { findLeader } from "../observation/ask";
import { registryRefusal } from "../readiness/rollout/registry-refusal";
import { observe } from "../observation/observe";
import { remainingPlan } from "../inventory/deployed";
import { vacateHosts } from "./vacate";
import { removeAbandonedApps } from "./apps";
import { endMarathon } from "./end-marathon";
import { findVeteran, isAmong, type EnsembleMember, membersOf } from "../readiness/rollout/zookeeper-members";
import { downNodes } from "../checks/stopped-nodes";
import { leavingMasters } from "./relocation";
import { resumeNodes } from "./resume";
import type { RetryOptions } from "./step";
import { requireNoUnseenApps } from "./unseen-apps";
import { plural } from "../base/text";
import { runInWorkDir } from "../engine/work-dir";
import { handOver } from "./hand-over";

/**
 * Starts the stopped nodes that stay, and takes those that leave out of Mesos and ZooKeeper.
 * @throws PreconditionError if the change cannot begin
 */
export async function prepareNodes(change: ClusterChange, options: RetryOptions): Promise<void> {
  const deployed = change.before;
  const after = change.after.plan;
  if (deployed === undefined) return;
  const before = remainingPlan(deployed);
  // Nothing of a local cluster runs any more if its network has to be created in another subnet.
  if (before === undefined || before.network?.subnet !== after.network?.subnet) return;
  const { readiness } = before;
  const members = ({ nodes }: ReadinessPlan): number =>
    nodes.filter(({ member }) => member !== undefined).length;
  const old = members(deployed.plan?.readiness ?? readiness);
  const now = members(after.readiness);
  if (old > 0 && now > 0 && old !== now) await requireZookeeperServers(after.cluster, readiness);
  // A rollout refuses this too, which is early enough only if Pulumi has changed nothing before it.
  if (change.diff.operations.some(({ kind }) => kind === "container" || kind === "volume"))
    await requireUsableRegistry(before, after);
  // On hosts and in a retry, `vacateHosts` does this once it has repaired the ensemble.
  const resumesFirst = before.network !== undefined && !options.isRetry;
  if (resumesFirst) {
    await resumeStayingNodes(before, after, options);
    await requireNoUnseenApps(change, before, options);
  }
  if (change.diff.endsMarathon === true) await endMarathon(deployed, before, options);
  else await removeAbandonedApps(change, options.onProgress);
  const going = leavingMasters(before, after);
  // An update stops the masters that leave only after they have handed over.
  const hasHandedOver = options.isRetry && (await areAnyDown(readiness, going));
  if (going.size > 0 && !hasHandedOver && !(await handOver(readiness, going, options)))
    throw new PreconditionError(
      `nothing changed: none of the remaining masters became leader, and only the leader is sure to have the whole registry\ncheck ${advise("status", after.cluster)}, then try again`,
    );
  await vacateHosts(change, options);
  if (!resumesFirst) await requireNoUnseenApps(change, before, options);
  await dropStaleCheckpoints(deployed, before, after, options);
}

/** Fails if the masters are to get an older Mesos that cannot take over their registry. */
async function requireUsableRegistry(before: ClusterPlan, after: ClusterPlan): Promise<void> {
  const { readiness } = before;
  const changing = changingPrograms(before, after);
  const inPlace = after.readiness.nodes.filter(({ key, role }) => role === "master" && changing.has(key));
  if (inPlace.length === 0) return;
  refuseWith(
    await withHosts(readiness.hosts, async (links) =>
      registryRefusal(await findLeader(readiness, links), inPlace, links),
    ),
  );
}

/** The update cannot finish while a node is down, and its next steps need the masters and Marathon. */
async function resumeStayingNodes(
  before: ClusterPlan,
  after: ClusterPlan,
  options: RetryOptions,
): Promise<void> {
  const nodes = before.readiness.nodes.filter(({ key }) => after.containers.some((one) => one.key === key));
  const readiness = { ...before.readiness, nodes };
  await withHosts(before.hosts, async (links) => {
    if ((await downNodes(readiness, links)).length > 0)
      await resumeNodes({ ...before, readiness }, links, options);
  });
}

/**
 * Fails if a ZooKeeper server is down. Changing the ensemble's membership needs a vote, which might never
 * finish without that server.
 */
async function requireZookeeperServers(cluster: string, readiness: ReadinessPlan): Promise<void> {
  const servers = { ...readiness, nodes: readiness.nodes.filter(({ role }) => role === "zookeeper") };
  const silent = await withHosts(readiness.hosts, async (links) => {
    const seen = await observe(servers, links);
    const isUp = ({ key }: EnsembleMember): boolean =>
      seen.some(({ node, healthy }) => node.key === key && healthy);
    const down = membersOf(servers).filter((server) => !isUp(server));
    const found = down.length > 0 ? await findVeteran(membersOf(servers).filter(isUp), links) : undefined;
    // An unfinished update may have taken a server out already.
    return down.filter((server) => found === undefined || isAmong(server, found.members));
  });
  if (silent.length === 0) return;
  throw new PreconditionError(
    [
      `nothing changed: ${silent.map(({ key }) => key).join(" and ")} ${plural(silent.length, "is", "are")} down, and ZooKeeper servers can join or leave only while all of them are up`,
      `run ${advise("start", cluster)}, then try again`,
    ].join("\n"),
  );
}

async function areAnyDown(readiness: ReadinessPlan, keys: ReadonlySet<string>): Promise<boolean> {
  const nodes = readiness.nodes.filter(({ key }) => keys.has(key));
  if (nodes.length === 0) return false;
  return (await withHosts(readiness.hosts, (links) => downNodes({ ...readiness, nodes }, links))).length > 0;
}

/**
 * Before an agent that was rolled back is upgraded again, deletes the list of reservations and persistent volumes that
 * the newer Mesos had left. It would otherwise prefer that list, and forget all changes since the rollback.
 * @param running the reachable part of the cluster before the update
 */
async function dropStaleCheckpoints(
  { applied }: Deployed,
  running: ClusterPlan,
  after: ClusterPlan,
  { isRetry, signal }: RetryOptions,
): Promise<void> {
  const isOlderIn = (plan: ClusterPlan | undefined, { key }: ReadinessNode): boolean =>
    plan?.readiness.nodes.some((node) => node.key === key && !readsNewerCheckpoint(node.version)) === true;
  const wasOlder = (node: ReadinessNode): boolean => isOlderIn(running, node) || isOlderIn(applied, node);
  // An unfinished update may have rolled an agent back without storing its plan.
  const nodes = running.readiness.nodes.filter(
    (node) => node.role === "agent" && !isOlderIn(after, node) && (isRetry || wasOlder(node)),
  );
  if (nodes.length === 0) return;
  const hosts = running.hosts.filter(({ key }) => nodes.some(({ host }) => host === key));
  await withHosts(hosts, async (links) => {
    for (const { node, version } of await observe({ ...running.readiness, nodes }, links, signal)) {
      // Deleting a list that is up to date loses no reservation, because Mesos writes both.
      if (version !== undefined && readsNewerCheckpoint(version)) continue;
      const script = `rm -f ${newerCheckpoint.paths.join(" ")}`;
      await runInWorkDir(running.cluster, node.container, script, linkOf(links, node.host).engine);
    }
  });
}
