// On another machine, a name means the image that it names on this one. That machine may be shared, so its tags are left
// alone, and its containers get the image's id.
import { PreconditionError } from "../base/errors";
import { docker, NoEngineError, type WorkOptions } from "../engine/docker";
import { listedName } from "../model/spec/image-references";
import { forwardedAddress, onThisMachine, perEngine, selectedMachine } from "../system/machine-selection";
import { type BuiltImage, type EngineImage, findImage } from "./engine-images";
import { enginePlatform, processorOf, samePlatform } from "./platform";
import { copyName, findFor } from "./registry/for-platform";
import { pull, type PullOptions } from "./registry/pull";

type Options = PullOptions & { readonly refresh?: boolean | undefined };

/** This machine's images as a run first saw them, by their names or sources. All of its machines get these. */
export type FirstSeen = Map<string, BuiltImage | undefined>;

const state = perEngine(() => ({
  shared: new Map<string, Promise<EngineImage | undefined>>(),
  firstSeen: new Map() as FirstSeen,
  hasLocalEngine: true,
}));

/** Adds the selected machine to those of a run. */
export function startSharing(firstSeen: FirstSeen): void {
  Object.assign(state(), { firstSeen, shared: new Map() });
}

/** Gets an image from this machine's engine, unless the run has done that for another machine. */
export async function asFirstSeen(
  key: string,
  find: () => Promise<BuiltImage | undefined>,
): Promise<BuiltImage | undefined> {
  const { firstSeen } = state();
  if (selectedMachine() === undefined) return onLocalEngine(find);
  return firstSeen.has(key) ? firstSeen.get(key) : firstSeen.getOrInsert(key, await onLocalEngine(find));
}

/** Returns the image that a name means in this run. */
export function localImage(reference: string, refreshing?: PullOptions): Promise<BuiltImage | undefined> {
  return asFirstSeen(`${listedName(reference)}${refreshing ? " refreshed" : ""}`, async () => {
    if (refreshing && ((await findImage(reference))?.digests.length ?? 0) > 0)
      await pull(reference, refreshing.registry, { ...refreshing, platform: undefined });
    return findFor(reference, undefined);
  });
}

/**
 * Delivers the first of these images that this machine has to the selected machine, and returns its copy there. Returns
 * undefined if no machine is selected, or if this one has none of the names.
 * @throws PreconditionError if the image is for another processor, and no registry has a variant for that machine
 */
export async function sharedImage(
  references: readonly string[],
  options: Options,
): Promise<BuiltImage | undefined> {
  if (selectedMachine() === undefined) return undefined;
  const { shared } = state();
  for (const reference of references) {
    const key = `${reference} ${options.platform ?? ""}`;
    const sharing = shared.get(key) ?? share(reference, options);
    shared.set(key, sharing);
    const image = await sharing;
    if (image !== undefined) return { ...image, reference };
  }
  return undefined;
}

/** Sends the selected machine one of our own images that it can neither build nor pull, if this machine has it. */
export async function sendOwnImage(
  references: readonly [name: string, ...alternatives: string[]],
  options: WorkOptions,
): Promise<void> {
  if (selectedMachine() === undefined) return;
  const platform = await enginePlatform();
  for (const reference of references) {
    const own = await onLocalEngine(() => findFor(reference, platform));
    if (own === undefined) continue;
    const { id } = await sendImage(own, { ...options, registry: undefined });
    if ((await findImage(references[0])) === undefined) await docker(["tag", id, references[0]]);
    return;
  }
}

/** Has the selected machine pull an image of this one, or sends it the layers that it lacks. */
export async function sendImage(
  image: Pick<BuiltImage, "id" | "reference">,
  options: PullOptions,
): Promise<EngineImage> {
  const machine = selectedMachine();
  if (machine === undefined) throw new Error("no machine is selected");
  const { deliver } = await import("./deliver.js");
  const host = { key: machine.name, engine: forwardedAddress(machine), machine: machine.login.address };
  const { id } = await onThisMachine(() => deliver(image, host, { ...options, withoutName: true }));
  const sent = await findImage(id);
  if (sent !== undefined) return sent;
  throw new PreconditionError(
    `${machine.name} has lost ${image.reference}\ncheck that no other program removes its images`,
  );
}

/** Runs `work` on this machine's own engine. Returns undefined if it has none, or if this process cannot select it. */
export async function onLocalEngine<T>(work: () => Promise<T>): Promise<T | undefined> {
  const known = state();
  if (!known.hasLocalEngine || onThisMachine(selectedMachine) !== undefined) return undefined;
  try {
    return await onThisMachine(work);
  } catch (error) {
    // An engine that is merely slow may have the image, so a timeout is an error.
    if (!(error instanceof NoEngineError)) throw error;
    known.hasLocalEngine = false;
    return undefined;
  }
}

async function share(reference: string, options: Options): Promise<EngineImage | undefined> {
  const native = await enginePlatform();
  const { platform = native } = options;
  const named = await localImage(reference, options.refresh === true ? options : undefined);
  const own =
    named !== undefined && samePlatform(named.platform, platform)
      ? named
      : ((await onLocalEngine(() => findImage(copyName(reference, platform)))) ?? named);
  if (own === undefined) return undefined;
  if (samePlatform(own.platform, platform) && samePlatform(platform, native))
    return sendImage({ id: own.id, reference }, options);
  // The digest of an image with variants for several processors names them all.
  for (const digest of own.digests) {
    if ((await findFor(digest, platform)) === undefined)
      await pull(digest, options.registry, { ...options, platform });
    const variant = await findFor(digest, platform);
    if (variant !== undefined) return variant;
  }
  const wanted = samePlatform(own.platform, platform) ? native : platform;
  throw new PreconditionError(
    `this machine's ${reference} is for ${processorOf(own.platform)}, but ${selectedMachine()?.name ?? ""} needs an image for ${processorOf(wanted)}\nbuild it with --platform ${wanted}`,
  );
}
