import { engineVersion } from "../../engine/docker-queries";

/** The platform of Apache's releases, and of the images that vendors published for them. */
export const x86 = "linux/amd64";

/** The platform that the engine runs without emulation, which may differ from this machine's. */
export async function enginePlatform(engine?: string): Promise<string> {
  const { Os, Arch } = await engineVersion({ engine });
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
