// Describes the containers and volumes that an unfinished update has left in a stack's state.
import { emptyPlan } from "../changes/changes";
import { differences } from "../../model/differences";
import { asCreated } from "../../plan/living-containers";
import { hostId, hostSuffix, logicalName } from "../../model/logical-names";
import { flagOf } from "../../model/node-settings";
import { defaultPorts } from "../../placement/addresses-and-ports";
import { asStored, inOrderOf } from "./recovered-plan";
import type { ClusterPlan, ContainerPlan, HostPlan, ReadinessNode, VolumePlan } from "../../model/plan";
import type { Snapshot, StoredContainer } from "../../model/cluster-change";

/** A container or a volume of the state that the applied plan lacks. */
interface Leftover {
  readonly host: HostPlan;
  readonly containers: readonly ContainerPlan[];
  readonly nodes: readonly ReadinessNode[];
  readonly volumes: readonly VolumePlan[];
}

/** Gives a container the settings that the state shows. Returns the same object if it has them already. */
export function withStoredSettings(container: ContainerPlan, stored: StoredContainer): ContainerPlan {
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
export function findLeftovers(
  applied: ClusterPlan,
  others: readonly ClusterPlan[],
  snapshot: Snapshot,
): Leftover[] {
  const plans = [applied, ...others];
  const volumes = [...snapshot.volumes]
    .filter(([name]) => byResource(applied, applied.volumes, name) === undefined)
    .map(([name, onEngine]) => {
      const host = hostOf(name, plans);
      const planned = others.map((plan) => byResource(plan, plan.volumes, name)).find(Boolean);
      return {
        host,
        volume: { ...(planned ?? unplannedVolume(name, snapshot)), host: host.key, name: onEngine },
      };
    });
  const withContainers = [...snapshot.containers]
    .filter(([name]) => byResource(applied, applied.containers, name) === undefined)
    .map(([name, stored]): Leftover => {
      const host = hostOf(name, plans);
      const plan = others.find((one) => byResource(one, one.containers, name) !== undefined);
      const planned = plan && byResource(plan, plan.containers, name);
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

/** Adds leftovers to a plan. Those that it has no place for, on another host, form a second one. */
export function withLeftovers(
  applied: ClusterPlan,
  leftovers: readonly Leftover[],
  after: ClusterPlan,
): { readonly plan: ClusterPlan; readonly successors?: ClusterPlan } {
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
  // A master's list of agents is matched by port, and a node on Mesos' default port has no flag for it.
  const [usual] = role === "master" || role === "agent" ? defaultPorts[role] : [0];
  const port = Number(flagOf(container, "port") ?? usual);
  return { key, container: name, host, role, address, port, version: undefined, reports: undefined };
}

function unplannedVolume(resource: string, { containers }: Snapshot): Omit<VolumePlan, "host" | "name"> {
  const [key = ""] = resource.split("@");
  const role = (["zookeeper", "master", "agent"] as const).find((one) => key.startsWith(`${one}-`)) ?? "user";
  if (role !== "agent" || !key.includes("-disk-")) return { key, role };
  const mount = [...containers.values()].flatMap(({ mounts }) => mounts).find(({ volume }) => volume === key);
  return { key, role, disk: mount?.path ?? key };
}

export function byResource<T extends Placed>(
  plan: ClusterPlan,
  things: readonly T[],
  resource: string,
): T | undefined {
  return things.find((one) => logicalName(plan, one) === resource);
}
