import type { ClusterPlan, HostPlan, SshHostPlan } from "./plan";

/** The key of this machine, which is the only host when the target is `local`. */
export const localHost = "local";

/** Identifies a host for as long as it is in the cluster, whatever its address becomes. */
export function hostId({ id, ip }: Pick<SshHostPlan, "id" | "ip">): string {
  return id ?? ip;
}

export function isSameHost(
  one: Pick<SshHostPlan, "id" | "ip">,
  other: Pick<SshHostPlan, "id" | "ip">,
): boolean {
  return hostId(one) === hostId(other);
}

/**
 * Returns the suffix for a host's Pulumi resource names, which is empty for this machine. Names must differ between
 * hosts, because Pulumi does not move resources when their provider's host changes.
 */
export function hostSuffix(host: HostPlan): string {
  return host.kind === "local" ? "" : `@${hostId(host)}`;
}

/** The resource name of a container or volume: `agent-1`, or `agent-1@10.0.0.7` on an SSH host. */
export function logicalName(
  { hosts }: Pick<ClusterPlan, "hosts">,
  { key, host }: { readonly key: string; readonly host: string },
): string {
  const found = hosts.find((one) => one.key === host);
  if (found === undefined) throw new Error(`${key} is on host ${host}, which the plan does not have`);
  return `${key}${hostSuffix(found)}`;
}

/** The key of the volume that holds an agent's work_dir. */
export function workDirKey(agent: string): string {
  return `${agent}-work`;
}

/** The Pulumi type of `Cluster`. It is part of the URN of each of a cluster's resources. */
export const clusterType = "mesos:cluster:MesosCluster";

export const groundType = "mesos:cluster:Ground";

export const poolType = "mesos:cluster:GcpHosts";

const kinds: Readonly<Record<string, ResourceKind>> = {
  "docker:index/container:Container": "container",
  "docker:index/volume:Volume": "volume",
  "docker:index/network:Network": "network",
};

/** The names of the Pulumi `Command` resources. Existing stacks store them, so they must never change. */
export const COMMAND = {
  readiness: "ready",
  /** Up to 0.10, this stopped the containers that an update deletes. */
  retirement: "retired",
  /** Removes the containers that a killed update created but did not record. */
  orphans: "orphans",
  /** Counts a Pulumi program's updates. */
  update: "update",
  /** Holds a lasting cluster's `Lifetime` from the start of an update, because the plan is stored only at its end. */
  lifetime: "lifetime",
  /** Holds the plan that the last update has applied. */
  appliedPlan: "applied-plan",
  /** Sends the apps to Marathon, and waits until all are healthy. */
  allApps: "all-apps",
  /** Records an app that has been deployed. */
  app: (app: string): string => `${app}-applied`,
  /** Removes an agent's Docker tasks. */
  tasks: (agent: string): string => `${agent}-tasks`,
  /** Waits until a new machine's SSH port responds. */
  reachable: (machine: string): string => `${machine}-reachable`,
  /** Waits until a new machine has Docker. */
  machine: (machine: string): string => `${machine}-prepared`,
} as const;

/** The prefix of the commands that guard a program's stack (components/program/data-guard.ts). No cluster has this name. */
export const guardOwner = "mesos-matrix.guard";

/** If this variable has the stack's name, an update may delete those guards. */
export const removalVariable = "MESOS_MATRIX_REMOVE_ALL";

/**
 * Extracts the app, agent or machine from a command resource's name: `app-shop` for `app-shop-applied`. Undefined if
 * the command is of another kind.
 */
export function subjectOf(kind: "app" | "tasks" | "machine", name: string): string | undefined {
  const ending = COMMAND[kind]("");
  return name.endsWith(ending) ? name.slice(0, -ending.length) : undefined;
}

/** Maps a Pulumi resource to its kind in a plan. Undefined for resources that plans do not describe. */
export function kindOf(type: string, name: string): ResourceKind | undefined {
  if (type !== "command:local:Command") return kinds[type];
  if (subjectOf("app", name)?.startsWith("app") === true) return "app";
  const withoutHost = name.replace(/@.*$/, "");
  if (/^agent[\d-]*$/.test(subjectOf("tasks", withoutHost) ?? "")) return "tasks";
  return withoutHost === COMMAND.readiness ? "readiness" : undefined;
}

/** Pulumi's name for a resource of a cluster or host pool: `ci/agent-1`. No key contains a slash. */
export function scopedName(owner: string, name: string): string {
  return `${owner}/${name}`;
}

/**
 * Extracts the name of the cluster or host pool from a resource's URN. Returns undefined for stacks from release 0.2.0,
 * whose resource names have no such prefix.
 */
export function ownerOf(urn: string): string | undefined {
  return /::([^:/]+)\/[^:]*$/.exec(urn)?.[1];
}

/**
 * Extracts the type and name from `urn:pulumi:stack::project::parent$type::owner/name`. The cluster prefix is stripped
 * from the name, so it is the same in stacks from every release.
 */
export function typeAndName(urn: string): readonly [type: string, name: string] {
  const [types = "", name = ""] = urn.split("::").slice(-2);
  return [types.split("$").at(-1) ?? "", name.slice(name.indexOf("/") + 1)];
}

/** Extracts a resource's name from its URN, with any cluster prefix. The name itself may contain `::`. */
export function resourceName(urn: string): string {
  return urn.split("::").slice(3).join("::");
}

/** Extracts the `hostId` from the name of a resource on a host: `master-1@10.0.0.11`, `h1@10.0.0.11-check`. */
export function hostOfResource(urn: string): string | undefined {
  return /@(\d+(?:\.\d+){3,})/.exec(typeAndName(urn)[1])?.[1];
}

/** Whether a resource is one of a cluster or of its machines. One without an owner in its name counts for any. */
export function belongsTo(
  cluster: string,
  { urn, parent = "" }: { readonly urn: string; readonly parent?: string },
): boolean {
  return (ownerOf(urn) ?? cluster) === cluster || parent.endsWith(`::${cluster}-hosts`);
}

/** The name of a cluster's Docker network. It must never change, because running clusters are looked up by it. */
export function networkName(cluster: string): string {
  return `${cluster}-net`;
}

/** The kinds of resource in a plan. `readiness` waits for the cluster, and `tasks` removes the tasks of an agent that is removed. */
export type ResourceKind = "container" | "volume" | "network" | "readiness" | "tasks" | "app";

/** The name of a container's section in the config, which is also the key of its image. */
export function sectionOf(container: string): string {
  return `containers.${container}`;
}

/** Whether a resource type is a component, which has no provider and creates nothing itself. */
export function isComponent(type: string): boolean {
  return type.startsWith("mesos:") || type === "pulumi:pulumi:Stack";
}

/** An id that is unique within a cluster, such as `container agent-1`. */
export function idOf(type: string, name: string): string {
  return `${kindOf(type, name) ?? type} ${name}`;
}
