import { randomUUID } from "node:crypto";
import { docker, DockerError, type WorkOptions } from "../../engine/docker";
import { buildPrefix } from "../build/docker-build";
import { commit } from "../commit";
import { findImage, type BuiltImage } from "../engine-images";
import { withBuildLock } from "../one-builder";
import { architectureOf, enginePlatform, samePlatform } from "../platform";
import { withoutClientProxies } from "../proxy/container-proxy";
import type { PullFailure } from "./pull";
import { repositoryOf } from "./tags";

// A tag is not enough to choose a platform. In the classic image store it points to the variant that was pulled last,
// and in containerd's store all variants share one id. So we copy another platform's variant into an image of its own,
// and leave the tag as the user had it.

/** The name of our copy of an image's variant, such as `mesos-matrix/amd64/zookeeper:3.8`. */
export function copyName(reference: string, platform: string): string {
  const repository = repositoryOf(reference);
  const tag = reference.slice(repository.length + 1).replaceAll(/[:@]/g, "-") || "latest";
  return `${buildPrefix}${architectureOf(platform)}/${repository.toLowerCase().replace(":", "-")}:${tag}`;
}

/**
 * Finds an image on the engine, under its own name or that of our copy.
 * @param platform undefined accepts any platform, but no copy
 */
export async function findFor(
  reference: string,
  platform: string | undefined,
): Promise<BuiltImage | undefined> {
  const names = platform === undefined ? [reference] : [reference, copyName(reference, platform)];
  // A pull for another platform updates only our copy, so that is the newer one.
  if (platform !== undefined && !samePlatform(platform, await enginePlatform())) names.reverse();
  for (const name of names) {
    const image = await findImage(name);
    if (image !== undefined && samePlatform(image.platform, platform ?? image.platform))
      return { ...image, reference: name };
  }
  return undefined;
}

/**
 * Pulls an image's variant for a platform, so that `findFor` finds it.
 * @param download pulls the image under its own name; for the engine's platform if it is given none
 * @returns the failure, or undefined on success
 */
export function pullFor(
  reference: string,
  platform: string,
  download: (platform: string | undefined) => Promise<PullFailure | undefined>,
  options: WorkOptions & { readonly refresh?: boolean },
): Promise<PullFailure | undefined> {
  return withBuildLock(reference, options, async () => {
    if (options.refresh !== true && (await findFor(reference, platform)) !== undefined) return undefined;
    const before = await findImage(reference);
    const other = before !== undefined && !samePlatform(before.platform, platform) ? before : undefined;
    const inPlace = other === undefined && samePlatform(platform, await enginePlatform());
    let failure: PullFailure | undefined;
    try {
      failure = await download(inPlace ? undefined : platform);
      if (failure === undefined && !inPlace) await copy(reference, platform);
    } finally {
      if (!inPlace) await restoreTag(reference, before?.id);
    }
    if (failure === undefined && (await findFor(reference, platform)) !== undefined) return undefined;
    // An image that was built on this engine is in no registry, so its platform is the more useful reason.
    if (
      failure !== undefined &&
      (other === undefined || other.digests.some((one) => !one.endsWith(other.id)))
    )
      return failure;
    const has = (other ?? (await findImage(reference)))?.platform ?? "another platform";
    return { reference, why: "platform", engineMessage: `it is for ${has}` };
  });
}

/** Copies an image's variant without running it. Does nothing if the image has no such variant. */
async function copy(reference: string, platform: string): Promise<void> {
  const name = `mesos-matrix-copy-${randomUUID()}`;
  const create = (...command: string[]): Promise<string> =>
    withoutClientProxies((config) =>
      docker(["create", "--name", name, "--pull", "never", "--platform", platform, reference, ...command], {
        config,
        timeout: 300,
      }),
    );
  try {
    await create().catch((error: unknown) => {
      if (!(error instanceof DockerError) || !/no command specified/i.test(error.message)) throw error;
      return create("sh");
    });
    await commit(name, copyName(reference, platform));
  } catch (error) {
    // With containerd's store, Docker 26 reports a missing variant as a missing image.
    if (!(error instanceof DockerError) || !/specified platform|no such image/i.test(error.message))
      throw error;
  } finally {
    await docker(["rm", "--force", "--volumes", name]).catch(() => undefined);
  }
}

/** Points a tag at the image that it had before, or removes it if it is new. */
export async function restoreTag(reference: string, before: string | undefined): Promise<void> {
  const now = (await findImage(reference))?.id;
  if (now === undefined || now === before || reference.includes("@")) return;
  await docker(before === undefined ? ["image", "rm", reference] : ["image", "tag", before, reference]);
}
