// Reads a cluster's resources from a stack that another process changes. A program reads its own with `readSnapshot`.
import { isMapping } from "../base/json";
import { backendOf, nameInPulumi } from "../pulumi/backend-choice";
import { requireKnown } from "../pulumi/failure";
import { exportWithSecrets, readStack } from "../pulumi/stack-state";
import type { StackState } from "../pulumi/state";
import { snapshotIn } from "./remains";
import type { Snapshot } from "../model/cluster-change";

/** The key with which Pulumi marks a secret, among other special values. */
const signature = "4dabf18193072939515e22adb298388d";

/**
 * Reads the stack that the CLI manages for a cluster.
 * @param needsSecrets decides whether the secrets are worth another call of Pulumi
 * @throws PreconditionError if the stack cannot be read
 */
export async function snapshotOfCli(
  name: string,
  needsSecrets: (without: Snapshot) => boolean,
): Promise<Snapshot | undefined> {
  const answer = requireKnown(await readStack(nameInPulumi(name), backendOf(name), { mayBeNew: true }));
  if (answer.kind === "absent") return undefined;
  const snapshot = snapshotInState(answer.state, name);
  const isEncrypted = JSON.stringify(answer.state.resources ?? []).includes('"ciphertext"');
  // Pulumi cannot export a damaged state.
  if (snapshot === undefined || !isEncrypted || answer.copy !== undefined || !needsSecrets(snapshot))
    return snapshot;
  return snapshotInState(await exportWithSecrets({ name, state: answer.state }), name);
}

/** Reads an exported state. The values that are still encrypted are left out. */
export function snapshotInState({ resources = [] }: StackState, cluster: string): Snapshot | undefined {
  const opened = resources.map((one) => ({
    ...one,
    outputs: unwrapped(one.outputs ?? {}) as Record<string, unknown>,
  }));
  return snapshotIn(opened, cluster);
}

function unwrapped(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(unwrapped).filter((one) => one !== undefined);
  if (!isMapping(value)) return value;
  if (signature in value)
    return typeof value.plaintext === "string" ? unwrapped(JSON.parse(value.plaintext)) : undefined;
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, unwrapped(one)]));
}
