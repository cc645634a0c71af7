// Describes what a stack really has, as a plan that an update can be compared with. The last applied plan is only the
// starting point, because a failed update leaves resources that it lacks.
import { same } from "../base/same";
import { emptyPlan } from "./changes/changes";
import { differences } from "./changes/differences";
import type { Deployed } from "./cluster-change";
import { type InStack, withStoredContents } from "./stored-contents";
import { onlyOn } from "./hosts/moves";
import { asCreated, changingPrograms, creationSettings } from "./living-containers";
import { hostId, hostSuffix, logicalName } from "./logical-names";
import { flagOf } from "./node-settings";
import { asStored, inOrderOf, type Remains, type StoredContainer } from "./recovered-plan";
import type { AppPlan, ClusterPlan, ContainerPlan, HostPlan, ReadinessNode, VolumePlan } from "./types";

export interface Existing {
  /** The containers and volumes of the stack, with the settings that they have. */
  readonly plan: ClusterPlan;
  /** What an unfinished move has created. It cannot be in `plan`, which has a node only once, on its earlier host. */
  readonly successors?: ClusterPlan;
  /** The resources, such as `container agent-1`, that differ from the last applied plan. */
  readonly uncertain: readonly string[];
}

/** A container or a volume of the state that the applied plan lacks. */
interface Leftover {
  readonly host: HostPlan;
  readonly containers: readonly ContainerPlan[];
  readonly nodes: readonly ReadinessNode[];
  readonly volumes: readonly VolumePlan[];
}

/** @param after the new plan, which describes the resources that no earlier plan has */
export function existingCluster(
  deployed: Deployed | undefined,
  after: ClusterPlan,
  inStack: InStack = { contents: {} },
): Existing {
  const { remains } = inStack;
  const applied = stillInStack(deployed);
  const unknown = deployed?.unknown ?? [];
  if (remains === undefined) return { plan: applied ?? emptyPlan(after), uncertain: unknown };
  const newest = deployed?.plan ?? after;
  const base = applied ?? { ...emptyPlan(newest), network: newest.network, labels: remains.labels };
  const checked = mayDiffer(deployed, remains) ? asInState(base, newest, after, remains) : base;
  const leftovers = leftoversOf(base, [newest, after], remains);
  const { plan, successors } = withLeftovers(
    { ...checked, apps: appsIn(base, remains, deployed) },
    leftovers,
    after,
  );
  const ids = (kind: string, of: ClusterPlan, things: readonly (ContainerPlan | VolumePlan)[]): string[] =>
    things.map((one) => `${kind} ${logicalName(of, one)}`);
  const differing = [plan, successors].flatMap((one) =>
    one === undefined
      ? []
      : [
          ...ids("container", one, without(one.containers, base.containers)),
          ...ids("volume", one, without(one.volumes, base.volumes)),
        ],
  );
  return {
    plan: withStoredContents(plan, inStack),
    ...(successors && { successors: withStoredContents(successors, inStack) }),
    uncertain: [...new Set([...unknown, ...differing])],
  };
}

/** Whether an update may have stopped halfway. Pulumi deletes the readiness check before it replaces a container. */
export function mayDiffer(deployed: Deployed | undefined, remains: Remains): boolean {
  return (
    deployed?.applied === undefined ||
    deployed.attempted !== undefined ||
    deployed.doubts.length > 0 ||
    remains.isUnfinished === true ||
    remains.readiness === undefined
  );
}

/**
 * Gives agents the flags with which they run, which an unfinished update may have changed in place.
 * @param programs by key, the arguments of those that run another program than the new plan has
 */
export function withRunningPrograms(
  existing: Existing,
  programs: ReadonlyMap<string, readonly string[]>,
  after: ClusterPlan,
): Existing {
  const changing = changingPrograms(existing.plan, after);
  const containers = existing.plan.containers.map((old) => {
    const argv = programs.get(old.key)?.filter((word) => word.startsWith("--"));
    if (argv === undefined || changing.has(old.key)) return old;
    const image = same(argv, old.argv) ? "another release" : old.image;
    return { ...old, image, argv, madeWith: creationSettings(old) };
  });
  return { ...existing, plan: { ...existing.plan, containers } };
}

/** Returns the applied plan without what `forget-host` has dropped. Its nodes still show what the cluster should have. */
function stillInStack(deployed: Deployed | undefined): ClusterPlan | undefined {
  if (deployed?.applied === undefined) return undefined;
  const { applied, hosts, untrackedApps = [] } = deployed;
  const left = onlyOn(applied, (host) => hosts?.includes(hostId(host)) !== false);
  if (left === applied) return applied;
  const apps = applied.apps.filter(({ key }) => untrackedApps.every((app) => app.key !== key));
  return { ...left, apps, readiness: applied.readiness };
}

/** Keeps the plan's order, and an app whose resource exists but could not be read. */
function appsIn({ apps }: ClusterPlan, remains: Remains, deployed: Deployed | undefined): AppPlan[] {
  const tracked = apps.filter(({ key }) => deployed?.untrackedApps?.some((app) => app.key === key) !== true);
  return [...new Map([...tracked, ...remains.apps].map((app) => [app.key, app])).values()];
}

/** Gives the applied plan's containers and volumes the settings that an unfinished update may have given them. */
function asInState(
  applied: ClusterPlan,
  newest: ClusterPlan,
  after: ClusterPlan,
  remains: Remains,
): ClusterPlan {
  const containers = applied.containers.map((old) => {
    const name = logicalName(applied, old);
    const stored = remains.containers.get(name);
    if (stored === undefined) return old;
    const attempted = named(newest, newest.containers, name);
    const candidates = [old, ...(attempted === undefined ? [] : [{ ...attempted, host: old.host }])].filter(
      (one) => withStoredSettings(one, stored) === one,
    );
    // The state does not show every setting. If it fits both plans, assume the one from which the update changes more.
    const now = named(after, after.containers, name);
    return (
      candidates.find((one) => now !== undefined && !same(asCreated(one), asCreated(now))) ??
      candidates.find((one) => !same(one, now)) ??
      candidates[0] ??
      withStoredSettings(old, stored)
    );
  });
  const volumes = applied.volumes.flatMap((volume) => {
    const name = remains.volumes.get(logicalName(applied, volume));
    return name === undefined ? [] : [name === volume.name ? volume : { ...volume, name }];
  });
  return { ...applied, containers, volumes };
}

/** Returns the same object if the state agrees with it. */
function withStoredSettings(container: ContainerPlan, stored: StoredContainer): ContainerPlan {
  const created = asCreated(container);
  const shown = asStored(created, stored);
  // For the user's containers, the state mixes these with settings that the plan has elsewhere, or not at all.
  const own = container.role === "user" && {
    labels: { ...created.labels, ...stored.labels },
    env: Object.fromEntries(
      Object.entries(shown.env).filter(([name]) => !created.privateEnv?.includes(name)),
    ),
    mounts: inOrderOf(created.mounts, stored.mounts),
    capabilities: created.capabilities,
    extraHosts: created.extraHosts,
  };
  const found = { ...shown, ...own };
  return differences(found, created).length === 0 ? container : found;
}

/** Lists the resources that the applied plan lacks: each container with its volumes, and then the other volumes. */
function leftoversOf(applied: ClusterPlan, others: readonly ClusterPlan[], remains: Remains): Leftover[] {
  const plans = [applied, ...others];
  const volumes = [...remains.volumes]
    .filter(([name]) => named(applied, applied.volumes, name) === undefined)
    .map(([name, onEngine]) => {
      const host = hostOf(name, plans);
      const planned = others.map((plan) => named(plan, plan.volumes, name)).find(Boolean);
      return {
        host,
        volume: { ...(planned ?? unplannedVolume(name, remains)), host: host.key, name: onEngine },
      };
    });
  const withContainers = [...remains.containers]
    .filter(([name]) => named(applied, applied.containers, name) === undefined)
    .map(([name, stored]): Leftover => {
      const host = hostOf(name, plans);
      const plan = others.find((one) => named(one, one.containers, name) !== undefined);
      const planned = plan && named(plan, plan.containers, name);
      const container = planned ? withStoredSettings(planned, stored) : unplanned(name, stored, applied);
      const node = plan?.readiness.nodes.find(({ key }) => key === container.key) ?? nodeOf(container);
      const isMounted = (one: (typeof volumes)[number]): boolean =>
        hostSuffix(one.host) === hostSuffix(host) &&
        stored.mounts.some(({ volume }) => volume === one.volume.key);
      return {
        host,
        containers: [{ ...container, host: host.key }],
        nodes: [{ ...node, host: host.key }],
        volumes: volumes.filter(isMounted).map(({ volume }) => volume),
      };
    });
  const unmounted = volumes.filter(({ volume }) =>
    withContainers.every((one) => !one.volumes.includes(volume)),
  );
  return [
    ...withContainers,
    ...unmounted.map(({ host, volume }) => ({ host, containers: [], nodes: [], volumes: [volume] })),
  ];
}

function withLeftovers(
  applied: ClusterPlan,
  leftovers: readonly Leftover[],
  after: ClusterPlan,
): Pick<Existing, "plan" | "successors"> {
  let plan = applied;
  let successors: ClusterPlan | undefined;
  for (const leftover of leftovers) {
    const isElsewhere = (own: readonly Placed[], others: readonly Placed[]): boolean =>
      own.some(({ key, host }) => others.some((other) => other.key === key && other.host !== host));
    const fits =
      applied.hosts.includes(leftover.host) &&
      !isElsewhere(leftover.nodes, plan.readiness.nodes) &&
      !isElsewhere(leftover.volumes, plan.volumes);
    if (fits) plan = including(plan, leftover);
    else successors = including(successors ?? { ...emptyPlan(after), network: applied.network }, leftover);
  }
  return { plan, ...(successors && { successors }) };
}

type Placed = Pick<VolumePlan, "key" | "host">;

function including(plan: ClusterPlan, leftover: Leftover): ClusterPlan {
  const known = plan.hosts.find((one) => hostSuffix(one) === hostSuffix(leftover.host));
  const isTaken = leftover.host.kind === "ssh" && plan.hosts.some(({ key }) => key === leftover.host.key);
  const host = known ?? (isTaken ? { ...leftover.host, key: hostId(leftover.host) } : leftover.host);
  const added = <T extends Placed>(old: readonly T[], more: readonly T[]): T[] => [
    ...old,
    ...more
      .map((one) => ({ ...one, host: host.key }))
      .filter((one) => old.every(({ key, host }) => key !== one.key || host !== one.host)),
  ];
  const hosts = known === undefined ? [...plan.hosts, host] : plan.hosts;
  const { readiness } = plan;
  return {
    ...plan,
    hosts,
    containers: added(plan.containers, leftover.containers),
    volumes: added(plan.volumes, leftover.volumes),
    readiness: {
      ...readiness,
      hosts: known === undefined ? hosts : readiness.hosts,
      nodes: added(readiness.nodes, leftover.nodes),
    },
  };
}

/** A host that no plan has gets a login without an address, so that nothing tries to reach it. */
function hostOf(resource: string, plans: readonly ClusterPlan[]): HostPlan {
  const [key = "", id] = resource.split("@");
  const known = plans.flatMap(({ hosts }) => hosts).find((one) => key + hostSuffix(one) === resource);
  if (known !== undefined || id === undefined) return known ?? { kind: "local", key: "local" };
  const login = {
    address: "",
    port: 22,
    user: "",
    identity: undefined,
    hostKey: undefined,
    knownHosts: undefined,
  };
  return { kind: "ssh", key: id, ip: id, login };
}

/** Describes a container that no plan has. The update deletes it, so only what it holds matters. */
function unplanned(
  resource: string,
  stored: StoredContainer,
  { cluster, network }: ClusterPlan,
): ContainerPlan {
  const [key = "", hostAddress = ""] = resource.split("@");
  const { role, image, entrypoint, argv, labels, hostMounts, capabilities, hostProcesses } = stored;
  const isDisk = ({ volume }: ContainerPlan["mounts"][number]): number => Number(volume.includes("-disk-"));
  return {
    ...{ key, role, image, entrypoint, argv, labels, hostMounts, capabilities, hostProcesses },
    name: `${cluster}-${key}`,
    host: "",
    network: network === undefined ? "host" : "cluster",
    address: stored.address ?? hostAddress,
    mounts: stored.mounts.toSorted((a, b) => isDisk(a) - isDisk(b)),
    uploads: [...stored.uploads.keys()].map((path) => ({ path, secret: "unknown" })),
    ...{ env: {}, listen: [], publish: [], restart: "no", stopGraceSeconds: 0 },
  };
}

function nodeOf(container: ContainerPlan): ReadinessNode {
  const { key, name, host, role, address } = container;
  const port = Number(flagOf(container, "port") ?? 0);
  return { key, container: name, host, role, address, port, version: undefined, reports: undefined };
}

function unplannedVolume(resource: string, { containers }: Remains): Omit<VolumePlan, "host" | "name"> {
  const [key = ""] = resource.split("@");
  const role = (["zookeeper", "master", "agent"] as const).find((one) => key.startsWith(`${one}-`)) ?? "user";
  if (role !== "agent" || !key.includes("-disk-")) return { key, role };
  const mount = [...containers.values()].flatMap(({ mounts }) => mounts).find(({ volume }) => volume === key);
  return { key, role, disk: mount?.path ?? key };
}

function named<T extends Placed>(plan: ClusterPlan, things: readonly T[], resource: string): T | undefined {
  return things.find((one) => logicalName(plan, one) === resource);
}

function without<T>(all: readonly T[], some: readonly T[]): T[] {
  return all.filter((one) => !some.includes(one));
}
