import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { chmod, mkdir, mkdtemp, readdir, rename, rm, stat, utimes } from "node:fs/promises";
import * as path from "node:path";
import { docker } from "../../engine/docker";
import { isError, PreconditionError } from "../../base/errors";
import { cacheDir } from "../../system/paths";
import type { ImageOptions } from "../registry/look-up";
import { apacheImage, apacheReference } from "../sources/apache/apache";

/**
 * Unused copies of libmesos are deleted after this many days. Each takes about 80 MB, and every new version
 * of mesos-matrix creates new ones.
 */
const unusedDays = 30;

/** The cache folder that holds the extracted libmesos of every release. */
export function portableCopies(): string {
  return path.join(cacheDir(), "libmesos");
}

/**
 * Returns a local folder with the JNI library, one Mesos release and its dependencies
 * (images/mesos/jni/install.sh). The folder is extracted from the release's image on first use.
 * @throws PreconditionError if the image cannot be built, or the cache cannot be written
 */
export async function portableCopy(version: string, options: ImageOptions): Promise<string> {
  const [, tag = version] = (await apacheReference(version, options)).split(":");
  const folder = path.join(portableCopies(), tag);
  try {
    if (!existsSync(folder)) await extract((await apacheImage(version, options)).id, folder, options);
    await utimes(folder, new Date(), new Date()).catch(() => undefined);
    return folder;
  } catch (error) {
    if (!isError(error) || !("syscall" in error || /no space left/i.test(error.message))) throw error;
    throw new PreconditionError(
      `libmesos cannot be stored: ${error.message}\nSet XDG_CACHE_HOME to a writable folder with 100 MB free for each release.`,
      { cause: error },
    );
  }
}

async function extract(image: string, folder: string, { signal }: ImageOptions): Promise<void> {
  await mkdir(portableCopies(), { recursive: true });
  await removeUnused();
  // Extract into a temporary folder and rename it, so that other processes never see a partial copy.
  const draft = await mkdtemp(`${folder}.`);
  const container = `mesos-matrix-copy-${randomUUID()}`;
  const copy = (from: string, to: string): Promise<string> =>
    docker(["cp", `${container}:${from}/.`, path.join(draft, to)], { timeout: 300, signal });
  try {
    await docker(["create", "--name", container, "--network", "none", image, "true"], { timeout: 120 });
    await copy("/opt/mesos-matrix/libmesos", ".");
    await copy("/usr/lib/mesos/original", "mesos");
    // Make the files readable by the test image's user, regardless of our umask.
    for (const name of [".", "mesos", "mesos/sasl2", "mesos/tls"]) await chmod(path.join(draft, name), 0o755);
    await rename(draft, folder).catch((error: unknown) => {
      if (!existsSync(folder)) throw error;
    });
  } finally {
    await rm(draft, { recursive: true, force: true });
    await docker(["rm", "--force", container]).catch(() => undefined);
  }
}

async function removeUnused(): Promise<void> {
  const oldest = Date.now() - unusedDays * 86_400_000;
  for (const name of await readdir(portableCopies())) {
    const folder = path.join(portableCopies(), name);
    // Tolerate a missing folder: it may be a temporary copy that another process has just renamed.
    const used = await stat(folder).then(({ ctimeMs }) => ctimeMs, Date.now);
    if (used < oldest) await rm(folder, { recursive: true, force: true });
  }
}
