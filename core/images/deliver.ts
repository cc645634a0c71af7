import type { ResolvedImage } from "../model/inputs";
import { PreconditionError } from "../base/errors";
import { docker } from "../engine/docker";
import type { SshHostPlan } from "../model/plan";
import { type HostEngine, onHosts } from "../inventory/all-engines";
import type { Registry } from "../model/spec/image-references";
import { buildPrefix } from "./build/docker-build";
import { localBase } from "./debian-base";
import { findImage, sentName } from "./engine-images";
import { enginePlatform, samePlatform } from "./platform";
import { findPinned } from "./on-hosts";
import { isConverted } from "./registry/schema-1/converted-name";
import { pull } from "./registry/pull";
import { isOwnName } from "./tags";
import { type ImageHost, upload, type UploadOptions } from "./upload/upload";

/** The image fields that are needed to deliver an image to a host. */
type Deliverable = Pick<ResolvedImage, "id" | "reference">;

/** Options for delivering images to other hosts. */
export interface DeliveryOptions extends UploadOptions {
  /** The registry that the host tries to pull from before the image is uploaded. */
  readonly registry: Registry | undefined;
  /** The address of the engine that has the image. Default: this machine's. */
  readonly from?: string | undefined;
  /** The cluster's hosts, which supply the image if that engine lacks it. */
  readonly peers?: readonly SshHostPlan[];
  /** The id that an earlier delivery reported for this host. */
  readonly earlierId?: string | undefined;
  /** Keeps even a name of ours from the host. By default, only the user's names are kept from it. */
  readonly withoutName?: true;
}

/**
 * How an image was delivered to a host, and its id on that host. The id may differ from the local one if the
 * host uses another kind of image store.
 */
export interface Delivered {
  readonly how: "present" | "pulled" | "sent";
  readonly id: string;
}

/**
 * Delivers an image to a host's engine, unless the image is already there. The host pulls the image if it can reach the
 * registry; otherwise this machine uploads it.
 */
export async function deliver(
  image: Deliverable,
  host: ImageHost,
  delivery: DeliveryOptions,
): Promise<Delivered> {
  const { id, reference } = image;
  const own = await findImage(id, delivery.from);
  if (own === undefined) return deliverFromPeers(image, host, delivery);
  /** Returns the image's id on the host, if the host has this exact image under one of the given names. */
  const idOnHost = async (names: readonly string[]): Promise<string | undefined> => {
    for (const name of names) {
      const onHost = await findImage(name, host.engine);
      if (onHost !== undefined && (onHost.id === id || onHost.content === own.content)) return onHost.id;
    }
    return undefined;
  };
  // Ignore the digests of an image that was converted from schema 1, because no registry serves the converted
  // image.
  const digests = isConverted(own) ? [] : own.digests;
  const published = digests.filter((digest) => !digest.startsWith(buildPrefix)).slice(0, 1);
  const present = await idOnHost([id, reference, sentName(id), ...published]);
  if (present !== undefined) return { how: "present", id: present };
  await refuseOtherPlatform(reference, own.platform, host);
  const onProgress = (line: string): void => delivery.onProgress(`${host.key}: ${line}`);
  for (const digest of published) {
    const failure = await pull(
      digest,
      delivery.registry,
      { onProgress, signal: delivery.signal },
      host.engine,
    );
    const pulled = failure === undefined ? await idOnHost([digest]) : undefined;
    if (pulled !== undefined) return { how: "pulled", id: pulled };
    onProgress(
      `its engine cannot pull from the registry (${failure?.engineMessage ?? "it got a different image"})`,
    );
  }
  onProgress(`sending ${reference}`);
  // A name would move the host's tag, on which others may rely.
  const isNamed =
    delivery.withoutName !== true &&
    (isOwnName(reference) || reference === localBase) &&
    (await findImage(reference, delivery.from))?.id === id;
  const name = isNamed ? reference : id;
  const sent = await idOnHost(await upload({ id, name, engine: delivery.from }, host, delivery));
  if (sent !== undefined && !isNamed) await docker(["tag", sent, sentName(id)], { engine: host.engine });
  if (sent !== undefined) return { how: "sent", id: sent };
  throw new PreconditionError(`host ${host.key} received ${reference}, but its engine does not have it`);
}

/**
 * Delivers an image that this machine's engine lacks, because another machine created the cluster. The host keeps the
 * copy that it has, or gets that of another host.
 */
async function deliverFromPeers(
  image: Deliverable,
  host: ImageHost,
  delivery: DeliveryOptions,
): Promise<Delivered> {
  const { peers = [], earlierId } = delivery;
  const present = await findPinned({ ...image, id: earlierId ?? image.id }, host.engine);
  if (present !== undefined) return { how: "present", id: present.id };
  for (const peer of peers) {
    const copy = async ({ engine }: HostEngine): Promise<Delivered | undefined> => {
      const found = await findPinned(image, engine);
      return found && deliver({ ...image, id: found.id }, host, { ...delivery, from: engine, peers: [] });
    };
    const { found, unreachable } = await onHosts([peer], copy, false);
    if (found[0] !== undefined) return found[0];
    for (const { why } of unreachable) delivery.onProgress(why);
  }
  throw new PreconditionError(
    `this machine's engine has lost ${image.reference} (${image.id})\npass --refresh-images to get it again`,
  );
}

async function refuseOtherPlatform(
  reference: string,
  own: string,
  { key, engine }: ImageHost,
): Promise<void> {
  const platform = await enginePlatform(engine);
  if (samePlatform(own, platform)) return;
  throw new PreconditionError(
    `host ${key} runs ${platform} containers, but ${reference} is for ${own}\nuse hosts of one architecture`,
  );
}
