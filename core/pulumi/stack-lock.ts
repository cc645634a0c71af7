import type { ChildProcess } from "node:child_process";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { existsSync, rmSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { printable } from "../base/text";
import { PreconditionError } from "../base/errors";
import { judgeLocks, type StackLock, type StartedPulumi } from "./lock-decision";
import { unlessDiskFull } from "../system/full-disk";
import { livenessOf, pidOf, processName } from "../system/process-name";
import { replaceFile } from "../system/replace-file";
import { backendOf, shortName } from "./backend-choice";
import { fullOutput } from "./failure";
import { type ProgramStack, pulumiCommandLine, stackFolder } from "./stack-folder";
import { StateFiles } from "./state-files";
import { namesIn, tryReadJson } from "../system/try-read";

/** Thrown if a process that may be alive has locked a stack. */
export class StackLockedError extends PreconditionError {}

/** `unseen`: only Pulumi can tell, by trying to take the lock. */
export type LockFacts = "free" | "unseen" | { readonly refusal: string };

interface Note extends Pick<StartedPulumi, "hostname" | "started"> {
  readonly process: string;
}

/**
 * Checks the locks of a stack in a folder without taking one, and releases those of our own dead processes.
 * @param isDiskFull given by a removal, which must work on a full disk
 */
export async function clearLocks(
  name: string,
  program?: ProgramStack,
  isDiskFull?: () => boolean,
): Promise<LockFacts> {
  const files = StateFiles.of(backendOf(name), shortName(program?.stack ?? name), program?.project);
  if (files === undefined) return "unseen";
  // A process that has just been killed takes a moment to end.
  for (let tries = 20; ; tries--) {
    const locks = files.locks();
    const decision = judgeLocks(locks, startedHere(name), locks.length > 0 && isDiskFull?.());
    if ("release" in decision) {
      for (const file of decision.release) rmSync(file, { force: true });
      return "free";
    }
    if (!decision.isOurs || tries === 0) return { refusal: lockedText(name, decision.holder, program) };
    await pause(100);
  }
}

/**
 * Runs a Pulumi command that locks a stack. If our own dead process is in the way, it releases that lock and tries again.
 * @param run starts Pulumi before it returns
 * @throws StackLockedError
 */
export async function withStackLock<T>(
  name: string,
  run: () => Promise<T>,
  cancel: (() => Promise<unknown>) | undefined,
): Promise<T> {
  try {
    return await noted(name, run);
  } catch (error) {
    const locks = locksNamedIn(error);
    if (locks === undefined) throw error;
    const decision = judgeLocks(locks, startedHere(name));
    if ("holder" in decision) throw new StackLockedError(lockedText(name, decision.holder), { cause: error });
    if (cancel === undefined) throw error;
    await cancel();
    return withStackLock(name, run, undefined);
  }
}

export function concurrentChangeText(name: string): string {
  return `another command changed ${name} while this change was being planned\nrun this command again`;
}

/** Records Pulumi's process until it exits normally. The SDK hides its pid, so this uses Node's diagnostics channel. */
async function noted<T>(name: string, run: () => Promise<T>): Promise<T> {
  const children: ChildProcess[] = [];
  const onChild = (message: unknown): void =>
    void children.push((message as { process: ChildProcess }).process);
  const started = Date.now();
  subscribe("child_process", onChild);
  const running = run();
  unsubscribe("child_process", onChild);
  const [child] = children;
  if (child?.pid === undefined || !existsSync(stackFolder(name))) return running;
  const file = path.join(stackFolder(name), `pulumi-${child.pid}.json`);
  const note: Note = { process: processName(child.pid), hostname: os.hostname(), started };
  unlessDiskFull(() => replaceFile(file, JSON.stringify(note)));
  return running.finally(() => child.signalCode === null && rmSync(file, { force: true }));
}

function startedHere(name: string): StartedPulumi[] {
  const folder = stackFolder(name);
  return namesIn(folder)
    .filter((file) => /^pulumi-\d+\.json$/.test(file))
    .flatMap((file) => (tryReadJson(path.join(folder, file)) as Note | undefined) ?? [])
    .map(({ process, ...note }) => ({ ...note, pid: pidOf(process), life: livenessOf(process) }));
}

/** Returns undefined for other errors. Format: pulumi/pulumi pkg/backend/diy/lock.go. Pulumi Cloud names no holder. */
function locksNamedIn(error: unknown): StackLock[] | undefined {
  const text = error instanceof Error ? fullOutput(error) : "";
  const [refusal, count = "1"] =
    /currently locked by (\d+) lock|\[409\] Conflict: Another update/.exec(text) ?? [];
  if (refusal === undefined) return undefined;
  const named = [...text.matchAll(/(\S+): created by (.+)@(\S+) \(pid (\d+)\) at (\S+)/g)].map(
    ([, id = "", username = "", hostname = "", pid, timestamp = ""]) => ({
      id,
      holder: { username, hostname, pid: Number(pid), timestamp, time: Date.parse(timestamp) },
    }),
  );
  return named.length < Number(count) ? [...named, { id: "" }] : named;
}

function lockedText(name: string, holder: string, program?: ProgramStack): string {
  return [
    `${printable(holder)} is working on the stack ${program?.stack ?? name}`,
    "wait until it finishes, or if that process has died, run:",
    `  ${pulumiCommandLine(name, "cancel --yes", program)}`,
  ].join("\n");
}
