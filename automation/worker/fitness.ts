// The checks that a worker makes before it takes another job.
import { runningPrograms } from "../../core/system/program";
import { heldLocks } from "../../core/system/lock-file";

/** These bound what leaks unnoticed, in Pulumi's SDK for example. */
const workerLimits = { jobs: 20, bytes: 300 * 1024 * 1024 };

export function isWornOut(jobs: number): boolean {
  return jobs >= workerLimits.jobs || process.memoryUsage.rss() > workerLimits.bytes;
}

/** Describes the state of this process that a job could pass on to the next one. It is only good for comparing. */
export function footprint(): string {
  // Pulumi's SDK adds a listener for `exit` when it is first used, and no such listener runs during a job.
  const events = process.eventNames().filter((name) => name !== "exit");
  return JSON.stringify({
    environment: Object.entries(process.env)
      .map(([name, value]) => `${name}=${value}`)
      .sort(),
    listeners: events.map((name) => `${String(name)}=${process.listenerCount(name)}`).sort(),
    folder: process.cwd(),
    locks: heldLocks(),
    programs: runningPrograms(),
  });
}
