// Runs the command of `mesos-matrix up -- CMD`.
import { runChild, shellCode } from "../../../core/system/child-process";
import { localCommand, withAccess } from "../../clusters/access/access";
import { guardedFolder } from "../../../core/system/temp-folders";
import { containerWarnings } from "../../runs/test/user-containers";
import { startTest } from "../../runs/test/test-start";
import type { UpFailure } from "../../../core/model/cluster-change";
import { noFramework } from "../../report/summary";
import { rest, info, warn, working } from "../messages";
import { lostLeader, type AppliedUp, type PlannedUp } from "../../operations/up";

export interface ReadyCluster extends PlannedUp, Omit<AppliedUp, "up"> {
  readonly leader: string | undefined;
}

/** Returns the command's exit code, or why the user's containers did not become healthy. */
export async function runCommandOn(
  { prepared: { plan }, leader, libmesos, isFresh }: ReadyCluster,
  command: readonly string[],
  signal: AbortSignal,
): Promise<{ readonly code: number } | UpFailure> {
  // A container that was running before may be the command's framework, and then no new one registers.
  const observesContact = isFresh || plan.containers.every(({ role }) => role !== "user");
  const since = new Date().toISOString();
  using test = await startTest(plan, { isFresh, observesContact, signal, onProgress: working }).finally(rest);
  if (test.failure !== undefined) return test.failure;
  using out = guardedFolder("up");
  const noLeader = (): Error => lostLeader(plan.cluster);
  const options = { out: out.path, leader, libmesos, signal, noLeader, onLost: warn };
  const end = await withAccess(plan, options, (access) =>
    runChild({ ...localCommand(command, access), timeout: undefined, signal, log: undefined }),
  );
  if (!signal.aborted) for (const text of await containerWarnings(plan, since)) warn(text);
  if (end.code === 0 && (await test.contact?.()) === "none")
    info(`${noFramework}; the master's address was in MESOS_MATRIX_MASTER`);
  return { code: shellCode(end) };
}
