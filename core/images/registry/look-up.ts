import type { RegistrySpec } from "../../model/spec/spec";
import type { ResolvedImage } from "../../model/inputs";
import { plainValue } from "../../system/secrets";
import type { EngineImage } from "../engine-images";
import { enginePlatform, x86 } from "../platform";
import { findFor, pullFor } from "./for-platform";
import { engineInfo } from "../../engine/docker-queries";
import type { Registry } from "../../model/spec/image-references";
import { isFailedDownload, pull, type PullFailure, type PullOptions } from "./pull";
import { convert } from "./schema-1/convert";
import { isConverted, originalDigest } from "./schema-1/converted-name";
import { splitRepository, repositoryOf } from "./tags";
import { sharedImage } from "../from-this-machine";

/** Options for finding an image that may come from a registry. */
export interface ImageOptions extends PullOptions {
  /** Whether to pull an image even if the engine already has it. */
  readonly refresh: boolean;
}

/** Reads the password of a spec's registry. @throws PreconditionError if the secret is missing */
export function registryOf(spec: RegistrySpec | undefined): Registry | undefined {
  if (spec === undefined) return undefined;
  const { address, login } = spec;
  if (login === undefined) return { address, login: undefined };
  return {
    address,
    login: { username: login.username, password: plainValue(login.password, "registry.password") },
  };
}

/** A resolved image, without the `asked` field that records the original request. */
export type ImageAnswer = Omit<ResolvedImage, "asked">;

/** A resolved image without the environment variables that its containers need. */
export type FoundImage = Omit<ImageAnswer, "env">;

/**
 * Finds the first available image among several references, checking the engine first and then the registry. Returns
 * the list of failures if none is available.
 */
export async function lookUp(
  references: readonly string[],
  options: ImageOptions,
): Promise<FoundImage | readonly PullFailure[]> {
  const shared = await sharedImage(references, options);
  if (shared !== undefined) return found(shared.reference, shared, "engine");
  const local = options.refresh ? undefined : await onEngine(references, options);
  if (local !== undefined) return local;
  const failures: PullFailure[] = [];
  for (const reference of references) {
    const failure = await pullOrConvert(reference, options);
    const present = await findFor(reference, options.platform);
    if (failure === undefined && present !== undefined) return found(present.reference, present, "registry");
    // If the pull failed but the engine has what may be a local build of the image, keep using that build.
    if (
      failure !== undefined &&
      failure.why !== "unreachable" &&
      present?.reference === reference &&
      mayBeLocalBuild(present)
    )
      return found(reference, present, "engine");
    if (failure === undefined) continue;
    failures.push(failure);
    if (isFailedDownload(failure)) break;
  }
  return failures;
}

/** Pulls an image, converting it from schema 1 if necessary. @returns the failure, or undefined on success */
export async function pullOrConvert(
  reference: string,
  options: ImageOptions,
): Promise<PullFailure | undefined> {
  const download = async (platform: string | undefined): Promise<PullFailure | undefined> => {
    const failure = await pull(reference, options.registry, { ...options, platform });
    return failure?.why === "schema-1" ? convert(reference, await engineInfo(), options) : failure;
  };
  if (options.platform !== undefined) return pullFor(reference, options.platform, download, options);
  const failure = await download(undefined);
  // Most images from the years of Mesos exist only for x86-64, which the engine may be able to emulate.
  return failure?.why === "platform" && (await enginePlatform()) !== x86 ? download(x86) : failure;
}

async function onEngine(
  references: readonly string[],
  { platform }: ImageOptions,
): Promise<FoundImage | undefined> {
  for (const reference of references) {
    const image = await findFor(reference, platform);
    if (image !== undefined) return found(image.reference, image, "engine");
  }
  return undefined;
}

/** Whether `lookUp` found nothing. */
export function isFailed(answer: FoundImage | readonly PullFailure[]): answer is readonly PullFailure[] {
  return Array.isArray(answer);
}

/**
 * Whether the image may have been built locally. Having a digest does not rule that out: in containerd's image
 * store, a local build has a digest that equals its id. Source: moby/moby daemon/containerd/image_inspect.go.
 */
function mayBeLocalBuild(image: EngineImage): boolean {
  return !isConverted(image) && image.digests.every((digest) => digest.endsWith(`@${image.id}`));
}

/**
 * Describes a local image, using the reference by which it was found. The digest is included only if the image may have
 * come from a registry.
 */
export function found(reference: string, image: EngineImage, source: FoundImage["source"]): FoundImage {
  const place = (name: string): string => Object.values(splitRepository(name)).join("/");
  const repository = repositoryOf(reference);
  const published = source === "registry" || source === "engine";
  const digest = published
    ? (originalDigest(repository, image) ??
      image.digests.find((one) => place(repositoryOf(one)) === place(repository)))
    : undefined;
  return { reference, id: image.id, digest, platform: image.platform, source };
}

/** A fallback that builds an image locally if no registry has the published image. */
export interface Fallback {
  /** Finds the result of an earlier local build. */
  readonly before: () => Promise<FoundImage | undefined>;
  readonly make: () => Promise<FoundImage>;
}

/**
 * Uses the published image if the engine or a registry has it, and otherwise builds one. An existing image is reused,
 * so that containers are not replaced whenever a registry goes down or comes back.
 */
export async function publishedOrBuilt(
  references: readonly string[],
  fallback: Fallback | undefined,
  options: ImageOptions,
): Promise<FoundImage | readonly PullFailure[]> {
  const shared = await sharedImage(references, options);
  if (shared !== undefined) return found(shared.reference, shared, "engine");
  const present = (await onEngine(references, options)) ?? (await fallback?.before());
  if (present !== undefined && !options.refresh) return present;
  const answer = await lookUp(references, options);
  if (!isFailed(answer)) return answer;
  if (present !== undefined) return present;
  if (fallback === undefined) return answer;
  options.onProgress(`no registry serves ${references.join(" or ")}, so it is built here`);
  return fallback.make();
}
