import { onlyContainers } from "../../clusters/removal/down";
import { giveUpCluster } from "../../clusters/removal/remove";
import { expectedFailure } from "../../../engine/failure";
import { localHost } from "../../../plan/host-choice";
import { leftoversOf } from "../../clusters/inventory/engine-labels";
import { lockHolder } from "../../clusters/pulumi/stack-lock";
import { PreconditionError } from "../../../engine/precondition";
import { readRecord } from "../../clusters/inventory/cluster-record";
import { holdCluster, holdWhenIdle } from "../../clusters/inventory/holds/hold";
import { requireRemovableHere } from "../../clusters/inventory/own-engine";
import { recordedHosts } from "../../clusters/inventory/host-record";
import { readWarm } from "../../clusters/inventory/warm-record";
import { workerOf } from "../../system/leftover-processes";
import type { DownJob } from "../../worker/protocol";
import { startWorker, withSignalForwarding } from "../../worker/spawn";
import type { Interruption } from "../interruption";
import { print, rest, say, warn, working } from "../messages";
import { removeHere } from "./remove-here";

export interface DownCommandOptions {
  readonly json?: boolean;
  readonly forgetHost?: readonly string[];
  readonly removeAttached?: boolean;
}

/** `mesos-matrix down NAME`. Removing a cluster that does not exist is not an error. */
export async function downCommand(
  name: string,
  options: DownCommandOptions,
  interruption: Interruption,
): Promise<number> {
  const { signal } = interruption;
  const onWait = (): void => working(`waiting for the reset of ${name}`);
  using _hold =
    readWarm(name) === undefined
      ? holdCluster(name, "removal")
      : await holdWhenIdle(name, "removal", { signal, onWait });
  requireNotInUse(name);
  const { forgetHost = [] } = options;
  const hosts = forgetHost.filter((host) => host !== localHost || readRecord(name)?.target !== "local");
  const mayGiveUp = hosts.length === 0 && forgetHost.length > 0;
  if (!mayGiveUp) await requireRemovableHere(name);
  else if (!(await isInReach(name))) return signal.aborted ? 130 : await giveUpAndReport(name, options);
  return await removeAndReport(name, { ...options, forgetHost: hosts }, interruption);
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

async function giveUpAndReport(name: string, { json }: DownCommandOptions): Promise<number> {
  await giveUpCluster(name);
  if (json === true)
    print(`${JSON.stringify({ cluster: name, removed: false, forgotten: true }, null, 2)}\n`);
  say(`only the record and the stack of ${name} were deleted`);
  say(`if its containers still exist, run on their engine: mesos-matrix down ${name}`);
  return 0;
}

async function removeAndReport(
  name: string,
  options: DownCommandOptions,
  interruption: Interruption,
): Promise<number> {
  const existed =
    readRecord(name) !== undefined ||
    recordedHosts(name).length > 0 ||
    (await leftoversOf(name)).length > 0 ||
    (await (await import("../../clusters/pulumi/stack.js")).findStack(name)) !== undefined;
  if (existed) working(`removing ${name}`);
  if (!(await remove(name, interruption, options, onlyContainers(name))))
    return interruption.signal.aborted ? 130 : 1;
  if (options.json === true) {
    process.stdout.write(`${JSON.stringify({ cluster: name, removed: existed }, null, 2)}\n`);
  }
  say(existed ? `${name} is removed` : `there is no cluster ${name}; nothing to remove`);
  if (process.env.MESOS_MATRIX_CLUSTER === name)
    say(`this shell still has the cluster's variables: ${unsetCommand()}`);
  return 0;
}

/**
 * Returns the shell command that undoes `eval "$(mesos-matrix env NAME)"`. If the variables stayed set, they
 * could point a test at another cluster that now uses the same addresses.
 */
function unsetCommand(): string {
  const given =
    /^MESOS_MATRIX_(?:MASTERS?|ZK|MARATHON|DNS|LB|MESOS_VERSION|HOST_IP|CELL|CLUSTER|OUT|CLUSTER_FILE)$/;
  return ["unset", ...Object.keys(process.env).filter((name) => given.test(name))].join(" ");
}

/**
 * Fails if a process works on the cluster without a hold that we can see: `pulumi up`, or a worker that has another
 * state folder.
 * @throws PreconditionError naming that process
 */
function requireNotInUse(name: string): void {
  const holder = workerOf(name) ?? lockHolder(name);
  if (holder === undefined) return;
  throw new PreconditionError(
    `${name} is in use by process ${holder}\nstop it first (kill ${holder}), then run this again`,
  );
}

/** Removes the cluster, and reports what could not be removed. */
export async function remove(
  name: string,
  interruption: Interruption,
  { forgetHost: forget = [], removeAttached }: DownCommandOptions = {},
  inThisProcess = false,
): Promise<boolean> {
  interruption.cleaning ??= () => `still removing ${name}; Ctrl-C again stops at once`;
  const job: DownJob = { kind: "down", name, forget, removeAttached };
  const here = inThisProcess ? await removeHere(job, interruption) : undefined;
  const left = here ?? (await removeInWorker(job, interruption));
  rest();
  if (left.length > 0) warn(`could not be removed: ${left.join(", ")}`);
  return left.length === 0;
}

async function removeInWorker(job: DownJob, interruption: Interruption): Promise<readonly string[]> {
  const worker = startWorker(job, ({ text }) => {
    if (text !== "") working(text);
  });
  const end = await withSignalForwarding(worker, interruption);
  return "answer" in end ? end.answer.left : [`unknown (the removal ended with ${end.died})`];
}
