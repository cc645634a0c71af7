// The stack's state has the last plan that Pulumi finished applying, and the local record has the last plan that the CLI
// tried to apply. The state takes precedence, unless the record shows that its plan was never applied.
import { createHash } from "node:crypto";
import { migrate } from "../../legacy/data/migrate";
import { oldMachines } from "../../legacy/data/old-machines";
import { retirementsIn } from "../../legacy/data/retirement";
import { same } from "../base/same";
import type { Deployed } from "../model/cluster-change";
import { COMMAND, ownerOf, typeAndName } from "../model/logical-names";
import type { ClusterPlan } from "../model/plan";
import { hostsWithResources, type StackState, type StateResource } from "../pulumi/state";
import type { RecordedPlan } from "../records/cluster-record";
import { checkState, withRecreated } from "./state-check";
import { inheritedApps, plansIn } from "./stored-plans";

/** The plan schema version that this release can read. */
const knownSchema = 1;

export type Stored = Omit<Deployed, "ownership">;

/** Merges the stack's state with the local record. */
export function reconcile(state: StackState | undefined, record: RecordedPlan | undefined): Stored {
  const stored = planIn(state?.resources ?? []);
  const found = typeof stored === "object" ? withRecreated(migrate(stored), state ?? {}) : stored;
  const recorded = record && withRecreated(migrate(record.plan), state ?? {});
  const checked = checkState(state ?? {}, found);
  const inState = typeof found === "object" ? found : undefined;
  // Records from earlier releases do not say whether the update finished. In that case, assume that it finished if
  // the record and the stack's state contain the same plan.
  const reachedState = record !== undefined && (record.applied ?? same(recorded, inState));
  // A colleague may have finished another update since this machine's attempt.
  const isOutdated =
    !reachedState &&
    record?.base !== undefined &&
    inState !== undefined &&
    record.base !== planDigest(state) &&
    !same(recorded?.containers, inState.containers);
  const attempted = reachedState || isOutdated ? undefined : recorded;
  const isAhead = attempted !== undefined && inState !== undefined && checked.doubts.length === 0;
  const plan = attempted ?? inState ?? recorded;
  return {
    ...checked,
    ...untrackedApps(plan, state?.resources ?? []),
    ...inheritedApps(state?.resources ?? [], plan?.cluster),
    ...hostsWithResources(plan?.cluster, state?.resources),
    ...oldMachines(plan?.cluster, state?.resources),
    ...(retirementsIn(state?.resources ?? [], plan?.cluster).some(({ protect }) => protect) && {
      keepsRetirement: true,
    }),
    plan,
    attempted,
    doubts: isAhead
      ? ["the stack lacks the last change: an `up` did not finish, or a test upgraded the cluster"]
      : checked.doubts,
  };
}

/** Identifies the plan in a state, also if there is none. */
export function planDigest(state: StackState | undefined): string {
  const text = JSON.stringify(planIn(state?.resources ?? []) ?? null);
  return createHash("sha256").update(text).digest("hex").slice(0, 16);
}

/** Extracts the plan from the state of a stack with one cluster. It is stored once the cluster is ready. */
function planIn(resources: readonly StateResource[]): ClusterPlan | "unreadable" | undefined {
  const plan = plansIn(resources)[0]?.plan;
  return plan === undefined || isReadable(plan) ? plan : "unreadable";
}

export function isReadable({ schema }: ClusterPlan): boolean {
  return (schema as number) === knownSchema;
}

export function untrackedApps(
  plan: ClusterPlan | undefined,
  resources: readonly Pick<StateResource, "urn">[],
): Pick<Deployed, "untrackedApps"> {
  const own = resources.filter(({ urn }) => (ownerOf(urn) ?? plan?.cluster) === plan?.cluster);
  const names = new Set(own.map(({ urn }) => typeAndName(urn)[1]));
  const apps = (plan?.apps ?? []).filter(({ key }) => !names.has(COMMAND.app(key)));
  return apps.length === 0 ? {} : { untrackedApps: apps };
}
