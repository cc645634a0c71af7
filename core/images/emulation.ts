import { docker, DockerError, NoEngineError } from "../engine/docker";
import { PreconditionError } from "../base/errors";
import { architectureOf, enginePlatform, processorOf, samePlatform } from "./platform";
import { perEngine } from "../system/machine-selection";

/** The kernel's errors if no emulator is registered, or if containers cannot see the emulator's file. */
const noEmulator = /exec format error|exec (?:\/bin\/sh|user process caused): no such file/;

/** The images that have been seen to run. Failures are not cached, because the user may fix them in watch mode. */
const proven = perEngine(() => new Set<string>());

/** Thrown if the engine cannot run programs for another processor. */
export class NoEmulationError extends PreconditionError {}

/**
 * Checks that the engine can run an image. If the image is for another processor, this starts its shell.
 * @param subject what needs the image, for the error message
 * @throws NoEmulationError
 */
export async function requireRunnable(
  { id, platform }: { readonly id: string; readonly platform: string },
  subject: string,
  signal: AbortSignal | undefined,
): Promise<void> {
  const native = await enginePlatform();
  if (samePlatform(platform, native) || proven().has(id)) return;
  const args = ["run", "--rm", "--network", "none", "--entrypoint", "/bin/sh", id, "-c", ":"];
  try {
    // An image without a shell proves nothing either way.
    await docker(args, { timeout: 120, signal, ignoreError: /stat \/bin\/sh: no such file/ });
    proven().add(id);
  } catch (error) {
    if (!(error instanceof DockerError) || error instanceof NoEngineError || !noEmulator.test(error.message))
      throw error;
    throw new NoEmulationError(
      `${subject} needs ${processorOf(platform)} emulation, which this ${processorOf(native)} engine lacks\nrun: ${installEmulator(platform)}`,
      { cause: error },
    );
  }
}

/** The command that Docker documents for this: https://docs.docker.com/build/building/multi-platform/. */
export function installEmulator(platform: string): string {
  return `docker run --privileged --rm tonistiigi/binfmt --install ${architectureOf(platform)}`;
}
