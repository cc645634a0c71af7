import { rmSync } from "node:fs";
import * as os from "node:os";
import { PreconditionError } from "../base/errors";
import { unlessDiskFull } from "./full-disk";
import { lockText, tryLock } from "../launch/lock";
import { livenessOf, isFromAnotherBoot, ownProcess, pidOf } from "./process-name";
import { parseJson } from "../base/json";

/** The contents of a lock file. */
export interface LockFileHolder {
  /** The holder's unique process id, in the format of `ownProcess`. */
  readonly process: string;
  readonly pid: number;
  readonly host: string;
  /** The ISO time at which the lock was taken. */
  readonly since: string;
  /** A description of the holder's work. */
  readonly work: string;
}

/** A lock that is held until it is released, or its process ends. */
export interface Lock {
  release(): void;
}

/** Thrown if another process holds the lock. */
export class LockedError extends Error {
  override readonly name = "LockedError";

  constructor(
    readonly holder: LockFileHolder,
    readonly file: string,
  ) {
    super(holderText(holder, file));
  }
}

const unreleased = new Set<LockFileHolder>();

/** How many locks this process has taken and not released. */
export function heldLocks(): number {
  return unreleased.size;
}

/**
 * Takes the lock, replacing a stale one left by a dead process.
 * @throws LockedError if the holder is alive, or may be alive on another machine
 */
export function takeLock(file: string, work: string): Lock {
  const holder: LockFileHolder = {
    process: ownProcess(),
    pid: process.pid,
    host: os.hostname(),
    since: new Date().toISOString(),
    work,
  };
  const text = `${JSON.stringify(holder)}\n`;
  const other = tryLock(file, text, liveHolder);
  if (other !== undefined) throw new LockedError(other, file);
  unreleased.add(holder);
  return {
    release: () => {
      // Do not remove a lock that another process has since taken over.
      if (lockText(file) === text) rmSync(file, { force: true });
      unreleased.delete(holder);
    },
  };
}

/** Takes a lock, or returns undefined if another process has it. */
export function freeLock(file: string, work: string): Lock | undefined {
  try {
    return takeLock(file, work);
  } catch (error) {
    if (error instanceof LockedError) return undefined;
    throw error;
  }
}

/** How many milliseconds `waitForLock` waits. */
const longestWait = 15_000;

/**
 * Takes a lock that every process holds only for a few file operations, and blocks until it is free.
 * @throws PreconditionError if the holder is stuck, or died on another machine
 */
export function waitForLock(file: string, work: string): Disposable {
  const lock = retryWhileLocked(() => takeLock(file, work));
  return { [Symbol.dispose]: () => lock.release() };
}

/** Like `waitForLock`, but does not take the lock, and so writes nothing. */
export function waitUntilFree(file: string): void {
  retryWhileLocked(() => {
    const holder = lockHolderOf(file);
    if (holder !== undefined) throw new LockedError(holder, file);
  });
}

function retryWhileLocked<T>(attempt: () => T): T {
  const started = performance.now();
  for (;;) {
    try {
      return attempt();
    } catch (error) {
      if (!(error instanceof LockedError)) throw error;
      if (performance.now() - started > longestWait)
        throw new PreconditionError(error.message, { cause: error });
    }
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2);
  }
}

/** The current holder, or undefined if the lock is free or stale. */
export function lockHolderOf(file: string): LockFileHolder | undefined {
  return liveHolder(lockText(file) ?? "");
}

/** Deletes a file if it is the lock of a process that has died. */
export function removeIfStale(file: string): void {
  const holder = parseHolder(lockText(file) ?? "");
  if (holder === undefined || !isDead(holder)) return;
  // Take the lock instead of deleting its file, because another process may be taking it over right now.
  unlessDiskFull(() => freeLock(file, ""))?.release();
}

function liveHolder(text: string): LockFileHolder | undefined {
  const holder = parseHolder(text);
  return holder === undefined || isDead(holder) ? undefined : holder;
}

/**
 * Whether the lock's holder has exited, or this machine has rebooted since the lock was taken. A different
 * boot id does not always mean a reboot, because several machines or containers may share a host name and this
 * folder. If such a lock was taken after this machine last booted, it belongs to another machine and is not stale.
 */
function isDead({ process: name, host, since }: LockFileHolder): boolean {
  const booted = Date.now() - os.uptime() * 1000;
  const before = host === os.hostname() && isFromAnotherBoot(name) && Date.parse(since) < booted;
  return before || livenessOf(name) === "dead";
}

/** Parses a lock file's contents. Returns undefined if they are corrupt. */
function parseHolder(text: string): LockFileHolder | undefined {
  const { process: name, pid, host, since, work } = (parseJson(text) ?? {}) as Partial<LockFileHolder>;
  if (typeof name !== "string" || !/^\d+\.\d+@\S+$/.test(name)) return undefined;
  return { process: name, pid: pid ?? pidOf(name), host: host ?? "", since: since ?? "", work: work ?? "" };
}

/** Describes the process that holds the lock. If that process cannot be checked, adds advice on what to do. */
export function holderText({ process: name, pid, host, since, work }: LockFileHolder, file: string): string {
  const here = livenessOf(name) === "lives";
  const who = here ? `process ${pid}` : `process ${pid} on ${host}, which cannot be seen from here,`;
  const remedy = here ? "" : `\nif that process is gone, remove ${file}`;
  return `${who} has held the lock since ${since} (${work})${remedy}`;
}
