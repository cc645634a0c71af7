import assert from "node:assert/strict";
import type { Stack } from "@pulumi/pulumi/automation";
import { removeCluster } from "../../automation/clusters/removal/remove-cluster";

export const settings = { mesos: { version: "1.11.0", image: "apache" }, timings: "fast" } as const;

interface Resource {
  readonly urn: string;
  readonly type: string;
  readonly provider?: string;
  readonly outputs?: Readonly<Record<string, unknown>>;
}

export async function resourcesOf(stack: Stack): Promise<Resource[]> {
  return ((await stack.exportStack()).deployment as { resources: Resource[] }).resources;
}

export async function remove(stack: Stack | undefined, ...clusters: string[]): Promise<void> {
  await stack?.destroy();
  for (const name of clusters) assert.deepEqual(await removeCluster(name), []);
}
