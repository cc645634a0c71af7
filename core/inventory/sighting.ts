import { advise } from "../base/advice";
import { printable } from "../base/text";
import { someOf } from "../plan/guards/recovery";
import { byOwner, type OwnIds } from "../plan/identity";
import type { SshHostPlan } from "../plan/types";
import { type AllEnginesResult, onHosts } from "./all-engines";
import { type ClusterObject, listObjects } from "./engine-labels";
import { clustersAmong, describeCluster, type LabelledCluster } from "./labelled-clusters";
import { isPool, readRecord } from "./cluster-record";
import { NoEngineError } from "../engine/docker";

/** Another stack's cluster of the same name. */
export interface Namesake extends LabelledCluster {
  /** Undefined on the local engine. */
  readonly host: SshHostPlan | undefined;
}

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

/** Says where another stack has a cluster of this name, and whose it is. */
export function namesakeText(name: string, others: readonly Namesake[]): string {
  const keys = [...new Set(others.flatMap(({ host }) => host?.key ?? []))];
  const where = keys.length === 0 ? "this Docker engine" : someOf(keys);
  const { creator, run = "", created = "" } = others[0] ?? {};
  const by = creator ?? (run === "" ? "an unknown program" : `the run ${run}`);
  const when = created === "" ? "" : ` on ${created.slice(0, 10)}`;
  return `${name} on ${where} belongs to another stack\nit was created by ${printable(by)}${when}`;
}

/** The command that removes a cluster whose state is lost. */
export function withoutStateCommand(name: string, needsHosts: boolean): string {
  return advise("down", name, "--without-state", ...(needsHosts ? ["--file", "FILE"] : []));
}

/** Rethrows an error, unless it says that this machine has no engine. A pool of cloud machines needs none. */
export function noneIfPool(name: string, error: unknown): [] {
  if (error instanceof NoEngineError && isPool(readRecord(name))) return [];
  throw error;
}
