import { clientAddress } from "../engine/docker-address";
import { engineVersion } from "../engine/docker-queries";
import type { DockerVersion } from "../engine/docker-types";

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
