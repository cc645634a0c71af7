import { rmSync } from "node:fs";
import * as os from "node:os";
import { launchScript } from "./launch";
import { lifeOf, ofAnotherBoot, ownProcess, pidOf } from "./process-name";

/** Who holds a lock, as the lock's file says. */
export interface LockHolder {
  /** See `ownProcess`. */
  readonly process: string;
  readonly pid: number;
  readonly host: string;
  /** ISO time. */
  readonly since: string;
  /** What it does, in words. */
  readonly work: string;
}

/** A lock that is held until it is released, or its process ends. */
export interface Lock {
  release(): void;
}

/** Somebody else works there. */
export class LockedError extends Error {
  override readonly name = "LockedError";

  constructor(
    readonly holder: LockHolder,
    readonly file: string,
  ) {
    super(holderText(holder, file));
  }
}

const { tryLock, lockText } = launchScript("lock");

/**
 * Takes the lock of that file, or one that a dead process left.
 * @throws LockedError where a process that lives, or may live on another machine, holds it
 */
export function takeLock(file: string, work: string): Lock {
  const holder: LockHolder = {
    process: ownProcess(),
    pid: process.pid,
    host: os.hostname(),
    since: new Date().toISOString(),
    work,
  };
  const text = `${JSON.stringify(holder)}\n`;
  const other = tryLock(file, text, livingHolder);
  if (other !== undefined) throw new LockedError(other, file);
  return {
    release: () => {
      // Whoever took it over meanwhile keeps it.
      if (lockText(file) === text) rmSync(file, { force: true });
    },
  };
}

/** Who holds the lock of that file now: nobody where there is none, or its process is dead. */
export function lockHolderOf(file: string): LockHolder | undefined {
  return livingHolder(lockText(file) ?? "");
}

function livingHolder(text: string): LockHolder | undefined {
  const holder = parseHolder(text);
  return holder === undefined || isDead(holder) ? undefined : holder;
}

/**
 * Whether the holder's process has ended, by itself or because this machine was started again since. Containers and
 * machines that share a name and this folder are told apart by the time: a lock that was taken after this boot, under
 * another one, is another machine's.
 */
function isDead({ process: name, host, since }: LockHolder): boolean {
  const booted = Date.now() - os.uptime() * 1000;
  const before = host === os.hostname() && ofAnotherBoot(name) && Date.parse(since) < booted;
  return before || lifeOf(name) === "dead";
}

/** Undefined: it is damaged. */
function parseHolder(text: string): LockHolder | undefined {
  try {
    const { process: name, pid, host, since, work } = JSON.parse(text) as Partial<LockHolder>;
    if (typeof name !== "string" || !/^\d+\.\d+@\S+$/.test(name)) return undefined;
    return { process: name, pid: pid ?? pidOf(name), host: host ?? "", since: since ?? "", work: work ?? "" };
  } catch {
    return undefined;
  }
}

/** Who holds the lock of that file, and what to do where nobody can tell whether it still does. */
export function holderText({ process: name, pid, host, since, work }: LockHolder, file: string): string {
  const here = lifeOf(name) === "lives";
  const who = here ? `process ${pid}` : `process ${pid} on ${host}, which cannot be seen from here,`;
  const cure = here ? "" : `; if it is gone, remove ${file}`;
  return `${who} has held the lock since ${since} (${work})${cure}`;
}
