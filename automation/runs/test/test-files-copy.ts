import { existsSync } from "node:fs";
import * as path from "node:path";
import { Readable } from "node:stream";
import type { MountSpec } from "../../../core/model/spec/spec";
import { archiveOfFiles } from "../../../core/engine/archives";
import { docker, dockerStream } from "../../../core/engine/docker";
import { failureMessage } from "../../../core/connection/failure";
import { signs } from "../cell/companions/meanwhile";

/** The timeout for copying one folder, in seconds. */
export const copyTimeout = 600;

interface CopySite {
  /** The folder of the container to which targets are relative. */
  readonly root?: string;
  readonly engine?: string | undefined;
}

/**
 * Copies a file or folder into a container, preserving owners and modes. Used if the engine cannot mount the
 * path.
 * @param wanted filters by absolute local path
 */
export async function copyInto(
  container: string,
  { source, target }: MountSpec,
  wanted: (file: string) => boolean,
  signal: AbortSignal,
  { root = "/", engine }: CopySite = {},
): Promise<void> {
  const cwd = path.dirname(source);
  const name = path.basename(source);
  const archive = await archiveOfFiles([name], {
    cwd,
    filter: (file) => wanted(path.join(cwd, file)),
    rename: (file) => path.join(target, path.relative(name, file)).slice(1),
  });
  const stdin = Readable.from(archive);
  const unreadable = new Promise<never>((_, reject) => stdin.once("error", reject));
  const copied = dockerStream(["cp", "-", `${container}:${root}`], {
    timeout: copyTimeout,
    engine,
    signal,
    stdin,
  });
  await Promise.race([copied, unreadable]);
}

/**
 * Copies the `upgraded` and `drilled` marker files into the test's container when they appear, because the
 * test may wait for them.
 * @param site the output folder in the container, if its path is not `out`
 * @returns a function that stops the copying, and returns a warning for each file that could not be copied
 */
export function forwardMarkerFiles(
  container: string,
  out: string,
  signal: AbortSignal,
  site?: CopySite,
): () => string[] {
  const warnings: string[] = [];
  const awaited = new Set(signs.map((name) => path.join(out, name)));
  const timer = setInterval(() => {
    for (const file of [...awaited].filter((one) => existsSync(one))) {
      awaited.delete(file);
      const target = site === undefined ? file : `/${path.basename(file)}`;
      copyInto(container, { source: file, target, readOnly: false }, () => true, signal, site).catch(
        (error: unknown) =>
          warnings.push(`${path.basename(file)} could not be copied: ${failureMessage(error)}`),
      );
    }
  }, 250).unref();
  return () => {
    clearInterval(timer);
    return warnings;
  };
}

/** Copies what a container wrote to a folder back to the same path on this machine. */
export async function copyBack(container: string, folder: string): Promise<void> {
  await docker(["cp", `${container}:${folder}/.`, folder], { timeout: copyTimeout });
}
