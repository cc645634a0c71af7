// Pulumi's lock names a host and a pid. That proves nothing: CI runners and containers share host names, and cannot see
// each other's processes. So we note each Pulumi process that we start, and release only the locks of those. Pure.
import type { Liveness } from "../system/process-name";

export interface StackLock {
  readonly id: string;
  /** Undefined if the backend does not say, or the lock cannot be read. */
  readonly holder?: LockHolder | undefined;
  /** Whether its file is incomplete, and so names no process. */
  readonly isCutOff?: boolean;
}

export interface LockHolder {
  readonly username: string;
  readonly hostname: string;
  readonly pid: number;
  readonly timestamp: string;
  /** The same time in milliseconds since 1970. */
  readonly time: number;
}

/** A Pulumi process that we started from this state folder, and that is still running or was killed. */
export interface StartedPulumi {
  readonly hostname: string;
  readonly pid: number;
  /** In milliseconds since 1970. */
  readonly started: number;
  readonly life: Liveness;
}

type LockDecision =
  | { readonly release: readonly string[] }
  | {
      readonly holder: string;
      /** Whether it is a running process that we started. */
      readonly isOurs: boolean;
    };

/** Pulumi locks a stack right after its start. A later lock is that of another process with the same pid. */
const lockingSeconds = 30;

/**
 * Releases a stack's locks only if none of them can belong to a running process.
 * @param isDiskFull on a full disk, Pulumi fails to take the lock and leaves an incomplete file
 */
export function judgeLocks(
  locks: readonly StackLock[],
  started: readonly StartedPulumi[],
  isDiskFull = false,
): LockDecision {
  const lifeOf = ({ holder }: StackLock): Liveness | undefined =>
    holder && started.find((one) => hasTaken(one, holder))?.life;
  const held = locks.find((lock) => !(isDiskFull && lock.isCutOff === true) && lifeOf(lock) !== "dead");
  if (held === undefined) return { release: locks.map(({ id }) => id) };
  return { holder: holderText(held), isOurs: lifeOf(held) === "lives" };
}

function hasTaken({ hostname, pid, started }: StartedPulumi, holder: LockHolder): boolean {
  // Pulumi's messages give the time in whole seconds.
  const delay = holder.time / 1000 - Math.floor(started / 1000);
  return holder.hostname === hostname && holder.pid === pid && delay >= 0 && delay <= lockingSeconds;
}

function holderText({ holder }: StackLock): string {
  if (holder === undefined) return "another update";
  const { username, hostname, pid, timestamp } = holder;
  return `${username} on ${hostname} (process ${pid}, since ${timestamp.replace(/\.\d+/, "")})`;
}
