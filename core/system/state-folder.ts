import * as os from "node:os";
import * as path from "node:path";

/**
 * The folder for state that outlives a command, such as reservations and records. As the XDG spec requires, a
 * relative XDG_STATE_HOME is ignored.
 */
export function stateDir(): string {
  const base = process.env.XDG_STATE_HOME ?? "";
  return path.join(path.isAbsolute(base) ? base : path.join(os.homedir(), ".local", "state"), "mesos-matrix");
}

/**
 * The file that records a remote cluster's hosts. `ls`, `logs`, `gc` and `down` read it, even if the cluster
 * never became ready.
 */
export function hostRecordFile(cluster: string): string {
  return path.join(stateDir(), "hosts", `${cluster}.json`);
}
