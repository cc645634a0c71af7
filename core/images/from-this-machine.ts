import { docker, DockerTimeoutError, NoEngineError, type WorkOptions } from "../engine/docker";
import {
  type ConnectedMachine,
  forwardedAddress,
  onThisMachine,
  perEngine,
  selectedMachine,
} from "../system/machine-selection";
import { type EngineImage, findImage } from "./engine-images";
import { enginePlatform, samePlatform } from "./platform";
import type { Registry } from "./registry/login";

type Options = WorkOptions & { readonly registry: Registry | undefined };

const state = perEngine(() => ({ shared: new Map<string, Promise<void>>(), hasLocalEngine: true }));

/**
 * Makes some names mean on the selected machine what they mean on this one, so that a cell there gets the user's latest
 * build, and not an earlier one with the same tag. The machine pulls an image if it can, and is sent it otherwise. This
 * does nothing for a name that this machine lacks, or if it has no engine.
 */
export async function shareLocalImages(references: readonly string[], options: Options): Promise<void> {
  const machine = selectedMachine();
  if (machine === undefined) return;
  const { shared } = state();
  for (const reference of references) {
    const sharing = shared.get(reference) ?? share(reference, machine, options);
    shared.set(reference, sharing);
    await sharing;
  }
}

async function share(reference: string, machine: ConnectedMachine, options: Options): Promise<void> {
  const own = await findLocally(reference);
  if (own === undefined || !samePlatform(own.platform, await enginePlatform())) return;
  const { deliver } = await import("./deliver.js");
  const host = { key: machine.name, engine: forwardedAddress(machine), machine: machine.login.address };
  const { id } = await onThisMachine(() => deliver({ id: own.id, reference }, host, options));
  if (!reference.includes("@") && (await findImage(reference))?.id !== id)
    await docker(["tag", id, reference]);
}

async function findLocally(reference: string): Promise<EngineImage | undefined> {
  const known = state();
  try {
    return known.hasLocalEngine ? await onThisMachine(() => findImage(reference)) : undefined;
  } catch (error) {
    if (!(error instanceof NoEngineError || error instanceof DockerTimeoutError)) throw error;
    known.hasLocalEngine = false;
    return undefined;
  }
}
