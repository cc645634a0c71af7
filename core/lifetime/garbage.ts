import { advise } from "../base/advice";
import { nameRule } from "../validation/name";
import { list } from "../base/text";
import { type CloudGroup, isCreatedBy } from "../gcp/stamp";
import type { KnownCluster } from "../inventory/known-clusters";
import type { Unknown } from "../pulumi/failure";
import { holderText } from "../system/lock-file";
import { livenessOf, pidOf, type Liveness } from "../system/process-name";
import { type ClusterRecord, type Holder, isBusy, purposeText } from "../records/record-kinds";
import { withoutStateCommand } from "../inventory/namesakes";

/** Whether to remove a cluster, and why. */
export interface Decision {
  readonly remove: boolean;
  readonly why: string;
}

/**
 * Decides whether `gc` should remove a cluster. The cluster must definitely have been created by
 * mesos-matrix, and must have expired or lost its owning process. A cluster is not removed if it is in use,
 * or if a user created it without a `ttl`. A cluster that was deliberately left running or extended is
 * removed only when it expires.
 * @param life checks whether a process is alive; tests replace it
 */
export function judgeGarbage(
  cluster: KnownCluster,
  now: Date,
  life: (process: string) => Liveness = livenessOf,
): Decision {
  const { name, run, stack, warm, otherEngine } = cluster;
  const worker = cluster.worker ?? warm?.claim;
  if (worker !== undefined) return { remove: false, why: holderReason(worker, life) };
  if (otherEngine !== undefined && cluster.machine === undefined)
    return { remove: false, why: `it is on another Docker engine, ${otherEngine}` };
  if (cluster.mayRunElsewhere === true)
    return {
      remove: false,
      why: `it may run on another Docker engine; if it is gone, \`${advise("down", { name, kind: "lasting" }, "--forget-host", "local")}\` deletes its record`,
    };
  if (warm?.state === "dirty")
    return { remove: true, why: "it was warm, but its last test or reset did not finish" };
  // mesos-matrix always sets a run label as well as a cluster label, so a cluster with no run label may have
  // been created by another tool.
  if (run === "" && !stack)
    return { remove: false, why: "it has no run label, so it may belong to someone else" };
  if (nameRule(name) !== undefined)
    return {
      remove: false,
      why: "its name is not one that mesos-matrix gives, so it belongs to someone else",
    };
  const byOwner = judgeOwned(cluster, now, life);
  if (byOwner !== undefined) return byOwner;
  const gone = cluster.target === "local" && !cluster.here && !cluster.pool;
  return {
    remove: false,
    why: gone
      ? `its containers are gone; \`${advise("down", { name, kind: "lasting" })}\` removes its record`
      : "it has no expiry date",
  };
}

/** Judges a cluster or a run's volume by its owner and its expiry. Returns undefined if they decide nothing. */
export function judgeOwned(
  {
    owner,
    expires,
    kept = false,
    extended = false,
  }: Partial<Pick<KnownCluster, "owner" | "expires" | "kept" | "extended">>,
  now: Date,
  life: (process: string) => Liveness = livenessOf,
): Decision | undefined {
  const lives = owner === undefined ? undefined : life(owner);
  if (lives === "lives" && !kept)
    return { remove: false, why: `its runner, process ${pidOf(owner ?? "")}, is alive` };
  if (expires !== undefined && Date.parse(expires) <= now.getTime()) {
    return { remove: true, why: `it expired at ${expires}` };
  }
  if (kept)
    return { remove: false, why: expires === undefined ? "it is kept" : `it is kept until ${expires}` };
  if (lives === "dead" && !extended)
    return { remove: true, why: `its runner, process ${pidOf(owner ?? "")}, is dead` };
  if (lives === "elsewhere") return { remove: false, why: "its runner is, or was, on another machine" };
  return expires === undefined ? undefined : { remove: false, why: `it lives until ${expires}` };
}

/** The facts from a cluster's stack and engines. */
export interface ConfirmedFacts {
  /** Whether the stack of that name has this cluster. */
  readonly isOfStack: boolean;
  /** Whether colleagues may use its backend. */
  readonly isShared: boolean;
  readonly found:
    | undefined
    | {
        readonly isOfProgram: boolean;
        readonly isStateLost: boolean;
        /** Whether the stack that was read has any resources. */
        readonly hasResources: boolean;
        readonly hasSilentHost: boolean;
        /** Undefined if no engine shows it. */
        readonly seen: KnownCluster | undefined;
      };
}

/** Like `judgeGarbage`, with more facts. `removalRefusal` still has the last word. */
export function judgeConfirmed(
  listed: KnownCluster,
  { isOfStack, isShared, found }: ConfirmedFacts,
  now: Date,
  life: (process: string) => Liveness = livenessOf,
): Decision | Unknown {
  const { name, worker, warm, target, owner, stack, creator, here } = listed;
  const judged = judgeGarbage(listed, now, life);
  // A lasting cluster's stack may protect it, or be locked. Without a record, only its creator shows that it is lasting.
  const isLasting = owner === undefined && (creator !== undefined || (isOfStack && warm === undefined));
  const lacksStack = isOfStack ? found?.isStateLost === true && target !== "gcp" : here;
  if (judged.remove && lacksStack && isLasting)
    return {
      remove: false,
      why: `${judged.why}, but its stack was not found, and may protect it; log in to Pulumi, pass its --backend, or run this in its project`,
    };
  if (!isOfStack) return judged;
  if (found === undefined)
    return judged.remove
      ? judged
      : {
          ...judged,
          why: `it was removed elsewhere; \`${advise("down", { name, kind: "lasting" })}\` removes its record`,
        };
  if (found.isOfProgram && target === "gcp")
    return {
      remove: false,
      why: `only \`${advise("down", { name, kind: "program" })}\` can delete its machines`,
    };
  if (judged.remove && found.isOfProgram && !found.hasResources)
    return {
      remove: false,
      why: `${judged.why}, but its program's stack may protect it; log in to Pulumi and run this in that project, or if its state is lost, \`${withoutStateCommand(name, false)}\``,
    };
  if (found.isStateLost && target === "gcp") {
    const why = `its stack was not found; log in to Pulumi or pass its --backend, or if its state is lost, run \`${withoutStateCommand(name, false)}\``;
    return { kind: "unknown", why };
  }
  if (judged.remove && (owner ?? warm) === undefined && !found.hasResources && found.seen?.containers === 0)
    return {
      remove: false,
      why: `its volumes may have been retained; \`${advise("down", { name, kind: "lasting" })}\` removes them`,
    };
  if (found.seen !== undefined) return judgeGarbage({ ...found.seen, stack, worker, warm }, now, life);
  if (!(judged.remove && isShared && owner === undefined && found.hasSilentHost)) return judged;
  const why = `no host answers, and a colleague may have extended it; to remove it: ${advise("down", { name, kind: found.isOfProgram ? "program" : "lasting" })}`;
  return { kind: "unknown", why };
}

/**
 * Decides whether to remove resources in Google Cloud without their stack. A run's pool goes once its runner is dead or
 * it has expired. A lasting cluster goes only once it has expired and has no machine, so that no data is lost.
 * @param here this machine's record of the group, if any, and the creator that this process would write
 */
export function judgeStamped(
  { name, stamp, resources, strangers }: CloudGroup,
  here: { readonly record: ClusterRecord | undefined; readonly creator: string | undefined },
  now: Date,
  life: (process: string) => Liveness = livenessOf,
): Decision & { readonly mayBeAbandoned?: true } {
  const { owner, expires, creator = "an unknown user" } = stamp;
  const { record } = here;
  const stays = (why: string): Decision => ({ remove: false, why });
  const expired = { remove: true, why: `it expired at ${expires ?? ""}` };
  const isOver = expires !== undefined && Date.parse(expires) <= now.getTime();
  if (strangers.length > 0)
    return stays(`its network is also used by ${list(strangers)}, which we did not create`);
  if (owner === undefined) {
    if (stamp.isOfProgram === true)
      return stays(
        `it belongs to a Pulumi program${stamp.creator === undefined ? "" : ` of ${creator}`}; \`${advise("down", { name, kind: "program" })}\` removes it`,
      );
    const isEmpty = resources.every(({ kind }) => kind !== "machine");
    if (isOver && isEmpty && record === undefined) return expired;
    return stays(
      `it is a cluster of ${creator}; \`${advise("down", { name, kind: "lasting" })}\` removes it, given its stack`,
    );
  }
  // Machines that were cloned from one snapshot may share a boot id, and would take each other's processes for dead.
  const lives = isCreatedBy(stamp, here.creator) ? life(owner) : "elsewhere";
  const isKept = stamp.kept === true || record?.kept === true || record?.extended !== undefined;
  if (lives === "lives" && !isKept) return stays(`its runner, process ${pidOf(owner)}, is alive`);
  if (isOver) return expired;
  if (isKept) return stays(`it is kept until ${expires ?? "it is removed"}`);
  if (lives === "dead") return { remove: true, why: `its runner, process ${pidOf(owner)}, is dead` };
  const remedy =
    record === undefined
      ? ""
      : `; if that run is over, \`${advise("down", { name, kind: "temporary" })}\` removes it`;
  return {
    ...stays(`a run of ${creator} may use it until ${expires ?? "it is removed"}${remedy}`),
    mayBeAbandoned: true,
  };
}

/** Explains that a cluster stays because a process holds it. */
export function holderReason(holder: Holder, life: (process: string) => Liveness = livenessOf): string {
  const work = purposeText(holder);
  return life(holder.process) === "elsewhere"
    ? holderText({ ...holder, work }, holder.file)
    : `process ${holder.pid} is using it for ${work}`;
}

/** Describes a cluster as it was before the caller became its only holder. */
export function withoutHolders({ warm, ...cluster }: KnownCluster): KnownCluster {
  const state = warm === undefined || warm.state === "dirty" || isBusy(warm.state) ? "dirty" : warm.state;
  return { ...cluster, worker: undefined, warm: warm && { ...warm, state, claim: undefined } };
}
