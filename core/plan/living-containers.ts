import { refusesId } from "./agent-identity";
import { firstMembers, joiningList } from "./containers/zookeeper-members";
import { movesBetween, readdressedHosts, successionOf } from "../model/host-moves";
import { LABEL } from "../model/labels";
import { same } from "../base/same";
import type { ClusterPlan, ContainerPlan, MadeWith, VolumePlan } from "../model/plan";
import { differences } from "../model/differences";
import { keeperProgram, waiting } from "../model/node-paths";

/**
 * Marks the existing containers that need not be replaced. If only the Mesos release or flags change, Mesos is
 * restarted inside the same container, so an agent's tasks keep running.
 * @param before the plan that created the containers, if any
 * @param lost the keys of the nodes whose data is gone
 */
export function withSurvivingContainers(
  plan: ClusterPlan,
  before: ClusterPlan | undefined,
  lost: readonly string[] = [],
): ClusterPlan {
  // No container can be reused if the cluster is new or its network changes.
  if (before === undefined || !same(before.network, plan.network)) return plan;
  const moved = movesBetween(before, plan).map(({ key }) => key);
  const isAnew = successionOf("zookeeper", before, plan, lost).kind === "anew";
  // Nodes that change one at a time would not find each other in two unrelated ensembles.
  if (isAnew && moved.some((key) => key.startsWith("zookeeper-"))) return plan;
  // Nor would they if none of the servers' addresses stays.
  const readdressed = readdressedHosts([before], plan).map(({ key }) => key);
  const servers = plan.containers.filter(({ role }) => role === "zookeeper");
  if (servers.length > 0 && servers.every(({ host }) => readdressed.includes(host))) return plan;
  const previous = new Map(before.containers.map((container) => [container.key, container]));
  const emptied = isAnew ? [] : [...moved, ...lost];
  const veterans = before.readiness.nodes.flatMap(({ key, member }) =>
    emptied.includes(key) ? [] : (member ?? []),
  );
  return {
    ...plan,
    containers: plan.containers.map((container) => {
      const old = previous.get(container.key);
      if (container.role === "zookeeper")
        return withFirstMembers(container, emptied.includes(container.key) ? undefined : old, veterans);
      if (moved.includes(container.key)) return container;
      if (old === undefined && joins(container, before))
        return { ...container, madeWith: idleSettings(container) };
      if (old === undefined || !same(volumesOf(before, old), volumesOf(plan, container))) return container;
      if (container.role === "user") return withEarlierAddresses(container, old);
      // The tasks of an agent that gets a new id must end, which they do with its container.
      return refusesId(old, container, plan)
        ? container
        : reuseInPlace(container, creationSettings(old), old);
    }),
  };
}

/** Whether the ZooKeeper servers were created with static membership. */
export function hasFixedEnsemble({ readiness: { nodes } }: ClusterPlan): boolean {
  const servers = nodes.filter(({ role }) => role === "zookeeper");
  return servers.length > 0 && servers.every(({ member }) => member === undefined);
}

/**
 * Sets a ZooKeeper server's initial member list, which the server reads only once. An existing server's list is not
 * changed. A new server's list contains the existing servers, plus the new server as an observer. It remains an
 * observer until it is added to the ensemble.
 */
function withFirstMembers(
  container: ContainerPlan,
  old: ContainerPlan | undefined,
  veterans: readonly string[],
): ContainerPlan {
  const members = old === undefined ? joining(container, veterans) : membersIn(old);
  if (membersIn(container) === undefined || members === undefined) return container;
  const uploads = container.uploads.map((upload) =>
    upload.path === firstMembers ? { ...upload, content: members } : upload,
  );
  return { ...container, uploads };
}

function joining(container: ContainerPlan, others: readonly string[]): string {
  const start = `server.${container.env.ZOO_MY_ID ?? ""}=`;
  const own = (membersIn(container) ?? "").split("\n").find((line) => line.startsWith(start));
  return [...joiningList(own ?? "", others), ""].join("\n");
}

function membersIn({ uploads }: ContainerPlan): string | undefined {
  const file = uploads.find(({ path }) => path === firstMembers);
  return file !== undefined && "content" in file ? file.content : undefined;
}

/**
 * Whether a container is a new master that joins a running cluster. It must not vote until the other masters know the
 * new quorum size. Otherwise two leaders could be elected, one under each quorum size.
 */
function joins({ role, entrypoint }: ContainerPlan, before: ClusterPlan): boolean {
  const others = before.containers.filter((container) => container.role === "master");
  return (
    role === "master" &&
    others.length > 0 &&
    [entrypoint, ...others.map((one) => one.entrypoint)].every(hasKeeper)
  );
}

/**
 * Returns container settings that run `sleep` instead of Mesos. The rolling upgrade starts Mesos in the container
 * later.
 */
function idleSettings(container: ContainerPlan): MadeWith {
  return { ...creationSettings(container), entrypoint: [keeperProgram, waiting.program], argv: waiting.argv };
}

function hasKeeper([first]: readonly string[]): boolean {
  return first === keeperProgram;
}

/** Returns the keys of the containers whose Mesos release or flags change without the container being replaced. */
export function changingPrograms(before: ClusterPlan, after: ClusterPlan): ReadonlySet<string> {
  const previous = new Map(before.containers.map((container) => [container.key, container]));
  const program = ({ image, entrypoint, argv }: ContainerPlan): object => ({ image, entrypoint, argv });
  const changing = after.containers.filter((now) => {
    const old = previous.get(now.key);
    return old !== undefined && !same(program(old), program(now)) && same(asCreated(old), asCreated(now));
  });
  return new Set(changing.map(({ key }) => key));
}

/** Returns a container's plan as it was when the container was created, before any in-place upgrade or flag change. */
export function asCreated(container: ContainerPlan): ContainerPlan {
  const { madeWith: made, nextLogging: _, ...plan } = container;
  return { ...plan, ...made };
}

/**
 * Returns a container's plan for the case that it is created anew, which gives it the current release and flags. A
 * master that joined a running cluster is created idle again, because it may not have joined yet.
 */
export function asRecreated(container: ContainerPlan): ContainerPlan {
  const { madeWith: made, ...plan } = container;
  if (made === undefined) return container;
  return made.entrypoint.includes(waiting.program) ? { ...plan, madeWith: idleSettings(plan) } : plan;
}

function volumesOf({ volumes }: ClusterPlan, { mounts }: ContainerPlan): VolumePlan[] {
  return volumes.filter(({ key }) => mounts.some(({ volume }) => volume === key));
}

export function creationSettings({
  madeWith: made,
  image,
  entrypoint,
  argv,
  labels,
}: ContainerPlan): MadeWith {
  return made ?? { image, entrypoint, argv, labels };
}

function reuseInPlace(container: ContainerPlan, made: MadeWith, old: ContainerPlan): ContainerPlan {
  if (
    !hasKeeper(container.entrypoint) ||
    !hasKeeper(made.entrypoint) ||
    same(made, creationSettings(container))
  )
    return container;
  const rest = (one: ContainerPlan, { labels }: Pick<MadeWith, "labels">): object => ({
    ...one,
    madeWith: undefined,
    image: undefined,
    entrypoint: undefined,
    argv: undefined,
    labels: { ...labels, [LABEL.image]: undefined },
  });
  return same(rest(container, container), rest(old, made)) ? { ...container, madeWith: made } : container;
}

const addressLists = ["MESOS_MATRIX_MASTER", "MESOS_MATRIX_MASTERS", "MESOS_MATRIX_ZK"];

/** Returns a container with the addresses that it was created with, if nothing else differs and those still work. */
function withEarlierAddresses(now: ContainerPlan, old: ContainerPlan): ContainerPlan {
  const changed = addressLists.filter((name) => now.env[name] !== old.env[name]);
  if (changed.length === 0) return now;
  const current = addressLists.flatMap((name) => addressesIn(now.env[name]));
  if (!changed.every((name) => addressesIn(old.env[name]).some((one) => current.includes(one)))) return now;
  const earlier = Object.fromEntries(changed.map((name) => [name, old.env[name] ?? ""]));
  const kept = { ...now, env: { ...now.env, ...earlier } };
  return differences(old, kept).length === 0 ? kept : now;
}

/** Whether a container's variables have other addresses of the cluster's nodes than before. */
export function getsOtherAddresses(old: ContainerPlan, now: ContainerPlan): boolean {
  return addressLists.some((name) => now.env[name] !== old.env[name]);
}

function addressesIn(value = ""): string[] {
  return value.match(/\d+(?:\.\d+){3}:\d+/g) ?? [];
}
