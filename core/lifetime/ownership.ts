import { randomBytes } from "node:crypto";
import * as os from "node:os";
import type { ClusterSpec } from "../model/spec/spec";
import type { Identity, Ownership } from "../model/inputs";
import { LABEL } from "../model/labels";
import type { ClusterPlan } from "../model/plan";
import type { DrillSpec } from "../model/spec/drill-spec";
import { readWarm } from "../records/warm-record";
import { environment } from "../system/own-environment";
import { newRunId } from "../system/names";
import { ownProcess } from "../system/process-name";
import { readRecord } from "../records/cluster-record";
import { cellExpiry, firstExpiry } from "./expiry";

/** Describes a temporary cluster. */
export interface Temporary {
  /** `process`: it ends with this process. `warm`: it outlives this process, and its caretaker removes it. */
  readonly kind: "process" | "warm";
  /** Default: a new id. */
  readonly run?: string;
  /** Default: the cluster's name. */
  readonly cell?: string;
  /** How long its test may take, if that is limited. */
  readonly testSeconds?: number;
}

/**
 * Builds the ownership of a cluster that is about to be created. A permanent cluster lives until `down`, or until its
 * `ttl` is over. A temporary one always gets an expiry, even if it has an owner, because another machine cannot tell
 * whether that process is alive.
 */
export function newOwnership(
  spec: Pick<ClusterSpec, "name" | "ttl" | "readyTimeout">,
  temporary?: Temporary,
): Ownership {
  const now = new Date();
  if (temporary === undefined) {
    const run = readRecord(spec.name)?.ownership.run ?? newRunId();
    return { ...newIdentity(), run, cell: spec.name, ...firstExpiry(spec.ttl, now) };
  }
  const { kind, run = newRunId(), cell = spec.name, testSeconds = 0 } = temporary;
  const expires = cellExpiry(spec, { timeout: testSeconds }, now);
  return { id: newIdentity().id, run, cell, expires, ...(kind === "warm" ? {} : { owner: ownProcess() }) };
}

/**
 * Returns the reason to refuse a drill that erases data without the user's consent. It does not look for persistent volumes,
 * because a framework may create one while the drill waits for its moment.
 */
export function erasureRefusal(plan: ClusterPlan, { name }: Pick<DrillSpec, "name">): string | undefined {
  if (name !== "agent-lost" || LABEL.owner in plan.labels || readWarm(plan.cluster) !== undefined)
    return undefined;
  return `nothing changed: ${name} erases an agent's persistent volumes and reservations for good, and ${plan.cluster} is a lasting cluster`;
}

/** @param stack the full name of a Pulumi program's stack */
export function newIdentity(stack?: string): Identity {
  const user = `${environment().USER ?? "someone"}@${os.hostname()}`;
  return {
    id: randomBytes(8).toString("hex"),
    creator: stack === undefined ? user : `${user} with the stack ${stack}`,
  };
}
