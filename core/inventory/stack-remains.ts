// Reads a cluster's resources from a stack that another process changes. A program reads its own with `readRemains`.
import { isMapping } from "../base/json";
import type { Remains } from "../plan/recovered-plan";
import { backendOf, nameInPulumi } from "../pulumi/backend-choice";
import { exportWithSecrets, readStack, requireKnown } from "../pulumi/stack-state";
import type { StackState } from "../pulumi/state";
import { remainsIn } from "./remains";

/** The key with which Pulumi marks a secret, among other special values. */
const signature = "4dabf18193072939515e22adb298388d";

/**
 * Reads the stack that the CLI manages for a cluster.
 * @param needsSecrets decides whether the secrets are worth another call of Pulumi
 * @throws PreconditionError if the stack cannot be read
 */
export async function remainsOfCli(
  name: string,
  needsSecrets: (without: Remains) => boolean,
): Promise<Remains | undefined> {
  const answer = requireKnown(await readStack(nameInPulumi(name), backendOf(name), { mayBeNew: true }));
  if (answer.kind === "absent") return undefined;
  const remains = remainsInState(answer.state, name);
  const isEncrypted = JSON.stringify(answer.state.resources ?? []).includes('"ciphertext"');
  // Pulumi cannot export a damaged state.
  if (remains === undefined || !isEncrypted || answer.copy !== undefined || !needsSecrets(remains))
    return remains;
  return remainsInState(await exportWithSecrets({ name, state: answer.state }), name);
}

/** Reads an exported state. The values that are still encrypted are left out. */
export function remainsInState({ resources = [] }: StackState, cluster: string): Remains | undefined {
  const opened = resources.map((one) => ({
    ...one,
    outputs: unwrapped(one.outputs ?? {}) as Record<string, unknown>,
  }));
  return remainsIn(opened, cluster);
}

function unwrapped(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(unwrapped).filter((one) => one !== undefined);
  if (!isMapping(value)) return value;
  if (signature in value)
    return typeof value.plaintext === "string" ? unwrapped(JSON.parse(value.plaintext)) : undefined;
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, unwrapped(one)]));
}
