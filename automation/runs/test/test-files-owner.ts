import { lstatSync, readdirSync } from "node:fs";
import * as path from "node:path";
import type { MountSpec } from "../../../core/model/spec/spec";
import { bindMountArgs, docker, DockerError } from "../../../core/engine/docker";

/** A margin in milliseconds, because file timestamps come from a coarser clock than `Date.now()`. */
const clockSlack = 1000;
/** Limits the paths per `chown` call, to stay well below the kernel's argument limit. */
const pathsPerCall = 500;

/**
 * Gives the current user ownership of the files that a test's container created. The test itself runs as the
 * image's user, because many images require that: with `--user`, Maven has no home folder and apt-get fails.
 * @param image the test's image, which provides `chown`
 * @param since when the container was created, in epoch milliseconds
 * @returns a warning if some files could not be changed
 */
export async function reclaimFiles(
  image: string,
  mounts: readonly MountSpec[],
  since: number,
): Promise<string[]> {
  const uid = process.getuid?.();
  const gid = process.getgid?.();
  if (uid === undefined || gid === undefined || uid === 0) return [];
  const writable = mounts.filter(({ readOnly }) => !readOnly);
  const sources = [...new Set(writable.map(({ source }) => source))];
  const files = [...new Set(sources.flatMap((source) => foreignFiles(source, uid, since - clockSlack)))];
  const run = [
    ...["run", "--rm", "--network", "none", "--user", "0"],
    ...sources.flatMap((source) => bindMountArgs({ source, target: source, readOnly: false })),
    ...["--entrypoint", "chown", image, "-hR", `${uid}:${gid}`],
  ];
  try {
    for (let i = 0; i < files.length; i += pathsPerCall)
      await docker([...run, ...files.slice(i, i + pathsPerCall)], { timeout: 300 });
    return [];
  } catch (error) {
    if (!(error instanceof DockerError)) throw error;
    // Warn only if a file still has the wrong owner, because `chown` may have failed only on a file that another
    // cell's test has just removed.
    const left = files.find((file) => (lstatSync(file, { throwIfNoEntry: false })?.uid ?? uid) !== uid);
    return left === undefined ? [] : [`${left} belongs to the user of test.image: ${error.message}`];
  }
}

/**
 * Finds the topmost files and folders under `folder` that another user created after `since`. Only folders
 * owned by the current user are searched, so shared folders such as /tmp are left alone. With a rootless
 * engine, the files already belong to the current user.
 */
export function foreignFiles(folder: string, uid: number, since: number): string[] {
  try {
    const stats = lstatSync(folder);
    if (!stats.isDirectory() || stats.uid !== uid) return [];
    // Check whether the folder's ctime has changed. If not, no file was created in it, so its files can be skipped
    // without a system call.
    const changed = stats.ctimeMs >= since;
    return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
      const file = path.join(folder, entry.name);
      const own = changed ? lstatSync(file, { throwIfNoEntry: false }) : undefined;
      if (own !== undefined && own.uid !== uid)
        return (own.birthtimeMs || own.ctimeMs) >= since ? [file] : [];
      return entry.isDirectory() ? foreignFiles(file, uid, since) : [];
    });
  } catch (error) {
    if (["ENOENT", "EACCES"].includes((error as NodeJS.ErrnoException).code ?? "")) return [];
    throw error;
  }
}
