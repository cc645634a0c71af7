import assert from "node:assert/strict";
import { findStackOf } from "../../core/inventory/find-stack";
import { forgetCluster } from "../../automation/clusters/removal/remove-cluster";

/** Deletes a stack that a test has opened itself, whatever resources it has. */
export async function forgetStack(name: string): Promise<void> {
  const found = await findStackOf(name, { toCreate: true });
  assert.ok(found.kind === "read", JSON.stringify(found));
  await forgetCluster(name, found);
}
