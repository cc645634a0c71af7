import { byOwner, type OwnIds } from "../model/identity";
import type { SshHostPlan } from "../model/plan";
import { type AllEnginesResult, onHosts } from "./all-engines";
import { type ClusterObject, listObjects } from "./engine-labels";
import { clustersAmong, describeCluster, type LabelledCluster } from "./labelled-clusters";
import { readRecord } from "../records/cluster-record";
import { NoEngineError } from "../engine/docker";
import { isPool } from "../records/record-kinds";
import type { Namesake } from "./namesakes";

/** What some engines have under one cluster name. */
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
