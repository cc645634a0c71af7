import * as os from "node:os";
import * as path from "node:path";

/** The package's root folder, which contains `dist/`. */
export const packageRoot = path.resolve(__dirname, "..", "..", "..");

/**
 * The folder for state that outlives a command, such as reservations and records. As the XDG spec requires, a
 * relative XDG_STATE_HOME is ignored.
 */
export function stateDir(): string {
  const base = process.env.XDG_STATE_HOME ?? "";
  return path.join(path.isAbsolute(base) ? base : path.join(os.homedir(), ".local", "state"), "mesos-matrix");
}

/** The folder for cached files, which can be recreated if they are deleted. */
export function cacheDir(): string {
  const base = process.env.XDG_CACHE_HOME ?? "";
  return path.join(path.isAbsolute(base) ? base : path.join(os.homedir(), ".cache"), "mesos-matrix");
}

/** The default folder for run reports. */
export const defaultOut = path.join(".mesos-matrix", "runs");

/** The folder for the lock files with which processes hold clusters. */
export function locksFolder(): string {
  return path.join(stateDir(), "locks");
}

/** The folder for the files of the caretakers, which reset and remove warm clusters. */
export function warmFolder(): string {
  return path.join(stateDir(), "warm");
}
