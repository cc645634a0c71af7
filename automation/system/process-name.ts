import { readFileSync, readlinkSync } from "node:fs";
import * as os from "node:os";
import { launchScript } from "./launch";

export const { processExists } = launchScript("lock");

/**
 * Returns a unique id for this process, in the form `<pid>.<start>@<place>`. A pid alone is not enough, because
 * pids are reused. The id therefore also identifies the start time, the boot and the pid namespace.
 */
export function ownProcess(): string {
  return `${process.pid}.${startOf(process.pid)}@${place()}`;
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
  return processExists(Number(pid)) && startOf(Number(pid)) === start ? "lives" : "dead";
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

/** Returns the process's start time in clock ticks since boot, or 0 if /proc or the process does not exist. */
function startOf(pid: number): string {
  try {
    // The start time is field 22. Count from the last parenthesis, because the command name in parentheses
    // may contain any character.
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
    return stat.slice(stat.lastIndexOf(")") + 2).split(" ")[19] ?? "0";
  } catch {
    return "0";
  }
}
