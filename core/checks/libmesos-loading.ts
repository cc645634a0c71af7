import { randomUUID } from "node:crypto";
import * as path from "node:path";
import type { MountSpec } from "../model/spec/spec";
import { bindMountArgs, docker, DockerError, isMissingBindSource, NoEngineError } from "../engine/docker";
import { runProgram } from "../system/program";
import { libmesosMountPoint } from "../model/node-paths";

/** The timeout for loading libmesos, in seconds. It normally takes less than a second, but emulation is slow. */
const timeout = 120;

/** The mount that makes the extracted libmesos folder available in a test's container. */
export function portableMount(folder: string): MountSpec {
  return { source: folder, target: libmesosMountPoint, readOnly: true };
}

/** Tries to load the extracted libmesos on this machine, and returns the loader's error if that fails. */
export async function loadErrorHere(folder: string, signal?: AbortSignal): Promise<string | undefined> {
  const args = [path.join(folder, "libmesos.so")];
  const { code, stderr, startError } = await runProgram(path.join(folder, "check"), args, {
    timeout,
    signal,
  });
  signal?.throwIfAborted();
  return code === 0 ? undefined : complaint(startError?.message ?? stderr);
}

/**
 * Tries to load the extracted libmesos in a container of the given image, and returns the loader's error if
 * that fails.
 */
export async function loadErrorIn(
  image: string,
  folder: string,
  signal?: AbortSignal,
): Promise<string | undefined> {
  const name = `mesos-matrix-check-${randomUUID()}`;
  const mount = portableMount(folder);
  const create = (mounts: readonly string[]): Promise<string> =>
    docker([
      ...["create", "--name", name, "--network", "none", ...mounts],
      ...["--entrypoint", `${mount.target}/check`, image, `${mount.target}/libmesos.so`],
    ]);
  try {
    await create(bindMountArgs(mount)).catch(async (error: unknown) => {
      if (!isMissingBindSource(error)) throw error;
      await create([]);
      await docker(["cp", folder, `${name}:${mount.target}`], { timeout, signal });
    });
    return await docker(["start", "--attach", name], { timeout, signal }).then(
      () => undefined,
      (error: unknown) => {
        if (!(error instanceof DockerError) || error instanceof NoEngineError) throw error;
        return complaint(error.message);
      },
    );
  } finally {
    await docker(["rm", "--force", "--volumes", name]).catch(() => undefined);
  }
}

/** Shortens an error message from the dynamic loader or the kernel. */
function complaint(output: string): string {
  const version = /version `([A-Z]+_[\d.]+)' not found/.exec(output)?.[1];
  if (version !== undefined) return `its system libraries lack ${version}`;
  const library = /([\w.+-]+): cannot open shared object file/.exec(output)?.[1];
  if (library !== undefined) return `it has no ${library}`;
  // The program itself exists, so a "no such file" error means that its ELF interpreter is missing.
  if (/ENOENT|no such file or directory|exec format error|ld-linux/i.test(output))
    return "it has no glibc for x86-64";
  return /(.+)$/.exec(output.trim())?.[1]?.slice(0, 140) ?? "the check crashed";
}
