import { readFileSync, readlinkSync } from "node:fs";
import * as os from "node:os";
import { orUndefined } from "../base/errors";
import { processExists } from "../launch/lock";

export { processExists };

/**
 * Returns a unique id for this process, in the form `<pid>.<start>@<place>`. A pid alone is not enough, because
 * pids are reused. The id therefore also identifies the start time, the boot and the pid namespace.
 */
export function ownProcess(): string {
  return processName(process.pid);
}

/** Like `ownProcess`, for another process on this machine. */
export function processName(pid: number): string {
  return `${pid}.${statusOf(pid).start}@${place()}`;
}

/**
 * Whether a process is running. `elsewhere` means that it belongs to another machine, boot or container, so
 * its state is unknown.
 */
export type Liveness = "lives" | "dead" | "elsewhere";

/** Checks whether the process with this id (see `ownProcess`) is still running. */
export function livenessOf(name: string): Liveness {
  const [, pid = "", start = "", where = ""] = /^(\d+)\.(\d+)@(\S+)$/.exec(name) ?? [];
  if (where !== place()) return "elsewhere";
  const status = statusOf(Number(pid));
  return processExists(Number(pid)) && status.start === start && !status.isZombie ? "lives" : "dead";
}

/** Whether the process with this id started the current one, directly or not. */
export function isAncestor(name: string): boolean {
  for (let pid = process.ppid; pid > 0; pid = statusOf(pid).parent)
    if (pid === pidOf(name)) return livenessOf(name) === "lives";
  return false;
}

/** The pid of a process's parent, or 0 if it is not known. */
export function parentOf(pid: number): number {
  return statusOf(pid).parent;
}

/** Whether the process was started on another machine, or on this machine before its last reboot. */
export function isFromAnotherBoot(name: string): boolean {
  return bootIdOf(name.replace(/^.*@/, "")) !== bootIdOf(place());
}

export function pidOf(name: string): number {
  return Number.parseInt(name, 10);
}

function bootIdOf(place: string): string {
  return place.replace(/-\d+$/, "");
}

function place(): string {
  try {
    const boot = readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim().slice(0, 13);
    const space = readlinkSync("/proc/self/ns/pid").replace(/\D/g, "");
    return `${boot}-${space}`;
  } catch {
    return os.hostname();
  }
}

/**
 * Returns the process's start time in clock ticks since boot, or 0 if /proc or the process does not exist. A zombie
 * has died, but keeps its pid until its parent waits for it.
 */
function statusOf(pid: number): {
  readonly start: string;
  readonly isZombie: boolean;
  readonly parent: number;
} {
  try {
    // The start time is field 22. Count from the last parenthesis, because the command name in parentheses
    // may contain any character.
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    return { start: fields[19] ?? "0", isZombie: fields[0] === "Z", parent: Number(fields[1]) };
  } catch {
    return { start: "0", isZombie: false, parent: 0 };
  }
}

/** Sends a signal. Ignores the error, which means that the process has already exited, or belongs to another user. */
export function trySignal(pid: number, signal: NodeJS.Signals): void {
  orUndefined(() => process.kill(pid, signal));
}
