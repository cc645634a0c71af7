import { hasLeaderProxy } from "../model/spec/leader-address";
import type { ClusterSpec, MountSpec } from "../model/spec/spec";
import { type AnyImageSource, hasFiles, isPortable, pathOf } from "../config/images/image-source";
import { clusterdVersions } from "../mesos/images/clusterd";
import { isPatchedMesosDns } from "../mesos/services/mesos-dns";
import type { PlanInputs, ResolvedImage } from "../model/inputs";
import type { SshHostPlan } from "../model/plan";
import { DockerError, NoEngineError, type WorkOptions } from "../engine/docker";
import { isError, PreconditionError } from "../base/errors";
import { withBuildFlags } from "./build-flags";
import { contentHash } from "./content-hash";
import { findImage } from "./engine-images";
import { isOnHosts } from "./on-hosts";
import { architectureOf, processorOf, requireRunnable, samePlatform, x86 } from "./platform";
import { jsonIn } from "../redaction/values";
import { requireEmulation } from "./sources/apache/apache";
import { withSoftware } from "./sources/agent-software";
import { carrierImage } from "./sources/carrier";
import { dockerProxyImage, leaderProxyImage, resolverImage, taskImage } from "./sources/helper-images";
import { withJava } from "./sources/java";
import { loadBalancerImage } from "./sources/load-balancer";
import {
  pullOrConvert,
  registryOf,
  type ImageAnswer,
  type FoundImage,
  type ImageOptions,
} from "./registry/look-up";
import { mesosDnsImage } from "./sources/mesos-dns";
import { marathonImage } from "./sources/marathon";
import { mesosImage } from "./sources/mesos";
import { copiesHash, sourceHash, withoutMachinePaths } from "./sources/source-files";
import { prefersTwin } from "./sources/user-image";
import { zookeeperImage } from "./sources/zookeeper";
import { isMapping, nonEmpty } from "../base/json";
import { imageFor, withDeclaredVolumes } from "./sources/container-image";
import { usesTaskImage } from "../model/spec/app-definition";
import { wantsDockerProxy } from "../model/spec/nodes";
import { sectionOf } from "../model/logical-names";

export interface ResolveOptions extends WorkOptions {
  /** The platform of the cluster's hosts (`targetPlatform`). Undefined for a cluster on the local engine. */
  readonly platform?: string | undefined;
  /** Previously resolved images. Each image is reused as long as its settings are unchanged. */
  readonly kept?: PlanInputs["images"] | undefined;
  /** The hosts that may have the `kept` images, if this engine does not. */
  readonly hosts?: readonly SshHostPlan[];
  /** Whether to resolve every image again, even if it is pinned or the engine already has it. Default: false. */
  readonly refresh?: boolean;
  /** Whether agents may use Docker proxies. Default: true. */
  readonly dockerProxy?: boolean;
  /** Whether a cluster with Mesos-DNS gets resolvers for its tasks. Default: true. */
  readonly resolver?: boolean;
  /** Caches this run's resolved images by request, because many cells request the same images. */
  readonly known?: Map<string, Promise<ImageAnswer>>;
}

/** A request for one of a cluster's images. */
interface ImageRequest {
  /** The cluster component that runs the image, such as `masters` or `agents[0]`. */
  readonly owner: string;
  /** The request as JSON, which may name files of this machine. Stacks store its `storedKey`. */
  readonly asked: string;
  /** Where the image comes from. Undefined means any available source. */
  readonly source: AnyImageSource | undefined;
  /** The source to use if `source` has no image. It refers to another tag of the same Mesos commit. */
  readonly twinSource?: AnyImageSource | undefined;
  /**
   * The key that older mesos-matrix releases stored for this image request. Set only if it differs from the
   * current key.
   */
  readonly legacyKey?: string | undefined;
  /** The user's files that are added to the image. */
  readonly copies?: readonly MountSpec[] | undefined;
  /** Whether its Mesos can be copied into running containers of `image: apache`. */
  readonly portable?: boolean;
  readonly find: (options: ImageOptions) => Promise<ImageAnswer>;
}

/**
 * Finds, loads or builds every image that a cluster needs. A pinned image is reused without contacting a
 * registry, unless `refresh` is set, or it is built from files of the user's that may have changed.
 * @throws PreconditionError if an image is unavailable, or lacks a flag
 */
export async function resolveImages(
  spec: ClusterSpec,
  resolving: ResolveOptions,
): Promise<PlanInputs["images"]> {
  const { onProgress, signal, platform, refresh = false } = resolving;
  const options = { onProgress, signal, refresh, platform, registry: registryOf(spec.registry) };
  const inTurn = async (some: readonly ImageRequest[]): Promise<PlanInputs["images"]> => {
    const images: Record<string, ResolvedImage> = {};
    for (const request of some) {
      const image = await resolve(request, options, resolving)
        .then((found) => usable(found, request, options))
        .catch((error: unknown) => {
          throw explained(error, request);
        });
      const before = resolving.kept?.[request.owner];
      if (before?.asked === image.asked && before.id !== image.id)
        onProgress(`${request.owner}: ${image.reference} is now ${image.id} (it was ${before.id})`);
      images[request.owner] = request.owner.startsWith(sectionOf(""))
        ? await withDeclaredVolumes(image)
        : image;
    }
    return images;
  };
  const all = requests(spec).filter(
    ({ owner }) => (owner !== "dockerProxy" && owner !== "resolver") || resolving[owner] !== false,
  );
  await checkPlatform(spec, options);
  // Resolve ZooKeeper's image in parallel with the other images. This saves time, because it shares no layers with
  // them and each build uses only one CPU.
  const zookeeper = inTurn(all.filter(({ owner }) => owner === "zookeeper"));
  const others = inTurn(all.filter(({ owner }) => owner !== "zookeeper"));
  await Promise.allSettled([zookeeper, others]);
  return withBuildFlags(spec, { ...(await zookeeper), ...(await others) }, resolving);
}

/**
 * Returns the key that a stack stores with an image. Changing its format would make every running cluster resolve its
 * images again. A program that makes its own plan may store any text as the request.
 */
function storedKey(asked: string): string {
  const request = jsonIn(asked);
  if (request === undefined) return asked;
  return JSON.stringify(request, (key, value: unknown) =>
    // A build argument may be a token from the shell. `madeFrom` or a new build shows whether it has changed.
    key === "args" && isMapping(value)
      ? Object.fromEntries(Object.keys(value).map((name) => [name, ""]))
      : withoutMachinePaths(key, value),
  );
}

/** Lists where a cluster's images would come from. */
export function imageSources(spec: ClusterSpec): (AnyImageSource | undefined)[] {
  return requests(spec).map(({ source, twinSource }) =>
    prefersTwin(source, twinSource) ? twinSource : source,
  );
}

function requests(spec: ClusterSpec): ImageRequest[] {
  const registry = spec.registry?.address ?? "";
  const text = (question: readonly unknown[]): string => JSON.stringify([...question, registry]);
  const request = (
    owner: string,
    question: readonly unknown[],
    source: ImageRequest["source"],
    find: ImageRequest["find"],
  ): ImageRequest => ({ owner, asked: text(question), source, find });
  const node = (
    owner: string,
    role: "master" | "agent",
    wanted: ClusterSpec["masters"] & Pick<ClusterSpec["agents"][number], "java" | "install">,
  ): ImageRequest => {
    const { image, version, java, install, twin } = wanted;
    const question = (source: object): unknown[] => [
      role,
      version,
      source,
      ...(install === undefined ? [] : [install]),
      ...(java === undefined ? [] : [{ java }]),
    ];
    return {
      owner,
      // Leave the `usual` flag (which marks the default image source) out of the key, so that an existing
      // cluster keeps the image it was created with.
      asked: text(question({ ...image, usual: undefined })),
      legacyKey: image.kind === "apache" && image.usual ? text(question({ kind: "mesosphere" })) : undefined,
      source: image,
      twinSource: twin?.image,
      portable: isPortable(wanted),
      find: async (options) => {
        const mesos = await mesosImage(wanted, role, options);
        if (mesos.sameCommitAs !== undefined)
          options.onProgress(`${owner}: Mesos ${version}, the same commit as ${mesos.sameCommitAs}`);
        return withSoftware(
          java === undefined ? mesos : await withJava(mesos, options, java),
          install,
          options,
        );
      },
    };
  };
  const beside = (
    owner: string,
    { version, image }: { readonly version: string | undefined; readonly image?: ImageRequest["source"] },
    find: (options: ImageOptions) => Promise<FoundImage>,
  ): ImageRequest =>
    request(owner, [owner, version ?? "", image ?? ""], image, async (options) => ({
      ...(await find(options)),
      env: {},
    }));
  const { zookeeper, marathon, mesosDns, loadBalancer } = spec;
  return [
    beside("zookeeper", zookeeper, (options) => zookeeperImage(zookeeper, options)),
    node("masters", "master", spec.masters),
    ...spec.agents.map((group, g) => node(`agents[${g}]`, "agent", group)),
    ...(spec.agents.some((group) => wantsDockerProxy(spec, group))
      ? [beside("dockerProxy", { version: undefined }, dockerProxyImage)]
      : []),
    ...(hasLeaderProxy(spec) ? [beside("leaderAddress", { version: undefined }, leaderProxyImage)] : []),
    ...(marathon === undefined
      ? []
      : [
          request("marathon", ["marathon", marathon.version, marathon.image], marathon.image, (options) =>
            marathonImage(marathon, options),
          ),
        ]),
    ...(mesosDns === undefined
      ? []
      : [
          beside(
            "mesosDns",
            // An image that was pinned for an older Mesos may lack the patched binary.
            isPatchedMesosDns(mesosDns, spec.masters.version)
              ? { ...mesosDns, version: `${mesosDns.version} patched` }
              : mesosDns,
            (options) => mesosDnsImage(mesosDns, spec.masters.version, options),
          ),
          beside("resolver", { version: undefined }, resolverImage),
        ]),
    ...(loadBalancer === undefined
      ? []
      : [beside("loadBalancer", loadBalancer, (options) => loadBalancerImage(loadBalancer, options))]),
    ...(usesTaskImage(spec) ? [beside("apps", { version: undefined }, taskImage)] : []),
    ...(spec.containers ?? []).map((container) => {
      const { name, image, platform, extendsEntrypoint, copies } = container;
      const more = nonEmpty({
        platform,
        extendsEntrypoint,
        copies: copies?.map(({ target }) => target),
      });
      const question = ["container", image, ...Object.entries(more)];
      const find: ImageRequest["find"] = async (options) => ({
        ...(await imageFor(container, options)),
        env: {},
      });
      return { ...request(sectionOf(name), question, image, find), copies };
    }),
  ];
}

/**
 * Refuses Apache's Mesos, before any image is built, if the hosts or the engine cannot run it.
 * @throws PreconditionError
 */
export async function checkPlatform(
  spec: ClusterSpec,
  { onProgress, signal, platform = x86 }: ResolveOptions,
): Promise<void> {
  const request = requests(spec).find(
    ({ owner, source }) => owner !== "zookeeper" && source?.kind === "apache",
  );
  if (request === undefined) return;
  if (!samePlatform(platform, x86)) {
    throw new PreconditionError(
      `image: apache is for x86-64, but the hosts are ${processorOf(platform)}\nuse x86-64 hosts, or Clusterd (mesos: "${clusterdVersions().at(-1) ?? ""}")`,
    );
  }
  await requireEmulation({ onProgress, signal, refresh: false, registry: registryOf(spec.registry) }).catch(
    (error: unknown) => {
      throw explained(error, request);
    },
  );
}

/** Returns the image if the hosts or the local engine can run it. @throws PreconditionError */
async function usable(
  image: ResolvedImage,
  { owner }: ImageRequest,
  { platform, signal }: ImageOptions,
): Promise<ResolvedImage> {
  // An earlier release may have pinned an image for which containerd's store reported no platform.
  if (architectureOf(image.platform) === "") return image;
  if (platform === undefined) await requireRunnable(image, `${owner}: ${image.reference}`, signal);
  else if (!samePlatform(image.platform, platform)) {
    throw new PreconditionError(
      `${owner}: ${image.reference} is for ${processorOf(image.platform)}, but the hosts are ${processorOf(platform)}\nuse an image for ${platform}`,
    );
  }
  return image;
}

/**
 * Converts a failed docker command or an unreadable file to a PreconditionError. Such errors are not bugs in
 * mesos-matrix, so only the cells that need this image should fail.
 */
function explained(error: unknown, { owner }: ImageRequest): unknown {
  if (!isError(error) || error instanceof NoEngineError) return error;
  if (!(error instanceof DockerError) && !("syscall" in error)) return error;
  return new PreconditionError(`${owner}: the image cannot be prepared: ${error.message}`, { cause: error });
}

async function resolve(
  request: ImageRequest,
  options: ImageOptions,
  resolving: ResolveOptions,
): Promise<ResolvedImage> {
  const asked = storedKey(request.asked);
  const kept = options.refresh ? undefined : resolving.kept?.[request.owner];
  const files = [request.source, request.twinSource]
    .filter((source) => source !== undefined)
    .filter(hasFiles);
  // A package's image is pinned on this engine too, because it has our scripts and apt's current packages in it.
  const mayPin = options.platform !== undefined || request.source?.kind === "deb";
  const madeFrom = mayPin ? await inputsHash(request, files) : undefined;
  // Only the engine that built an image can tell whether its base has changed.
  const isBuiltHere = async (id: string): Promise<boolean> =>
    request.source?.kind === "build" && (await findImage(id)) !== undefined;
  const isPinned =
    files.length > 0 || request.copies !== undefined
      ? madeFrom !== undefined && kept?.madeFrom === madeFrom && !(await isBuiltHere(kept.id))
      : kept !== undefined && [asked, request.legacyKey].includes(storedKey(kept.asked));
  if (kept !== undefined && isPinned && (await canReusePinned(kept, request, options, resolving.hosts ?? [])))
    return { ...kept, asked: kept.asked === request.legacyKey ? kept.asked : asked };
  const key = JSON.stringify([options.platform, request.asked, request.copies]);
  const found = resolving.known?.get(key) ?? request.find(options);
  resolving.known?.set(key, found);
  const image =
    request.portable === true && kept?.keeper === true
      ? await carrierImage(await found, kept, options)
      : await found;
  return { asked, ...image, ...(madeFrom === undefined ? {} : { madeFrom }) };
}

/** Hashes a request together with the user's files that it names, wherever they are. Undefined if it names none. */
async function inputsHash(
  { owner, asked, copies }: ImageRequest,
  [source]: readonly AnyImageSource[],
): Promise<string | undefined> {
  const added = copies === undefined ? [] : [await copiesHash(copies)];
  if (source === undefined) return copies && contentHash([], asked, ...added);
  const files = await sourceHash(source, owner.startsWith(sectionOf("")));
  if (files === undefined) return undefined;
  const settings = JSON.stringify(JSON.parse(asked), (_, value: unknown) =>
    value === pathOf(source) ? "" : value,
  );
  return contentHash([], settings, files, ...added);
}

/**
 * Whether a previously resolved image is still available. Images that contain our own programs are reused too, so that
 * updating mesos-matrix does not replace running containers. An image that neither the engine nor the cluster's hosts
 * have is pulled by digest.
 */
async function canReusePinned(
  kept: ResolvedImage,
  { owner }: ImageRequest,
  options: ImageOptions,
  hosts: readonly SshHostPlan[],
): Promise<boolean> {
  const present = (await findImage(kept.id)) ?? ((await isOnHosts(kept, hosts)) ? kept : undefined);
  // The cluster may have moved to hosts with another processor.
  if (present !== undefined) return samePlatform(present.platform, options.platform ?? present.platform);
  if (kept.digest === undefined || kept.madeFrom !== undefined) return false;
  const failure = await pullOrConvert(kept.digest, options);
  if (failure === undefined && (await findImage(kept.id)) !== undefined) return true;
  throw new PreconditionError(
    `${owner}: the engine has lost ${kept.reference} (${kept.digest}), and it could not be pulled again` +
      `${failure === undefined ? "" : ` (${failure.engineMessage})`}\npass --refresh-images to use the image that its tag points to now`,
  );
}
