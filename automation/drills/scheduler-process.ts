import { existsSync, readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { PreconditionError } from "../../core/base/errors";
import { runProgram } from "../../core/system/program";
import { parentOf, trySignal } from "../../core/system/process-name";

/** The file in the test's output folder that has the process id of a scheduler without a container. */
export const pidFile = "scheduler.pid";

/** @param out the test's output folder, if the drill is a cell's */
export function hasPidFile(out: string | undefined): boolean {
  return out !== undefined && existsSync(path.join(out, pidFile));
}

/**
 * Kills the scheduler that a test runs as a process. The test starts it again.
 * @param whileStopped runs once the process can do nothing more, but before a successor can start
 * @throws PreconditionError unless the file names a process of the test
 */
export async function killScheduler(out: string, whileStopped: () => Promise<void>): Promise<void> {
  const pid = pidIn(out);
  const parents = await parentsOfAll();
  // The file may be stale or wrong, and no other program on this machine must die for that.
  if (!isBelow(pid, process.pid, parents))
    throw new PreconditionError(
      `${pidFile} does not name a running process of the test\nwrite the scheduler's id into it at every start, and do not detach the scheduler`,
    );
  // The id may be that of a wrapper such as `go run`.
  const all = [pid, ...[...parents.keys()].filter((other) => isBelow(other, pid, parents))];
  for (const one of all) trySignal(one, "SIGSTOP");
  await whileStopped().finally(() => all.toReversed().forEach((one) => trySignal(one, "SIGKILL")));
}

function pidIn(out: string): number {
  try {
    return Number(readFileSync(path.join(out, pidFile), "utf8").trim());
  } catch (error) {
    throw new PreconditionError(
      `the cluster has no container called scheduler, and the test wrote no ${pidFile}\nname the scheduler's container or app in the drill, or write its process id into $MESOS_MATRIX_OUT/${pidFile}`,
      { cause: error },
    );
  }
}

function isBelow(pid: number, ancestor: number, parents: ReadonlyMap<number, number>): boolean {
  const parent = parents.get(pid) ?? 0;
  return parent === ancestor || (parent > 1 && isBelow(parent, ancestor, parents));
}

/** Maps each process to its parent. A minimal Linux has no `ps`. */
async function parentsOfAll(): Promise<Map<number, number>> {
  if (process.platform === "linux")
    return new Map(
      readdirSync("/proc")
        .map(Number)
        .filter(Number.isInteger)
        .map((pid) => [pid, parentOf(pid)]),
    );
  const { stdout } = await runProgram("ps", ["-A", "-o", "pid=", "-o", "ppid="], { timeout: 10 });
  return new Map(
    [...stdout.matchAll(/(\d+) +(\d+)/g)].map(([, pid, parent]) => [Number(pid), Number(parent)]),
  );
}
