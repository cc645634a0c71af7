import type { ClusterSpec } from "../../core/config/spec";
import { expectedFailure } from "../../core/engine/failure";
import { PreconditionError } from "../../core/base/errors";
import { unseenText, waysToStack } from "../../core/plan/guards/unseen";
import { localHost } from "../../core/plan/host-choice";
import { readRecord } from "../../core/inventory/cluster-record";
import { leftoversOf } from "../../core/inventory/engine-labels";
import {
  type AbsentCluster,
  findCluster,
  type FoundCluster,
  isOnAnotherMachine,
  requireChangeable,
  stackOf,
} from "../../core/inventory/find-cluster";
import { findStackOf, hasMachines } from "../../core/inventory/find-stack";
import { holdCluster, holdWhenIdle } from "../../core/inventory/holds/hold";
import { requireRemovableHere } from "../../core/inventory/own-engine";
import { namesakeText, withoutStateCommand } from "../../core/inventory/sighting";
import { readWarm } from "../../core/inventory/warm-record";
import { shellWord } from "../../core/base/shell";
import { requireRemovable } from "../clusters/removal/facts";
import { giveUpCluster } from "../clusters/removal/remove-cluster";
import { workerOf } from "../../core/system/leftover-processes";
import type { DownJob, Removal } from "./protocol";
import { startWorker, withSignalForwarding } from "./spawn";
import { recordedHosts } from "../../core/inventory/host-record";

interface Work {
  readonly signal: AbortSignal;
  /** Stops the removal halfway. */
  readonly giveUp: AbortSignal;
  readonly onProgress: (text: string) => void;
}

export interface DestroyOptions extends Work {
  /** The keys of hosts that will not come back. `local` stands for a local cluster's engine. */
  readonly forgetHosts?: readonly string[] | undefined;
  readonly removeAttached?: boolean | undefined;
  /** Whether to remove whatever has the name, without its stack. */
  readonly withoutState?: boolean | undefined;
  /** With `withoutState`, the settings that name the cluster's hosts. */
  readonly spec?: ClusterSpec | undefined;
}

export interface Destruction {
  readonly existed: boolean;
  /** Set if the cluster was out of reach, so that it was only forgotten. */
  readonly forgotten?: true;
  /** Descriptions of the objects that could not be removed. */
  readonly left: readonly string[];
  /** A message about anything that was left in place on purpose. */
  readonly note?: string | undefined;
}

/**
 * Finds a cluster and removes it. It is no error if there is none.
 * @throws PreconditionError if the cluster is in use or another stack's, or if its stack cannot be read
 */
export async function destroyCluster(name: string, options: DestroyOptions): Promise<Destruction> {
  const { signal, onProgress, forgetHosts = [], removeAttached } = options;
  const onWait = (): void => onProgress(`waiting for the reset of ${name}`);
  using _hold =
    readWarm(name) === undefined
      ? holdCluster(name, "removal")
      : await holdWhenIdle(name, "removal", { signal, onWait });
  requireNotInUse(name);
  if (options.withoutState === true) return await destroyByName(name, options);
  const forget = forgetHosts.filter(
    (host) => host !== localHost || (readRecord(name)?.target ?? "local") !== "local",
  );
  const mayGiveUp = forget.length === 0 && forgetHosts.length > 0;
  if (!mayGiveUp) await requireRemovableHere(name);
  else if (!(await isInReach(name))) return await giveUp(name, signal);

  // The removal logs in to the hosts anyway.
  const cluster = await findCluster(name, { skipHosts: true });
  if (cluster.kind === "unknown") throw new PreconditionError(cluster.why);
  if (mayGiveUp && cluster.kind === "found" && isOnAnotherMachine(cluster)) return await giveUp(name, signal);
  requireOwn(cluster);
  await requireRemovable(name, cluster, { forget });
  const existed = cluster.kind === "found";
  if (existed) onProgress(`removing ${name}`);
  const job: DownJob = { kind: "down", name, forget, removeAttached, found: stackOf(cluster) };
  const { left, others = cluster.others } = await removeInWorker(job, options);
  return {
    existed,
    left,
    note: others.length === 0 ? undefined : `${namesakeText(name, others)}, and stays`,
  };
}

export async function removeInWorker(job: DownJob, work: Work): Promise<Removal> {
  const worker = startWorker(job, ({ text }) => {
    if (text !== "") work.onProgress(text);
  });
  const end = await withSignalForwarding(worker, work);
  return "answer" in end
    ? end.answer
    : {
        left: [
          `unknown (the removal ended with ${end.died})\nto remove the rest: mesos-matrix down ${job.name}`,
        ],
      };
}

/** @throws PreconditionError if only the name suggests that the cluster is the user's */
function requireOwn(cluster: FoundCluster | AbsentCluster): void {
  const { name, others, record } = cluster;
  const ifLost = `if its state is lost: ${withoutStateCommand(name, false)}`;
  if (cluster.kind === "absent") {
    if (others.length === 0 || record !== undefined) return;
    throw new PreconditionError(
      `nothing changed: ${namesakeText(name, others)}\nremove it with that stack's --backend, or with pulumi destroy\nin Pulumi Cloud, ${waysToStack.service}\n${ifLost}`,
    );
  }
  const { program, unseen } = cluster;
  if (cluster.isOfProgram && unseen !== undefined)
    throw new PreconditionError(`nothing changed: ${unseenText(name, unseen)}`);
  const destroy =
    program === undefined ? "pulumi destroy" : `pulumi destroy --stack ${shellWord(program.stack)}`;
  if (cluster.isOfProgram)
    throw new PreconditionError(
      `nothing changed: ${name} belongs to the stack of a Pulumi program\nremove it with ${destroy}\n${ifLost}`,
    );
  requireChangeable(cluster);
}

async function destroyByName(name: string, options: DestroyOptions): Promise<Destruction> {
  const { removeWithoutState } = await import("../clusters/removal/without-state.js");
  const { spec, onProgress, forgetHosts: forget = [], removeAttached } = options;
  const machines = hasMachines(name, { record: readRecord(name), state: undefined });
  const made = recordedHosts(name).flatMap((host) => (host.made === true ? [host.key] : []));
  onProgress(`removing ${name}`);
  const removed = await removeWithoutState(name, spec, onProgress, {
    forget: [...forget, ...made],
    removeAttached,
  });
  if (!machines) return removed;
  const note = `only its stack can delete the machines of ${name}\ndelete what has the label mesos-matrix-cluster=${name} in Google Cloud`;
  return { ...removed, forgotten: true, note };
}

/** Whether the selected engine is the cluster's own, and answers. */
async function isInReach(name: string): Promise<boolean> {
  try {
    await requireRemovableHere(name);
    await leftoversOf(name);
    return true;
  } catch (error) {
    if (expectedFailure(error) === undefined) throw error;
    return false;
  }
}

async function giveUp(name: string, signal: AbortSignal): Promise<Destruction> {
  signal.throwIfAborted();
  const stack = await findStackOf(name, { backend: readRecord(name)?.backend });
  if (stack.kind === "unknown") throw new PreconditionError(stack.why);
  if (stack.unseen?.isInService === true) throw new PreconditionError(unseenText(name, stack.unseen));
  if (stack.record === undefined && stack.stored.plan?.network === undefined)
    throw new PreconditionError(`${name} has no host ${localHost}\nrun this again without --forget-host`);
  await giveUpCluster(name, stack);
  const note = [
    `only the record and the stack of ${name} were deleted`,
    `if its containers still exist, run on their engine: ${withoutStateCommand(name, false)}`,
  ];
  return { existed: true, forgotten: true, left: [], note: note.join("\n") };
}

/**
 * Fails if a process works on the cluster without a hold that we can see: a worker that has another state folder.
 * @throws PreconditionError naming that process
 */
function requireNotInUse(name: string): void {
  const holder = workerOf(name);
  if (holder === undefined) return;
  throw new PreconditionError(
    `${name} is in use by process ${holder}\nstop it first (kill ${holder}), then run this again`,
  );
}
