import * as command from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { storedInput } from "./known-value";
import { disposable } from "./protection";
import type { AppliedPlan, Outcome } from "../core/inventory/applied-plan";
import { idVariable } from "../core/model/identity";
import { COMMAND, scopedName } from "../core/model/logical-names";
import type { ClusterPlan } from "../core/model/plan";
import type { HostConnection } from "./hosts/connection";

/** A Pulumi program's precaution against orphans on each host (see core/engine/orphans.ts). */
export interface HostSteps {
  /** The name of the note that an update leaves on a host while it creates containers. */
  readonly note: pulumi.Input<string>;
  /** Runs before the containers are created on the host with this key. */
  readonly noteContainers: (key: string) => Promise<void>;
}

/** The steps that a Pulumi program takes before it changes a resource. */
export interface UpdateSteps extends HostSteps {
  /** Counts the cluster's updates that had steps to take, including this one if it has any. */
  readonly number: number;
  /** Stored before anything is created, so that an update that fails early does not lose it. */
  readonly id?: string | undefined;
  /** Runs before any of the cluster's resources changes. Undefined if this update has no steps to take. */
  readonly begin: (() => Promise<void>) | undefined;
}

/** The part that a Pulumi program plays in the update of one cluster, after planning it. */
export interface ProgramUpdate extends UpdateSteps {
  /** Runs once Pulumi has recorded all containers. */
  readonly containersRecorded: () => Promise<void>;
  /** Returns what to store of the declared plan, or undefined if Pulumi has left out a part of it. */
  readonly applied: (plan: ClusterPlan, outcome: Outcome) => Promise<AppliedPlan | undefined>;
  /** Runs once the plan is stored. @param apps the command that deploys the apps, if the cluster has Marathon */
  readonly stored: (apps: pulumi.CustomResource | undefined) => void;
}

/**
 * Takes an update's first step if Pulumi really updates the cluster. A program cannot ask for that: it runs in the same
 * way for `refresh --run-program`, `destroy --run-program` and `up --target` of another resource. So it changes the
 * input of a command that runs nothing, and sees whether Pulumi has stored the new value.
 * @returns a `dependsOn` that holds a resource back until then
 */
export async function countUpdate(
  {
    plan,
    hosts,
    update,
  }: { plan: ClusterPlan; hosts: Readonly<Record<string, HostConnection>>; update?: UpdateSteps | undefined },
  parent: pulumi.Resource,
): Promise<pulumi.Resource[]> {
  if (update === undefined) return [];
  const { number, id, begin } = update;
  const stdin = String(number);
  const identity = id === undefined ? {} : { environment: { [idVariable]: id } };
  // The first step logs in to the hosts, which Google's firewall may admit only after its own update.
  const reachable = Object.values(hosts).flatMap(({ dependsOn = [] }) => dependsOn);
  const counter = new command.local.Command(
    scopedName(plan.cluster, COMMAND.update),
    { stdin, ...identity },
    { parent, dependsOn: reachable, ...disposable },
  );
  if (begin !== undefined && !pulumi.runtime.isDryRun() && (await storedInput(counter)) === stdin)
    await begin();
  return [];
}
