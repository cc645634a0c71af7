// A process that is killed cannot remove its cluster, so a second process waits to do that. This guard reads from a
// pipe that only the first process has open, and sees the end of that pipe however the process dies.
import type { Socket } from "node:net";
import * as path from "node:path";
import { startProgram } from "../../../engine/program";
import { workerVariable } from "../../system/leftover-processes";

export interface Guard {
  /** Ends the guard without any cleanup. */
  dismiss(): void;
}

// The outer shell exits at once, so the guard is not our descendant and survives an IDE that kills a process tree.
// Node starts only if there is something to clean up.
const waitThenRun = 'cd / && { read -r _ <&3 || exec "$@"; } &';

/**
 * Starts a process that cleans up after this one if it dies before calling `dismiss`.
 * @param out a temporary folder to remove with the cluster
 * @param engine the local engine's address, which is pinned because the user may switch Docker contexts
 */
export function guardCluster(name: string, out: string, engine: string | undefined): Guard {
  const cleanUp = [process.execPath, path.join(__dirname, "guard-main.js"), name, out];
  const pinned = engine === undefined ? {} : { DOCKER_HOST: engine, DOCKER_CONTEXT: undefined };
  const { child } = startProgram("/bin/sh", ["-c", waitThenRun, "mesos-matrix-guard", ...cleanUp], {
    // If we run inside a cell's test, keep the guard from being killed with that test's leftover processes.
    env: { ...pinned, [workerVariable]: undefined },
    detached: true,
    stdio: ["ignore", "ignore", "ignore", "pipe"],
  });
  const pipe = (child.stdio[3] as Socket).on("error", () => undefined).unref();
  return { dismiss: () => void pipe.end("\n") };
}
