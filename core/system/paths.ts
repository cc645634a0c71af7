import { readFileSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { stateDir } from "./state-folder";

/** The package's root folder, which contains `dist/`. */
export const packageRoot = path.resolve(__dirname, "..", "..", "..");

export { stateDir };

/** The folder for cached files, which can be recreated if they are deleted. */
export function cacheDir(): string {
  const base = process.env.XDG_CACHE_HOME ?? "";
  return path.join(path.isAbsolute(base) ? base : path.join(os.homedir(), ".cache"), "mesos-matrix");
}

/** The default folder for run reports. It is hidden, because setuptools would take a visible one for a package. */
export const defaultOut = path.join(".mesos-matrix", "runs");

/** The folder for the lock files with which processes hold clusters. */
export function locksFolder(): string {
  return path.join(stateDir(), "locks");
}

/** The folder for the files of the caretakers, which reset and remove warm clusters. */
export function warmFolder(): string {
  return path.join(stateDir(), "warm");
}

/** The version of mesos-matrix. */
export function packageVersion(): string {
  const text = readFileSync(path.join(packageRoot, "package.json"), "utf8");
  return (JSON.parse(text) as { version: string }).version;
}
