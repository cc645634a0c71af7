import * as command from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { ownStack } from "../core/pulumi/program-state";
import { readStoredFor } from "../core/inventory/deployed";
import {
  type AppliedPlan,
  type Outcome,
  type StoredForComponent,
  storedPlanType,
} from "../core/inventory/applied-plan";
import { same } from "../core/base/same";
import { portablePlan } from "../core/model/logins";
import { COMMAND, scopedName } from "../core/model/logical-names";
import type { ClusterPlan } from "../core/model/plan";
import { knownValue, storedInput, withoutResources } from "./known-value";
import { disposable } from "./protection";
import type { Readiness } from "./readiness";
import { digestEnvironment } from "../core/model/short-diff";
import type { ProgramUpdate } from "./update-start";

/** A cluster whose resources are declared. */
interface Declaration {
  readonly plan: ClusterPlan;
  readonly containers: Readonly<Record<string, pulumi.CustomResource>>;
  readonly ready: Readiness;
  readonly apps: pulumi.CustomResource | undefined;
  readonly update?: ProgramUpdate | undefined;
}

const nothingStored: StoredForComponent = { applied: undefined, inherited: undefined, hasDigest: false };

/** Adds to a cluster's options, so that a diff leaves out the copy of the plan in its outputs: hundreds of lines. */
export function withPlanHidden(opts: pulumi.ComponentResourceOptions = {}): pulumi.ComponentResourceOptions {
  return { ...opts, hideDiffs: [...(opts.hideDiffs ?? []), "plan"] };
}

/**
 * Stores a cluster's plan if this update applies all of it, and otherwise keeps the earlier plan.
 * @param declaration resolves to undefined if the cluster's settings are unknown, as they can be with `--target`
 * @param isInProgram false if the cluster was planned before Pulumi started, for an update that leaves nothing out
 * @returns the command that stores it, and the plan that the stack has afterwards, or would have after a previewed update.
 * The cluster's component keeps a copy of that, because a destroy that fails halfway has already deleted the command.
 */
export function storePlan(
  cluster: pulumi.Resource,
  name: string,
  declaration: Promise<Declaration | undefined>,
  isInProgram: boolean,
): { readonly command: pulumi.Resource; readonly plan: Promise<ClusterPlan | undefined> } {
  const isPreview = pulumi.runtime.isDryRun();
  const earlier = knownValue(cluster.urn).then((urn) =>
    isInProgram ? readStoredFor(urn ?? "", name) : nothingStored,
  );
  const applied = declaration.then(async (one): Promise<AppliedPlan | undefined> =>
    one?.update === undefined
      ? one && { plan: one.plan }
      : one.update.applied(one.plan, await outcomeOf(one)),
  );
  const text = async (): Promise<string> => {
    const old = (await earlier).applied;
    const now = await applied;
    // Keep the text of an equal plan, whose keys may be in another order.
    return JSON.stringify((same(old, now) ? old : (now ?? old)) ?? {});
  };
  const digest = async (): Promise<Record<string, string> | undefined> => {
    const old = await earlier;
    const now = await text();
    return old.hasDigest || now !== JSON.stringify(old.applied) ? digestEnvironment(now) : undefined;
  };
  const whenKnown = <Value>(make: () => Promise<Value>): pulumi.Input<Value> =>
    isPreview ? withoutResources(pulumi.output(declaration.then(evidenceOf)).apply(make)) : make();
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
  const afterwards = async (): Promise<ClusterPlan | undefined> => {
    if (isPreview) return (await declaration)?.plan ?? (await earlier).applied?.plan;
    const stored = JSON.parse((await storedInput(command)) ?? "{}") as Partial<AppliedPlan>;
    const declared = await declaration;
    if (same(stored, await applied)) declared?.update?.stored(declared.apps);
    return stored.plan ?? (await earlier).applied?.plan;
  };
  return { command, plan: afterwards() };
}

interface StoredPlanArgs {
  /** The `AppliedPlan` as JSON, or an empty object as long as no update has applied a plan. */
  readonly applied: pulumi.Input<string>;
  /** Stands for `applied` in a diff (see short-diff.ts). */
  readonly digest: pulumi.Input<Record<string, string> | undefined>;
  /** The plan that an earlier release left in the cluster's own outputs, until `applied` has been stored once. */
  readonly inherited: Promise<ClusterPlan | undefined>;
  readonly after: pulumi.Input<pulumi.Resource[]>;
}

/**
 * Keeps the plan of a cluster. The cluster's own outputs cannot: Pulumi drops them when the cluster's
 * inputs change, and overwrites them even if the cluster is outside `--target`. So the plan is the input of a command
 * that runs nothing, which Pulumi updates only if the update includes it and gets that far.
 */
class StoredPlan extends pulumi.ComponentResource {
  readonly command: command.local.Command;

  /** @param cluster the name of the cluster's component, because the cluster's own name may not be known yet */
  constructor(cluster: string, args: StoredPlanArgs, opts: pulumi.ComponentResourceOptions) {
    super(storedPlanType, scopedName(cluster, "plan"), {}, { ...opts, ...disposable });
    this.command = new command.local.Command(
      scopedName(cluster, COMMAND.appliedPlan),
      { stdin: args.applied, environment: args.digest as pulumi.Input<Record<string, string>> },
      {
        parent: this,
        dependsOn: args.after,
        hideDiffs: ["stdin"],
        ...disposable,
      },
    );
    this.registerOutputs({ plan: args.inherited });
  }
}

async function outcomeOf({ containers, ready, update }: Declaration): Promise<Outcome> {
  const ids = await Promise.all(
    Object.entries(containers).map(async ([key, { id }]) => [key, await knownValue(id)] as const),
  );
  if (ids.every(([, id]) => id !== undefined)) await update?.containersRecorded();
  return { containerIds: Object.fromEntries(ids), checked: await knownValue(ready.checked) };
}

/** Returns the outputs that `outcomeOf` reads. If a preview does not know one, it cannot know what will be stored. */
function evidenceOf(declared: Declaration | undefined): pulumi.Output<unknown>[] {
  if (declared === undefined) return [];
  return [...Object.values(declared.containers).map(({ id }) => id), declared.ready.checked];
}
