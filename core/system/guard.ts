// A process that is killed cannot clean up, so a second process waits to do that. This guard reads from a pipe that
// only the first process has open, and sees the end of that pipe however the process dies.
import type { Socket } from "node:net";
import { startProgram } from "./program";
import { workerVariable } from "./leftover-processes";

export interface ProcessGuard {
  /** Ends the guard without any cleanup. */
  dismiss(): void;
}

// The outer shell exits at once, so the guard is not our descendant and survives an IDE that kills a process tree.
// The command starts only if there is something to clean up.
const waitThenRun = 'cd / && { read -r _ <&3 || exec "$@"; } &';

/** Starts a process that runs `cleanUp` if this one dies before calling `dismiss`. */
export function startGuard(
  cleanUp: readonly string[],
  env: Readonly<Record<string, string | undefined>> = {},
): ProcessGuard {
  const { child } = startProgram("/bin/sh", ["-c", waitThenRun, "mesos-matrix-guard", ...cleanUp], {
    // In a cell's worker or test, keep the guard from being killed with that cell's leftover processes.
    env: { ...env, [workerVariable]: undefined },
    detached: true,
    stdio: ["ignore", "ignore", "ignore", "pipe"],
  });
  const pipe = (child.stdio[3] as Socket).on("error", () => undefined).unref();
  return { dismiss: () => void pipe.end("\n") };
}
