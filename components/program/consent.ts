// An update of a program's stack deletes stored data only with the user's consent. Pulumi's own question is not enough,
// because `--yes` answers it for every update.
import * as command from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { PreconditionError } from "../../core/base/errors";
import { dangerWarning, dataRefusal } from "../../core/change/danger-text";
import { inspectRemoval } from "../../core/checks/holdings";
import { readUpdates } from "../../core/inventory/deployed";
import type { ClusterChange } from "../../core/model/cluster-change";
import { scopedName } from "../../core/model/logical-names";
import type { ClusterPlan } from "../../core/model/plan";
import type { ClusterSpec } from "../../core/model/spec/spec";
import { refusal } from "../../core/pulumi/program-refusal";
import { forThisShell } from "../../core/system/invocation";
import { removalFromStack, renamingInStack } from "../../core/update/changes/cluster-removal";
import { unconfirmedDangers } from "../../core/update/changes/dangers";
import { missingConsent } from "../../core/update/losses/consent";
import { displacedClusters } from "./declared-clusters";

/**
 * Warns of a change's dangers. A preview also warns of what the update will refuse.
 * @param holder the cluster whose data is at stake, as the stack has it
 * @throws PreconditionError if the update would delete stored data without consent
 */
export async function requireConsent(change: ClusterChange, holder: ClusterPlan): Promise<void> {
  const given = new pulumi.Config("mesos-matrix").get("confirm");
  const { finished } = await readUpdates(holder.cluster);
  const consent = missingConsent(change, { holder, updates: finished }, given);
  if (consent !== undefined && !pulumi.runtime.isDryRun())
    throw new PreconditionError(dataRefusal(change, consent));
  const warning = dangerWarning(change, consent);
  if (warning !== undefined) await pulumi.log.warn(forThisShell(warning));
}

/**
 * Does the same for the stack's clusters that the program no longer declares, which no plan of it would mention.
 * @param component the resource name of the changed cluster's component
 */
export async function requireConsentToRemovals(change: ClusterChange, component: string): Promise<void> {
  const { spec } = change.after;
  const check = async (old: ClusterPlan, confirm: ClusterSpec["confirm"]): Promise<void> => {
    const isNew = change.before?.applied === undefined;
    const changes = [
      await inspectRemoval(old, isNew ? renamingInStack(old, spec.name) : removalFromStack(old)),
    ];
    const dangers = unconfirmedDangers({ ...spec, confirm }, changes);
    await requireConsent({ ...change, diff: { ...change.diff, changes }, dangers }, old);
  };
  for (const { name, plan, isDeleted } of await displacedClusters(component)) {
    // The new cluster's plan would take the place of the old one, so that the next update could not notice the loss.
    if (name === component) await check(plan, spec.confirm);
    // One cluster's `confirm` says nothing about another's data.
    else
      beforeDeletions(
        scopedName(spec.name, `keep-${plan.cluster}`),
        async () => (await isDeleted()) && check(plan, []),
      );
  }
}

/** Runs a check that may outlast the program. Pulumi deletes nothing until it has passed. */
function beforeDeletions(name: string, check: () => Promise<unknown>): void {
  const release = pulumi.runtime.rpcKeepAlive();
  void check()
    .catch((error: unknown) => {
      // After an inline program has returned, only a resource that fails keeps Pulumi from deleting.
      new command.local.Command(name, { create: "false" });
      throw error instanceof PreconditionError ? refusal(error.message) : error;
    })
    .finally(release);
}
