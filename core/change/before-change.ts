import { PreconditionError } from "../engine/precondition";
import { withHosts } from "../engine/hosts";
import { majorityOf } from "../mesos/majority";
import type { ClusterChange } from "../plan/cluster-change";
import { sshHostsOf } from "../plan/hosts/moves";
import { changingPrograms } from "../plan/living-containers";
import type { ClusterPlan, ReadinessPlan } from "../plan/types";
import { handOver } from "../readiness/hand-over";
import { observe } from "../readiness/observe";
import { livingPlan } from "../inventory/deployed";
import { keepHosts } from "../inventory/host-record";
import { vacateHosts } from "./vacate";
import { removeAbandonedApps } from "./apps";
import { endMarathon } from "./end-marathon";
import { killForgottenProcesses } from "./forgotten-processes";

/**
 * Prepares a running cluster for a change. Kills processes that the engine has lost, checks that all ZooKeeper servers
 * are up, removes apps that Pulumi cannot delete, ends a Marathon that has no successor for its state, moves leadership to a master that will remain, and takes out the nodes
 * that change hosts.
 * @throws PreconditionError if the change cannot begin
 */
export async function readyToChange(
  change: ClusterChange,
  options: { readonly signal?: AbortSignal; readonly onProgress: (line: string) => void },
): Promise<void> {
  const [deployed, after] = [change.before, change.after.plan];
  if (deployed === undefined) return;
  if (deployed.hosts !== undefined)
    keepHosts(after.cluster, [...deployed.hosts, ...sshHostsOf(after).map(({ ip }) => ip)]);
  await killForgottenProcesses(after.cluster);
  const before = livingPlan(deployed);
  // Nothing of a local cluster runs any more if its network has to be created in another subnet.
  if (before === undefined || before.network?.subnet !== after.network?.subnet) return;
  const { readiness } = before;
  const members = ({ nodes }: ReadinessPlan): string[] => nodes.flatMap(({ member }) => member ?? []);
  const [old, now] = [members(deployed.plan?.readiness ?? readiness), members(after.readiness)];
  if (old.length > 0 && now.length > 0 && old.length !== now.length)
    await requireZookeeperServers(after.cluster, readiness);
  if (change.diff.endsMarathon === true) await endMarathon(deployed, before, options);
  else await removeAbandonedApps(change, options.onProgress);
  const going = leavingMasters(before, after);
  if (going.size > 0 && !(await handOver(readiness, going, options)))
    throw new PreconditionError(
      `nothing changed: none of the remaining masters became leader, and only the leader is sure to have the whole registry\ncheck mesos-matrix status ${after.cluster}, then try again`,
    );
  await vacateHosts(deployed, change.after, options);
}

/**
 * Fails if a ZooKeeper server is down. Changing the ensemble's membership needs a vote, which might never
 * finish without that server.
 */
async function requireZookeeperServers(cluster: string, readiness: ReadinessPlan): Promise<void> {
  const servers = { ...readiness, nodes: readiness.nodes.filter(({ role }) => role === "zookeeper") };
  const seen = await withHosts(readiness.hosts, (links) => observe(servers, links));
  const silent = seen.filter(({ healthy }) => !healthy).map(({ node }) => node);
  if (silent.length === 0) return;
  throw new PreconditionError(
    [
      `nothing changed: ${silent.map(({ key }) => key).join(" and ")} ${silent.length === 1 ? "is" : "are"} down, and ZooKeeper servers can join or leave only while all of them are up`,
      `run mesos-matrix start ${cluster}, then try again`,
    ].join("\n"),
  );
}

/**
 * Returns the masters that are about to be removed, if removing them could leave the remaining masters with an
 * incomplete registry. Otherwise returns an empty set.
 */
function leavingMasters(before: ClusterPlan, after: ClusterPlan): ReadonlySet<string> {
  const masters = before.containers.filter(({ role }) => role === "master").map(({ key }) => key);
  const staying = changingPrograms(before, after);
  const going = masters.filter((key) => after.containers.every((container) => container.key !== key));
  const kept = masters.length - going.length;
  const isSafe = kept + majorityOf(masters.length) > masters.length;
  return new Set(isSafe || !masters.some((key) => staying.has(key)) ? [] : going);
}
