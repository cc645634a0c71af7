// Which platform an engine has, and which others it can run with an emulator.
import { PreconditionError } from "../base/errors";
import { docker, DockerError, NoEngineError } from "../engine/docker";
import { clientAddress } from "../engine/docker-address";
import { engineVersion } from "../engine/docker-queries";
import type { DockerVersion } from "../engine/docker-types";
import { perEngine } from "../system/machine-selection";

/** The platform of Apache's releases, and of the images that vendors published for them. */
export const x86 = "linux/amd64";

/** Each engine's platform, by address, because nearly every image needs it. */
const platforms = new Map<string, Promise<string>>();

/** The platform that the engine runs without emulation, which may differ from this machine's. */
export async function enginePlatform(engine?: string): Promise<string> {
  const address = engine ?? (await clientAddress());
  const platform = platforms.get(address) ?? engineVersion({ engine }).then(platformOf);
  platforms.set(address, platform);
  return platform.catch((error: unknown) => {
    platforms.delete(address);
    throw error;
  });
}

/** Keeps the local engine's platform from an answer that the caller already has. */
export async function rememberPlatform(version: DockerVersion): Promise<void> {
  platforms.set(await clientAddress(), Promise.resolve(platformOf(version)));
}

function platformOf({ Os, Arch }: DockerVersion): string {
  return `${Os}/${Arch}`;
}

/** Returns `arm64` for `linux/arm64/v8`. */
export function architectureOf(platform: string): string {
  return platform.split("/")[1] ?? "";
}

/** Compares two platforms without their variants, which engines do not report for themselves. */
export function samePlatform(a: string, b: string): boolean {
  return a.split("/", 2).join("/") === b.split("/", 2).join("/");
}

/** A platform's name in messages. */
export function processorOf(platform: string): string {
  return samePlatform(platform, x86) ? "x86-64" : architectureOf(platform);
}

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
