import type { Stack } from "@pulumi/pulumi/automation";
import { docker } from "../../../engine/docker";
import { removeNodes } from "../../../engine/orphans";
import type { ClusterChange } from "../../../plan/cluster-change";
import { byOwner } from "../../../plan/identity";
import { LABEL } from "../../../plan/labels";
import { endLeftoverPlugins } from "../../system/leftover-processes";
import { onEngines } from "../inventory/all-engines";
import { listObjects } from "../inventory/engine-labels";
import type { StackOfCluster } from "../inventory/find-stack";
import { encryptedState } from "../pulumi/encrypted-state";
import { restoreState } from "../pulumi/restore-state";
import type { StackState } from "../pulumi/state";

/**
 * Lets an update continue where an interrupted one stopped. It restores a damaged state, and removes the containers and
 * networks that Pulumi created but did not record. Their volumes stay, so the update creates them again with their data.
 */
export async function recoverStack(
  stack: Stack,
  { state, isCopy }: StackOfCluster,
  { after: { spec, plan }, proof }: ClusterChange,
  say: (line: string) => void,
): Promise<void> {
  if (isCopy) {
    say(`the state of ${plan.cluster} is damaged; restoring its last intact copy`);
    await restoreState(stack, state ?? {});
  }
  // List the objects before taking the lock, so that those of an update that starts afterwards are not among them.
  const { found } = await onEngines(plan.cluster, ({ engine }) => listObjects(plan.cluster, engine));
  const candidates = new Set(found.flatMap((objects) => byOwner(objects, proof).own).map(({ id }) => id));
  // An update that still runs on another machine looks just the same. This fails on its lock, and refreshes nothing.
  await stack.refresh({
    target: ["**::no-such-resource"],
    // Pulumi's warning about a pending creation may be the only trace of a cloud machine.
    clearPendingCreates: spec.target.kind !== "gcp",
    suppressOutputs: true,
    showSecrets: false,
  });
  endLeftoverPlugins(plan.cluster);
  const { resources = [] } = ((await encryptedState(stack)).deployment ?? {}) as StackState;
  const recorded = new Set(resources.map(({ outputs }) => outputs?.id));
  await onEngines(plan.cluster, async ({ engine }) => {
    const orphans = (await listObjects(plan.cluster, engine)).filter(
      ({ id }) => candidates.has(id) && !recorded.has(id),
    );
    const networks = orphans.filter(({ kind }) => kind === "network");
    const nodes = orphans.filter(({ labels }) => LABEL.node in labels);
    await removeNodes(nodes, engine);
    for (const { id } of networks) await docker(["network", "rm", id], { engine });
    for (const { name } of [...nodes, ...networks])
      say(`removed ${name}, which an interrupted update had left`);
  });
}
