import assert from "node:assert/strict";
import { useStackOf } from "../../core/inventory/find-stack";
import { deleteStackAndRecord } from "../../automation/clusters/removal/remove-cluster";

/** Deletes a stack that a test has opened itself, whatever resources it has. */
export async function forgetStack(name: string): Promise<void> {
  const found = await useStackOf(name, { toCreate: true });
  assert.ok(found.kind === "read", JSON.stringify(found));
  await deleteStackAndRecord(name, found);
}
