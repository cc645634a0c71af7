import * as pulumi from "@pulumi/pulumi";
import type { DeclaredCluster } from "../../../components/cluster-nodes";
import { knownValue, storedInput } from "../../../components/known-value";
import { digestEnvironment } from "../../../components/short-diff";
import { StoredPlan } from "../../../components/stored-plan";
import type { AppliedPlan, Outcome } from "../../../plan/applied-plan";
import { same } from "../../../plan/changes/same";
import { portablePlan } from "../../../plan/hosts/logins";
import type { ClusterPlan } from "../../../plan/types";
import { ownStack } from "../hosts/connections";
import { readStoredFor } from "../inventory/deployed";
import type { ProgramUpdate } from "./program-update";

/** A cluster whose resources a program has declared. */
export interface Declaration extends DeclaredCluster {
  readonly plan: ClusterPlan;
  readonly update: ProgramUpdate;
}

/**
 * Stores the plan of a program's cluster if this update applies all of it, and otherwise keeps the earlier plan.
 * @param declaration resolves to undefined if the cluster's settings are unknown, as they can be with `--target`
 * @returns the plan that the stack has afterwards, or would have after a previewed update
 */
export async function storePlan(
  cluster: pulumi.Resource,
  name: string,
  declaration: Promise<Declaration | undefined>,
): Promise<ClusterPlan | undefined> {
  const isPreview = pulumi.runtime.isDryRun();
  const earlier = knownValue(cluster.urn).then((urn) => readStoredFor(urn ?? "", name));
  const applied = declaration.then(async (one) => one?.update.applied(one.plan, await outcomeOf(one)));
  const text = async (): Promise<string> => {
    const [old, now] = [(await earlier).applied, await applied];
    // Keep the text of an equal plan, whose keys may be in another order.
    return JSON.stringify((same(old, now) ? old : (now ?? old)) ?? {});
  };
  const digest = async (): Promise<Record<string, string> | undefined> => {
    const [old, now] = [await earlier, await text()];
    return old.hasDigest || now !== JSON.stringify(old.applied) ? digestEnvironment(now) : undefined;
  };
  const whenKnown = <Value>(make: () => Promise<Value>): pulumi.Input<Value> =>
    isPreview ? pulumi.output(declaration.then(evidenceOf)).apply(make) : make();
  const { command } = new StoredPlan(
    name,
    {
      applied: whenKnown(text),
      digest: whenKnown(digest),
      inherited: earlier.then(({ inherited }) => inherited && portablePlan(inherited, ownStack())),
      after: declaration.then((declared) => (declared === undefined ? [] : [declared.ready])),
    },
    { parent: cluster },
  );
  if (isPreview) return (await declaration)?.plan ?? (await earlier).applied?.plan;
  const stored = JSON.parse((await storedInput(command)) ?? "{}") as Partial<AppliedPlan>;
  if (same(stored, await applied)) (await declaration)?.update.stored();
  return stored.plan ?? (await earlier).applied?.plan;
}

async function outcomeOf({ outputs, ready, update }: Declaration): Promise<Outcome> {
  const ids = await Promise.all(
    Object.entries(outputs.containers).map(async ([key, { id }]) => [key, await knownValue(id)] as const),
  );
  if (ids.every(([, id]) => id !== undefined)) await update.containersRecorded();
  return { containerIds: Object.fromEntries(ids), checked: await knownValue(ready.checked) };
}

/** Returns the outputs that `outcomeOf` reads. If a preview does not know one, it cannot know what will be stored. */
function evidenceOf(declared: Declaration | undefined): pulumi.Output<unknown>[] {
  if (declared === undefined) return [];
  return [...Object.values(declared.outputs.containers).map(({ id }) => id), declared.ready.checked];
}
