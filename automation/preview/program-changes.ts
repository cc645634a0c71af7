import { advise } from "../../core/base/advice";
import { dangersOf, unconfirmedDangers } from "../../core/update/changes/dangers";
import { impactOfOperations, reconciled, withImpact } from "../../core/update/losses/impacts";
import type { Impact } from "../../core/model/losses";
import type { Change, ResourceOperation } from "../../core/model/changes";
import { capitalized, count, list } from "../../core/base/text";
import { ownerOf, resourceName } from "../../core/model/logical-names";
import { type Agreement, ends } from "./agreement";
import type { PlannedNote } from "../../components/program/preview-notes";
import { type PulumiOperation, type PulumiStep, type PulumiSteps } from "./pulumi";
import type { ClusterPreview } from "./report";

/** The preview of a user's program, with all of its clusters in one. */
export interface ProgramPreview {
  readonly cluster: ClusterPreview;
  readonly doubts: readonly string[];
}

type Compared = PlannedNote & Agreement;

/**
 * Combines what a program has planned with the rest of Pulumi's preview. Each line names its cluster.
 * @param removed the clusters that the program no longer declares, as far as the stack has their plans
 */
export function combine(
  clusters: readonly Compared[],
  { steps, declared, unknown }: PulumiSteps,
  yes: boolean,
  removed: readonly Change[] = [],
): ProgramPreview {
  const named = (pick: (cluster: Compared) => readonly string[]): string[] =>
    clusters.flatMap((one) => pick(one).map((line) => `${one.plan.cluster}: ${line}`));
  const planned = new Set(clusters.flatMap(({ plan }) => clusterSteps(plan.cluster, steps)));
  const unplanned = declared - unknown.length - clusters.length;
  const rest = otherChanges(
    steps.filter((step) => !planned.has(step)),
    unplanned > 0,
    removed,
  );
  const parts = clusters.map((one) => ({
    ...one,
    changes: reconciled(changesOf(one, clusterSteps(one.plan.cluster, steps))),
  }));
  // One cluster's `confirm` does not accept the same danger for another.
  const open = [...parts.flatMap((one) => unconfirmedDangers(one, one.changes)), ...dangersOf(rest)];
  const all = [
    ...parts.flatMap(({ plan, changes }) =>
      changes.map((change) => ({
        ...change,
        cluster: plan.cluster,
        subject: `${plan.cluster}: ${change.subject}`,
      })),
    ),
    ...rest,
  ];
  const tasksAtRisk = named((one) => one.tasksAtRisk);
  return {
    doubts: [
      ...unknown.map(
        (name) =>
          `the cluster ${name} is unknown until the update: a setting has no value yet, or it depends on a new resource`,
      ),
      ...(unplanned > 0
        ? [`the program reported no plan for ${count(unplanned, "cluster")}: its mesos-matrix may be older`]
        : []),
      ...named(({ disagreements }) => disagreements),
    ],
    cluster: {
      name: clusters.map(({ plan }) => plan.cluster).join(", "),
      changes: all,
      steps: named(({ diff }) => diff.steps),
      dangers: dangersOf(all).map((danger) => ({
        ...danger,
        confirmed: yes || open.every(({ id }) => id !== danger.id),
      })),
      notes: clusters.flatMap(({ plan, review }) =>
        [...review.refused, ...review.warnings].map((note) => ({
          ...note,
          path: `${plan.cluster}: ${note.path}`,
        })),
      ),
      remarks: declared === 0 ? ["the program declares no cluster"] : named(({ remarks }) => remarks),
      ...(tasksAtRisk.length === 0 ? {} : { tasksAtRisk }),
      ...(unknown.length === 0 ? {} : { unknown }),
      pulumi: steps.map(({ urn, operation }) => ({ ...operation, name: resourceName(urn) })),
    },
  };
}

export function clusterSteps(cluster: string, steps: readonly PulumiStep[]): PulumiStep[] {
  return steps.filter(({ urn }) => isOurs(urn) && ownerOf(urn) === cluster);
}

/** A program's own options, such as another provider, can replace what the plan keeps. */
function changesOf({ plan, diff, more }: Compared, steps: readonly PulumiStep[]): Change[] {
  const touched = (changes: readonly Change[]): string[] =>
    changes
      .flatMap((change) => change.touched)
      .map(({ kind, key, operation }) => `${operation} ${kind} ${key}`);
  const changes = [...diff.changes, ...more];
  const explained = new Set([
    ...touched(changes),
    ...diff.operations.map(({ kind, key, operation }) => `${operation} ${kind} ${key}`),
  ]);
  const lost = steps
    .filter(isLoss)
    .filter(
      ({ operation: { kind = "", name, operation } }) => !explained.has(`${operation} ${kind} ${name}`),
    );
  if (lost.length === 0) return changes;
  const impact = impactOfOperations(plan, operationsOf(lost));
  return [...changes, loss("other resources", "no setting explains this", lost, impact)];
}

const howOf = { create: "added", update: "changed", replace: "changed", delete: "removed" } as const;

function otherChanges(steps: readonly PulumiStep[], mayStay: boolean, removed: readonly Change[]): Change[] {
  const lost = steps.filter(isLoss);
  const owners = new Set(lost.map(({ urn }) => ownerOf(urn)));
  const what = mayStay ? "it is removed, or its plan is not known yet" : "the cluster is removed or renamed";
  const others = steps.filter(({ urn }) => !(isOurs(urn) && owners.has(ownerOf(urn))));
  return [
    ...[...owners].map((owner) => {
      const { losses = [] } = removed.find(({ subject }) => subject === (owner ?? subject)) ?? {};
      const own = lost.filter(({ urn }) => ownerOf(urn) === owner);
      return loss(owner ?? "a cluster", what, own, { losses, kept: [] });
    }),
    ...otherResources(others.map(({ urn, operation }) => ({ ...operation, name: resourceName(urn) }))),
  ];
}

/** Describes the changes of a program's resources that belong to no cluster. */
export function otherResources(
  others: readonly Pick<PulumiOperation, "name" | "type" | "operation">[],
): Change[] {
  const other: Change = {
    subject: "other resources",
    reasons: others.map(({ name, type, operation }) => ({
      what: `${operation} ${name}`,
      key: type,
      edit: {
        action: "Change the program's other resources",
        settings: [{ key: name, how: howOf[operation] }],
      },
    })),
    touched: [],
    consequences: [
      { about: "data", text: `not judged; \`${advise("pulumi", "preview", "--diff")}\` has the details` },
    ],
    dangers: [],
    losses: others.every(({ operation }) => operation === "create")
      ? []
      : [{ what: "anything", certainty: "possible", why: "it is not known what these resources hold" }],
    kept: [],
  };
  return others.length === 0 ? [] : [other];
}

/** Without losses from a plan, Pulumi's steps show only that something goes. */
function loss(subject: string, what: string, steps: readonly PulumiStep[], impact: Impact): Change {
  const touched = operationsOf(steps);
  const edit = {
    action:
      subject === "other resources"
        ? `Replace or remove ${list(
            touched.map(({ key }) => key),
            4,
          )}`
        : `Remove the cluster ${subject}`,
    note: `${capitalized(what)}.`,
  };
  const change = { subject, reasons: [{ what, key: "the program", edit }], touched, consequences: [] };
  if (impact.losses.length + impact.kept.length > 0)
    return withImpact({ ...change, dangers: ["tasks-lost"] }, impact);
  const hasVolumes = touched.some(({ kind }) => kind === "volume");
  const why = `its containers${hasVolumes ? " and volumes" : ""} are deleted`;
  return withImpact(
    {
      ...change,
      dangers: ["tasks-lost", ...(hasVolumes ? (["registry-loss", "zookeeper-data-loss"] as const) : [])],
    },
    {
      losses: [
        { what: "anything", certainty: "possible", why, ...(hasVolumes && { danger: "data-deleted" }) },
      ],
      kept: [],
    },
  );
}

function operationsOf(steps: readonly PulumiStep[]): ResourceOperation[] {
  return steps.flatMap(({ operation: { kind, name, operation } }) =>
    kind === undefined ? [] : [{ kind, key: name, operation }],
  );
}

function isLoss({ urn, operation }: PulumiStep): boolean {
  return isOurs(urn) && ends(operation);
}

function isOurs(urn: string): boolean {
  return urn.includes("mesos:cluster:");
}
