import { rmSync } from "node:fs";
import type { Socket } from "node:net";
import * as path from "node:path";
import { advise } from "../../core/base/advice";
import { DockerError } from "../../core/engine/docker";
import { failureMessage, isPrecondition } from "../../core/connection/failure";
import { PreconditionError } from "../../core/base/errors";
import { startProgram } from "../../core/system/program";
import type { NodeFault } from "../../core/drills/faults";
import type { HostPlan } from "../../core/model/plan";
import { logFault } from "../../core/records/fault-log";
import { workerVariable } from "../../core/system/leftover-processes";
import { cause } from "./actions";
import { undoAll } from "./clear";
import { writeEntry } from "./journal";
import type { FaultSite } from "./network-tools";

/**
 * Injects faults, keeps them active while `hold` runs, and always undoes them afterwards. If this process is
 * killed, a watchdog process undoes them. If the watchdog is killed too, `gc` finds them in the journal and undoes
 * them.
 * @throws PreconditionError if the faults cannot be injected or undone
 */
export async function withFaults<T>(
  faults: readonly NodeFault[],
  site: FaultSite & { readonly hosts: readonly HostPlan[] },
  hold: () => Promise<T>,
): Promise<T> {
  const { cluster, tools, hosts } = site;
  const file = writeEntry({ cluster, tools, hosts, faults });
  const dismissWatchdog = startWatchdog(cluster, file);
  using _logged = logFault(
    cluster,
    faults.map(({ node }) => node.key),
  );
  try {
    for (const fault of faults) await cause(fault, site).catch(asPrecondition(cluster));
    return await hold();
  } finally {
    await undoAll(faults, site).catch((error: unknown) => {
      throw new PreconditionError(
        `a fault in ${cluster} could not be undone: ${failureMessage(error)}\nrun ${advise("gc")} to try again`,
        { cause: error },
      );
    });
    rmSync(file, { force: true });
    dismissWatchdog();
  }
}

/** Returns an error handler that reports Docker's refusal of a fault as a limit of the machine (exit code 3). */
export function asPrecondition(cluster: string): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof DockerError) || isPrecondition(error)) throw error;
    throw new PreconditionError(
      `Docker could not cause the fault in ${cluster}: ${failureMessage(error)}\nsee docs/drills.md for what each fault needs`,
      { cause: error },
    );
  };
}

/**
 * Starts the watchdog, a shell that waits for one line on its standard input. If the input closes before a
 * line arrives, the watchdog concludes that this process has died.
 */
function startWatchdog(cluster: string, file: string): () => void {
  const undo = [process.execPath, path.join(__dirname, "undo-main.js"), file];
  const { child } = startProgram("sh", ["-c", 'read -r dismissed || exec "$@"', "sh", ...undo], {
    // A cell's cleanup may kill the watchdog only if it also removes or resets the cluster that has the fault.
    env: process.env[workerVariable] === cluster ? {} : { [workerVariable]: undefined },
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
  child.unref();
  (child.stdin as Socket | null)?.unref();
  return () => void child.stdin?.end("\n");
}
