import { byOwner, identityIn, type OwnIds } from "../model/identity";
import { LABEL } from "../model/labels";
import { kindOfImage, type MesosKind } from "../model/mesos-kind";
import { groupBy } from "../base/collections";
import { NoEngineError } from "../engine/docker";
import type { SshHostPlan } from "../model/plan";
import { readRecord } from "../records/cluster-record";
import { isPool } from "../records/record-kinds";
import { type AllEnginesResult, onHosts } from "./all-engines";
import { type ClusterObject, listObjects } from "./engine-labels";

/** A cluster as described by the labels of its Docker objects. */
export interface LabelledCluster {
  readonly name: string;
  readonly id: string | undefined;
  readonly creator: string | undefined;
  readonly run: string;
  readonly cell: string;
  /**
   * The process that created the cluster and will remove it. Undefined if the user must remove the cluster
   * manually.
   */
  readonly owner: string | undefined;
  /** The latest expiry among the cluster's objects, as an ISO time. */
  readonly expires: string | undefined;
  /** The expiry that was set at creation. Container labels are immutable, so it never changes. */
  readonly plannedExpiry: string | undefined;
  /** The latest time until which a user has extended it. */
  readonly extendedUntil?: string | undefined;
  /** Whether a run deliberately left the cluster running. */
  readonly kept: boolean;
  /** Whether a user has extended the cluster's lifetime. */
  readonly extended: boolean;
  /** The creation time in ISO format, or an empty string if unknown. */
  readonly created: string;
  /**
   * Whether the cluster runs real Mesos or the simulator. Undefined if the cluster has no master or agent on
   * this engine.
   */
  readonly kind: MesosKind | undefined;
  readonly containers: number;
  readonly running: number;
}

/** Another stack's cluster of the same name. */
export interface Namesake extends LabelledCluster {
  /** Undefined on the local engine. */
  readonly host: SshHostPlan | undefined;
}

/** Lists all clusters that have objects on the engine, sorted by name. */
export async function labelledClusters(): Promise<LabelledCluster[]> {
  const byName = groupBy(await listObjects(undefined), ({ labels }) => labels[LABEL.cluster] ?? "");
  return [...byName.keys()].sort().flatMap((name) => clustersAmong(byName.get(name) ?? []));
}

/** Describes each cluster among objects of one cluster name. One that has containers comes first. */
function clustersAmong(objects: readonly ClusterObject[]): LabelledCluster[] {
  const main = objects.map(({ labels }) => identityIn(labels)).find(Boolean) ?? "";
  return [...groupBy(objects, ({ labels }) => identityIn(labels) || main).values()].map(describeCluster);
}

/** Describes the cluster that these objects belong to. */
function describeCluster(objects: readonly ClusterObject[]): LabelledCluster {
  // Do not count recorder containers, because they are not part of the plan.
  const made = objects.filter(
    ({ kind, labels }) => kind === "container" && labels[LABEL.role] !== "recorder",
  );
  const planned = objects.filter(({ labels }) => !(LABEL.lease in labels));
  const values = (label: string, among = objects): string[] =>
    among
      .map(({ labels }) => labels[label] ?? "")
      .filter(Boolean)
      .sort();
  return {
    name: values(LABEL.cluster)[0] ?? "",
    id: values(LABEL.id)[0],
    creator: values(LABEL.creator)[0],
    run: values(LABEL.run)[0] ?? "",
    cell: values(LABEL.cell)[0] ?? "",
    owner: values(LABEL.owner)[0],
    expires: values(LABEL.expires).at(-1),
    plannedExpiry: values(LABEL.expires, planned)[0],
    extendedUntil: values(
      LABEL.expires,
      objects.filter(({ labels }) => LABEL.lease in labels),
    ).at(-1),
    kept: values(LABEL.lease).includes("kept"),
    extended: values(LABEL.lease).includes("extended"),
    created:
      planned
        .map(({ created }) => created)
        .filter(Boolean)
        .map(inWholeSeconds)
        .sort()[0] ?? "",
    kind: kindOf(made),
    containers: made.length,
    running: made.filter(({ state }) => state === "running").length,
  };
}

/** The Docker objects that carry one cluster's name, across several engines. */
export interface FoundObjects extends Pick<AllEnginesResult<unknown>, "unreachable"> {
  /** The stack's own cluster on all those engines together. Undefined if they have nothing of it. */
  readonly own: LabelledCluster | undefined;
  readonly others: readonly Namesake[];
  /** All of their objects on the local engine. */
  readonly local: readonly ClusterObject[];
  /** The stack's own objects on all those engines. */
  readonly objects: readonly ClusterObject[];
}

/** Looks for a cluster on these hosts, and on the local engine if `here` is set. */
export async function lookFor(
  name: string,
  ownIds: OwnIds,
  hosts: readonly SshHostPlan[],
  here: boolean,
): Promise<FoundObjects> {
  const { found, unreachable } = await onHosts(
    hosts,
    async ({ engine, host }) => {
      const objects = await listObjects(name, engine).catch((error: unknown) => noneIfPool(name, error));
      return { ...byOwner(objects, ownIds), host };
    },
    here,
  );
  const own = found.flatMap((one) => one.own);
  return {
    own: own.length === 0 ? undefined : describeCluster(own),
    others: found.flatMap(({ others, host }) => namesakesAmong(others, host)),
    local: found.flatMap((one) => (one.host === undefined ? [...one.own, ...one.others] : [])),
    objects: own,
    unreachable,
  };
}

export function namesakesAmong(objects: readonly ClusterObject[], host: SshHostPlan | undefined): Namesake[] {
  return clustersAmong(objects).map((cluster) => ({ ...cluster, host }));
}

/** Rethrows an error, unless it says that this machine has no engine. A pool of cloud machines needs none. */
export function noneIfPool(name: string, error: unknown): [] {
  if (error instanceof NoEngineError && isPool(readRecord(name))) return [];
  throw error;
}

function kindOf(containers: readonly ClusterObject[]): MesosKind | undefined {
  const kinds = containers
    .filter(({ labels }) => ["master", "agent"].includes(labels[LABEL.role] ?? ""))
    .map(({ labels }) => kindOfImage(labels[LABEL.image] ?? ""));
  return kinds.includes("simulated") ? "simulated" : kinds[0];
}

function inWholeSeconds(time: string): string {
  return new Date(Math.floor(Date.parse(time) / 1000) * 1000).toISOString();
}
