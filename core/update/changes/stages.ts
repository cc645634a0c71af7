// Pulumi replaces all changed containers at once, and cannot go back. An upgrade that replaces masters or agents is
// therefore applied as a series of plans, each of which holds back the nodes whose turn has not come.
import { asCreated, asRecreated, changingPrograms } from "../../plan/living-containers";
import type { ClusterPlan, StoredSettings, ContainerPlan, VolumePlan } from "../../model/plan";
import { nonEmpty } from "../../base/json";
import { same } from "../../base/same";
import { plural } from "../../base/text";
import { ownerName } from "../../model/changes";

/** Masters or agents that change in one update. */
export interface Stage {
  readonly keys: readonly string[];
  /** Whether their containers are replaced. Otherwise the readiness check changes Mesos inside them, one by one. */
  readonly replaces: boolean;
}

/** The nodes that a plan leaves as an earlier plan had them. */
export interface HeldBack {
  readonly from: ClusterPlan;
  readonly keys: readonly string[];
  /** Those of `keys` whose containers have been replaced already, and must be created again. */
  readonly restored?: readonly string[];
}

/** The facts about the running nodes that decide their order. */
export interface StageOrder {
  readonly leader?: string | undefined;
  /** Nodes that are down or half changed. They go first and together, because no stage could become ready before. */
  readonly broken?: readonly string[];
}

/** Returns the masters and agents whose containers a change replaces. */
export function replacedNodes(before: ClusterPlan, after: ClusterPlan): ContainerPlan[] {
  return replaced(before, after).filter(({ role }) => role === "master" || role === "agent");
}

/**
 * Divides an upgrade into stages: the masters, with the leader last, and then the agents. Returns none if one update will
 * do because no node is replaced, or must do because nodes or their network change too.
 */
export function stagesOf(
  before: ClusterPlan,
  after: ClusterPlan,
  { leader, broken = [] }: StageOrder = {},
): Stage[] {
  const nodes = replacedNodes(before, after);
  const layoutOf = ({ network, hosts, containers }: ClusterPlan): object => ({
    network,
    hosts: hosts.map(({ key }) => key),
    places: containers.map(({ key, host, address }) => ({ key, host, address })),
  });
  // An agent is replaced together with the proxy whose network it shares.
  const movesAgents = replaced(before, after).some(({ role }) => role === "docker-proxy");
  if (nodes.length === 0 || movesAgents || !same(layoutOf(before), layoutOf(after))) return [];
  const inPlace = changingPrograms(before, after);
  const keysOf = (containers: readonly ContainerPlan[], wanted: string): string[] =>
    containers.flatMap(({ key, role }) => (role === wanted ? key : []));
  const healthy = nodes.filter(({ key }) => !broken.includes(key));
  const ofRole = (role: string): Stage[] => [
    { keys: keysOf(after.containers, role).filter((key) => inPlace.has(key)), replaces: false },
    ...keysOf(healthy, role)
      .toSorted((a, b) => Number(a === leader) - Number(b === leader))
      .map((key) => ({ keys: [key], replaces: true })),
  ];
  const first = { keys: nodes.flatMap(({ key }) => (broken.includes(key) ? key : [])), replaces: true };
  return [first, ...ofRole("master"), ...ofRole("agent")].filter(({ keys }) => keys.length > 0);
}

/** Describes a stage for a plan or a progress line. */
export function stageText({ keys, replaces }: Stage, to: string): string {
  const how = replaces
    ? `in ${plural(keys.length, "a new container", "new containers")}`
    : `inside ${plural(keys.length, "its container", "their containers")}`;
  return `${keys.join(" and ")} ${plural(keys.length, "becomes", "become")} Mesos ${to} ${how}`;
}

/** Returns a plan in which some nodes, with their volumes and images, are as they were. */
export function holdingBack(plan: ClusterPlan, { from, keys, restored = [] }: HeldBack): ClusterPlan {
  const held = from.containers
    .filter(({ key }) => keys.includes(key))
    .map((container) => (restored.includes(container.key) ? asRecreated(container) : container));
  const volumes = held.flatMap(({ mounts }) => mounts.map(({ volume }) => volume));
  const owners = held.map(ownerName);
  const mixed = <T extends { readonly key: string }>(
    now: readonly T[],
    old: readonly T[],
    some: readonly string[],
  ): T[] =>
    now.map((one) => (some.includes(one.key) ? (old.find(({ key }) => key === one.key) ?? one) : one));
  const containers = mixed(plan.containers, held, keys);
  // An agent that is held back has its old disks, which may be more or fewer than the new ones.
  const isMounted = ({ key }: VolumePlan): boolean =>
    containers.some(({ mounts }) => mounts.some(({ volume }) => volume === key));
  const dropped = from.volumes.filter((old) => plan.volumes.every(({ key }) => key !== old.key));
  return {
    ...plan,
    ...(plan.settings && { settings: withEarlierBuilds(plan.settings, from.settings, owners) }),
    images: {
      ...plan.images,
      ...Object.fromEntries(Object.entries(from.images).filter(([owner]) => owners.includes(owner))),
    },
    volumes: [...mixed(plan.volumes, from.volumes, volumes), ...dropped].filter(isMounted),
    containers,
    readiness: { ...plan.readiness, nodes: mixed(plan.readiness.nodes, from.readiness.nodes, keys) },
  };
}

/** Leaves some sections on their earlier build, so that the rest of the upgrade is still an edit. */
function withEarlierBuilds(
  settings: StoredSettings,
  earlier: StoredSettings | undefined,
  names: readonly string[],
): StoredSettings {
  const held = names.map((name) => {
    const now = settings.sections[name];
    const { version, commit, image = now?.image } = earlier?.sections[name] ?? now ?? {};
    return [name, nonEmpty({ ...now, version, commit, image })] as const;
  });
  return { ...settings, sections: { ...settings.sections, ...Object.fromEntries(held) } };
}

function replaced(before: ClusterPlan, after: ClusterPlan): ContainerPlan[] {
  const previous = new Map(before.containers.map((container) => [container.key, asCreated(container)]));
  return after.containers.filter(
    (now) => previous.has(now.key) && !same(previous.get(now.key), asCreated(now)),
  );
}
