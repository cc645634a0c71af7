import { docker } from "../../../core/engine/docker";
import { removeNodes } from "../../../core/engine/orphans";
import type { ClusterChange } from "../../../core/plan/cluster-change";
import { orphansAmong } from "../../../core/plan/guards/recovery";
import { endLeftoverPlugins } from "../../../core/system/leftover-processes";
import { onEngines } from "../../../core/inventory/all-engines";
import { requireRestorable } from "../../../core/inventory/damaged-state";
import { listObjects } from "../../../core/inventory/engine-labels";
import type { StackOfCluster } from "../../../core/inventory/find-stack";
import { claimStack, exportState, restoreState } from "../../../core/pulumi/stack-state";
import { dockerIdsIn } from "../../../core/pulumi/state";

/**
 * Lets an update continue where an interrupted one stopped. It restores a damaged state, claims the stack, and removes the
 * containers and networks that Pulumi created but did not record.
 */
export async function recoverStack(
  found: StackOfCluster,
  { after: { spec, plan }, proof }: ClusterChange,
  say: (line: string) => void,
): Promise<void> {
  const stack = { name: spec.name, state: found.state ?? {} };
  if (found.copy !== undefined) {
    await requireRestorable(found);
    say(`the state of ${plan.cluster} is damaged; restoring its last intact copy`);
    await restoreState(stack);
  }
  // List the objects before taking the lock, so that those of an update that starts afterwards are not among them.
  const earlier = await onEngines(plan.cluster, ({ engine }) => listObjects(plan.cluster, engine));
  const candidates = new Set(earlier.found.flat().map(({ id }) => id));
  // An update that still runs on another machine looks just the same, so this fails on its lock.
  // Pulumi's warning about a pending creation may be the only trace of a cloud machine.
  await claimStack(stack, spec.target.kind !== "gcp");
  endLeftoverPlugins(plan.cluster);
  const recorded = dockerIdsIn((await exportState(spec.name)).deployment);
  await onEngines(plan.cluster, async ({ engine }) => {
    const seen = await listObjects(plan.cluster, engine);
    const orphans = orphansAmong(seen, proof, recorded).filter(({ id }) => candidates.has(id));
    await removeNodes(
      orphans.filter(({ kind }) => kind === "container"),
      engine,
    );
    for (const { id, kind } of orphans)
      if (kind === "network") await docker(["network", "rm", id], { engine });
    for (const { name } of orphans) say(`removed ${name}, which an interrupted update had left`);
  });
}
