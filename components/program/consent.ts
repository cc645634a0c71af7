// An update of a program's stack deletes stored data only with the user's consent. Pulumi's own question is not enough,
// because `--yes` answers it for every update.
import * as command from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { PreconditionError } from "../../core/base/errors";
import { listFirst } from "../../core/base/text";
import { confirmOnce, dangerWarning, dataRefusal } from "../../core/change/danger-text";
import { inspectRemoval } from "../../core/checks/holdings";
import { readPlanOf, readSnapshot, readUndeclared, readUpdates } from "../../core/inventory/deployed";
import type { ClusterChange } from "../../core/model/cluster-change";
import { guardOwner, scopedName } from "../../core/model/logical-names";
import type { DeclaredData } from "../../core/model/losses";
import type { ClusterPlan } from "../../core/model/plan";
import { refusal } from "./refusal";
import { forThisShell } from "../../core/system/invocation";
import { removalFromStack, renamingInStack } from "../../core/update/changes/cluster-removal";
import { unconfirmedDangers } from "../../core/update/changes/dangers";
import { missingCode, missingConsent } from "../../core/update/losses/consent";
import { noteConfirmed } from "./data-guard";
import { isNameDeclared } from "./declared-clusters";

/**
 * Warns of a change's dangers. A preview also warns of what the update will refuse.
 * @param holder the cluster whose data is at stake, as the stack has it
 * @throws PreconditionError if the update would delete stored data without consent
 */
export async function requireConsent(change: ClusterChange, holder: ClusterPlan): Promise<void> {
  const { finished } = await readUpdates(holder.cluster);
  const consent = missingConsent(change, { holder, updates: finished }, givenCodes());
  if (consent !== undefined && !pulumi.runtime.isDryRun())
    throw new PreconditionError(dataRefusal(change, consent));
  const warning = dangerWarning(change, consent);
  if (warning !== undefined) await pulumi.log.warn(forThisShell(warning));
}

/**
 * Does the same for a component's earlier cluster, if that had another name, before the new one is created.
 * @param component the resource name of the changed cluster's component
 */
export async function requireConsentToRenaming(change: ClusterChange, component: string): Promise<void> {
  const { spec } = change.after;
  const old = await readPlanOf(component);
  if (old === undefined || isNameDeclared(old.cluster)) return;
  const isNew = change.before?.applied === undefined;
  const changes = [
    await inspectRemoval(old, isNew ? renamingInStack(old, spec.name) : removalFromStack(old)),
  ];
  const dangers = unconfirmedDangers(spec, changes);
  await requireConsent({ ...change, diff: { ...change.diff, changes }, dangers }, old);
  noteConfirmed(old.cluster);
}

/** Does the same for all volumes and machines that a finished program has left out. */
export async function requireConsentToRemovals(declared: DeclaredData): Promise<void> {
  try {
    for (const [name, resources] of await readUndeclared(declared)) {
      const names = resources.map(({ outputs }) => String(outputs?.name)).sort();
      const labels = (await readSnapshot(name))?.labels;
      const loss = `the program no longer declares ${listFirst(names, 5)} of ${name}, so this change deletes stored data`;
      await requireCode(name, [names, labels, (await readUpdates(name)).begun], loss);
    }
  } catch (error) {
    // After an inline program has returned, only a resource that fails keeps Pulumi from deleting.
    new command.local.Command(scopedName(guardOwner, "refusal"), { create: "false" });
    throw error;
  }
}

/** Refuses a loss unless the stack's config has its code. A preview only warns. @param facts tell this loss from every other */
export async function requireCode(
  holder: string,
  facts: unknown,
  loss: string,
  resource?: pulumi.Resource,
): Promise<void> {
  const consent = missingCode(holder, facts, givenCodes());
  if (consent === undefined) return;
  const text = forThisShell(`${loss}\n${confirmOnce(consent)}`);
  if (pulumi.runtime.isDryRun()) return pulumi.log.warn(text, resource);
  // Log it separately, because the SDK buries the message of a rejected input in its own stack trace.
  await pulumi.log.error(text, resource);
  throw refusal("the update was refused", resource);
}

function givenCodes(): string | undefined {
  return new pulumi.Config("mesos-matrix").get("confirm");
}
