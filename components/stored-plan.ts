import * as command from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { storedPlanType } from "../plan/applied-plan";
import { COMMAND, scopedName } from "../plan/logical-names";
import type { ClusterPlan } from "../plan/types";
import { disposable } from "./protection";

export interface StoredPlanArgs {
  /** The `AppliedPlan` as JSON, or an empty object as long as no update has applied a plan. */
  readonly applied: pulumi.Input<string>;
  /** Stands for `applied` in a diff (see short-diff.ts). */
  readonly digest: pulumi.Input<Record<string, string> | undefined>;
  /** The plan that an earlier release left in the cluster's own outputs, until `applied` has been stored once. */
  readonly inherited: Promise<ClusterPlan | undefined>;
  readonly after: pulumi.Input<pulumi.Resource[]>;
}

/**
 * Keeps the plan of a cluster in a Pulumi program. The cluster's own outputs cannot: Pulumi drops them when the cluster's
 * inputs change, and overwrites them even if the cluster is outside `--target`. So the plan is the input of a command
 * that runs nothing, which Pulumi updates only if the update includes it and gets that far.
 */
export class StoredPlan extends pulumi.ComponentResource {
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
      },
    );
    this.registerOutputs({ plan: args.inherited });
  }
}
