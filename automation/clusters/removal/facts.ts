import { removalRefusal, type StackFacts, type StoredFacts } from "../../../core/plan/guards/removal";
import { restoreRefusal } from "../../../core/inventory/damaged-state";
import { hasCluster, hasMachines, type StackOfCluster } from "../../../core/inventory/find-stack";
import { recordedHosts } from "../../../core/inventory/host-record";
import { readWarm } from "../../../core/inventory/warm-record";
import { pulumiCommandLine } from "../../../core/pulumi/stack-folder";
import { clearLocks } from "../../../core/pulumi/stack-lock";
import { lacksRoom } from "../../../core/pulumi/stack-state";
import { guardsIn } from "../../../core/pulumi/state";
import { PreconditionError } from "../../../core/base/errors";

export interface RemovalRequest {
  /** Default: `remove`. */
  readonly request?: StoredFacts["request"];
  /**
   * The `identityOf` the cluster to remove. If the stack of that name has another one, the stack stays, and the objects
   * are removed by their labels.
   */
  readonly identity?: string | undefined;
  /** Set by the command that has just created the cluster, for a trial or in vain. */
  readonly isTemporary?: boolean | undefined;
  /** The keys of hosts that no longer exist, so the removal should skip them. */
  readonly forget?: readonly string[];
  /** Leaves the locks to the removal itself, which first ends the processes that a dead command has left. */
  readonly skipsLocks?: true;
}

type Found = Omit<StackOfCluster, "kind">;

/** Gathers what a cluster's stack and record say about its removal. */
export async function storedFacts(
  name: string,
  found: Found,
  asked: RemovalRequest = {},
): Promise<StoredFacts> {
  const { record, stored, program, cluster } = found;
  const stack = await stackFacts(found, asked);
  const isRemote =
    recordedHosts(cluster).length > 0 || stored.plan?.hosts[0]?.kind === "ssh" || record?.target === "ssh";
  const isTemporary = asked.isTemporary === true || (record?.ownership.owner ?? readWarm(name)) !== undefined;
  return {
    name,
    request: asked.request ?? "remove",
    stack,
    lock:
      stack.kind === "another" || asked.skipsLocks
        ? "free"
        : await clearLocks(name, program, () => lacksRoom(name)),
    isTemporary,
    // A local cell needs no room anyway.
    isDiskFull: (isRemote || !isTemporary) && lacksRoom(name),
    place: hasMachines(name, found) ? "machines" : isRemote ? "hosts" : "local",
    record: record === undefined ? "none" : record.backend === undefined ? "without-backend" : "complete",
    pulumi: (args) => pulumiCommandLine(name, args, program),
  };
}

/** @throws PreconditionError if nothing of the cluster may be stopped or removed */
export async function requireRemovable(name: string, found: Found, asked?: RemovalRequest): Promise<void> {
  const refusal = removalRefusal(await storedFacts(name, found, asked));
  if (refusal !== undefined) throw new PreconditionError(`${name} was not removed: ${refusal}`);
}

async function stackFacts(
  found: Found,
  { identity, forget, request = "remove" }: RemovalRequest,
): Promise<StackFacts> {
  const { state, stored, copy, program, unseen } = found;
  const { identities } = stored.proof;
  const isInUse = identities.length > 0 || hasCluster(found);
  if (identity !== undefined && isInUse && !identities.includes(identity)) return { kind: "another" };
  if (unseen !== undefined) return { kind: "unseen", ...unseen };
  if (state === undefined) return { kind: "absent" };
  return {
    kind: "found",
    guards: guardsIn(state.resources),
    isOfProgram: program !== undefined,
    isDamaged: copy !== undefined,
    restoreRefusal: request === "remove" ? await restoreRefusal(found, forget) : undefined,
  };
}
