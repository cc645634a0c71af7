import { readdirSync, readFileSync, rmSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { lockFolder, project } from "./backend";
import { fullOutput } from "./failure";
import { processExists } from "../../system/process-name";
import { pulumiProgram } from "../../../engine/pulumi-cli";
import { shellWord } from "../../../plan/hosts/shell";
import { backendOf } from "./backend-choice";
import { withoutPassword } from "./backend-url";
import { stackFolder } from "./stack-folder";

interface LockFile {
  readonly pid?: number;
  readonly hostname?: string;
}

/**
 * Returns the pid of the local Pulumi process that holds a stack's lock in a file backend. Returns undefined if
 * the stack is unlocked, or if the lock was left behind by a process that has died.
 */
export function lockHolder(stack: string): number | undefined {
  const folder = lockFolder(stack);
  if (folder === undefined) return undefined;
  for (const file of filesIn(folder)) {
    const lock = readLock(path.join(folder, file));
    if (lock?.pid !== undefined && lock.hostname === os.hostname() && isLivePulumi(lock.pid)) return lock.pid;
  }
  return undefined;
}

/**
 * Releases the locks that dead processes of this machine hold in a file backend. Unlike `pulumi cancel`, this spares a
 * lock that was taken meanwhile, and works if the stack was never created.
 */
export function releaseDeadLocks(stack: string): void {
  const folder = lockFolder(stack);
  if (folder === undefined) return;
  for (const name of filesIn(folder).filter((one) => one.endsWith(".json"))) {
    const lock = readLock(path.join(folder, name));
    // Pulumi renames a lock into place, so an incomplete one means that its process failed to write it.
    if (lock === undefined ? isCutOff(path.join(folder, name)) : isDead(lock))
      rmSync(path.join(folder, name), { force: true });
  }
}

/** Whether any process, on any machine, has locked a stack in a file backend. */
export function hasLock(stack: string): boolean {
  return filesIn(lockFolder(stack) ?? "").some((name) => name.endsWith(".json"));
}

/** Tells the user what to do about a lock whose holder may be alive. The command works in any folder. */
export function lockRemedy(stack: string): string {
  const url = backendOf(stack);
  const isCloud = /^https?:/.test(url);
  const backend = withoutPassword(url) === url ? `PULUMI_BACKEND_URL=${shellWord(url)} ` : "";
  const where = isCloud
    ? `--cwd ${shellWord(stackFolder(stack))} ${stack}`
    : `organization/${project}/${stack}`;
  return [
    `wait until it finishes, or if that process has died, run${backend === "" ? ", with PULUMI_BACKEND_URL set" : ""}:`,
    `  ${backend}${shellWord(pulumiProgram())} cancel --yes ${where}`,
  ].join("\n");
}

function isDead({ pid, hostname }: LockFile): boolean {
  return pid !== undefined && hostname === os.hostname() && !isLivePulumi(pid);
}

function isCutOff(file: string): boolean {
  try {
    return !readFileSync(file, "utf8").trimEnd().endsWith("}");
  } catch {
    return false;
  }
}

/**
 * Extracts the lock holder from Pulumi's error. Undefined for other errors, or if all holders are dead local
 * processes. Format: pulumi/pulumi pkg/backend/diy/lock.go.
 */
export function otherHolder(error: unknown): string | undefined {
  // Check the error by name, because importing its class would load Pulumi's SDK for every `down`.
  if (!(error instanceof Error) || error.name !== "ConcurrentUpdateError") return undefined;
  const locks = [...fullOutput(error).matchAll(/created by (.+)@(\S+) \(pid (\d+)\) at (\S+)/g)];
  // An error from Pulumi Cloud does not say who holds the lock. Assume that the lock is in use, because Pulumi
  // Cloud expires stale locks itself.
  if (locks.length === 0) return "another update";
  const held = locks.find(([, , hostname = "", pid]) => !isDead({ hostname, pid: Number(pid) }));
  if (held === undefined) return undefined;
  const [, user = "", host = "", pid = "", since = ""] = held;
  return `${user} on ${host} (process ${pid}, since ${since})`;
}

function filesIn(folder: string): string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}

/** Reads a lock file. Returns undefined if the file has just been deleted or is only partly written. */
function readLock(file: string): LockFile | undefined {
  try {
    return JSON.parse(readFileSync(file, "utf8")) as LockFile;
  } catch {
    return undefined;
  }
}

function isLivePulumi(pid: number): boolean {
  return processExists(pid) && mayBePulumi(pid);
}

/** Whether the process could be Pulumi. This check is needed because pids are reused. */
function mayBePulumi(pid: number): boolean {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, "utf8").includes("pulumi");
  } catch {
    return true; // no /proc: trust the lock
  }
}
