// Each warm cluster has a background process that outlives the run and resets the cluster after each test. The
// process removes the cluster if it has been idle for too long, or if a killed process left it in a dirty
// state.
import { hostname } from "node:os";
import * as path from "node:path";
import { trySignal } from "../../../core/system/process-name";
import { startProgram } from "../../../core/system/program";
import type { WarmRecord } from "../../../core/records/warm-record";
import { workerVariable } from "../../../core/system/leftover-processes";
import { lockHolderOf } from "../../../core/system/lock-file";
import { warmFolder } from "../../../core/system/paths";

/**
 * Starts the warm cluster's caretaker (the background process that resets and removes it), unless one is
 * already running.
 */
export function ensureCaretaker({ name, engine, machine }: WarmRecord): void {
  if (lockHolderOf(caretakerLock(name)) !== undefined) return;
  const args = ["--max-semi-space-size=1", path.join(__dirname, "caretaker-main.js"), name];
  // Pin the engine's address, because the user may switch Docker contexts while the background process waits.
  // It logs in to another machine itself, because this process's login may end first.
  const pinned = { DOCKER_HOST: machine === undefined ? engine : undefined, DOCKER_CONTEXT: undefined };
  // If a cell's test borrowed the cluster, keep the caretaker from being killed with that test's leftover processes.
  const env = { ...pinned, [workerVariable]: undefined };
  startProgram(process.execPath, args, { env, detached: true, stdio: "ignore" }).child.unref();
}

/** A process that does not expect this signal ignores it, as the caretaker of an earlier release does. */
export const wakeSignal = "SIGURG";

/** Makes a warm cluster's caretaker read the cluster's record now. It would otherwise do so within a few seconds. */
export function wakeCaretaker(name: string): void {
  const holder = lockHolderOf(caretakerLock(name));
  if (holder?.host === hostname()) trySignal(holder.pid, wakeSignal);
}

/** The path of the lock file that a warm cluster's background process holds for as long as it runs. */
export function caretakerLock(name: string): string {
  return path.join(warmFolder(), `${name}.caretaker`);
}
