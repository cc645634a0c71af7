import { type DangerId, dangers } from "../../core/mesos/dangers";
import { dangersOf } from "../../core/plan/changes/dangers";
import type { Change } from "../../core/plan/changes/types";
import { count } from "../../core/plan/changes/wording";
import { ownerOf } from "../../core/plan/logical-names";
import type { Agreement } from "./agreement";
import type { PlannedNote } from "../../components/program/preview-notes";
import { fullName, type PulumiStep, type PulumiSteps } from "./pulumi";
import type { ClusterPreview } from "./report";

/** The preview of a user's program, with all of its clusters in one. */
export interface ProgramPreview {
  readonly cluster: ClusterPreview;
  readonly doubts: readonly string[];
}

type Compared = PlannedNote & Agreement;

/** Combines what a program has planned with the rest of Pulumi's preview. Each line names its cluster. */
export function combine(
  clusters: readonly Compared[],
  { steps, declared, unknown }: PulumiSteps,
  yes: boolean,
): ProgramPreview {
  const named = (pick: (cluster: Compared) => readonly string[]): string[] =>
    clusters.flatMap((one) => pick(one).map((line) => `${one.plan.cluster}: ${line}`));
  const planned = new Set(clusters.flatMap(({ plan }) => stepsOf(plan.cluster, steps)));
  const unplanned = declared - unknown.length - clusters.length;
  const rest = otherChanges(
    steps.filter((step) => !planned.has(step)),
    unplanned > 0,
  );
  const parts = clusters.map((one) => ({
    ...one,
    changes: changesOf(one, stepsOf(one.plan.cluster, steps)),
  }));
  // One cluster's `confirm` does not accept the same danger for another.
  const risks = [
    ...parts.flatMap(({ changes, review, confirm }) =>
      dangersOf(changes, review).map(({ id }) => ({ id, confirmed: confirm.includes(id) })),
    ),
    ...rest.flatMap((change) => change.dangers.map((id) => ({ id, confirmed: false }))),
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
      changes: [
        ...parts.flatMap(({ plan, changes }) =>
          changes.map((change) => ({ ...change, subject: `${plan.cluster}: ${change.subject}` })),
        ),
        ...rest,
      ],
      steps: named(({ diff }) => diff.steps),
      dangers: dangers().flatMap((danger) => {
        const found = risks.filter(({ id }) => id === danger.id);
        return found.length === 0
          ? []
          : [{ ...danger, confirmed: yes || found.every(({ confirmed }) => confirmed) }];
      }),
      notes: clusters.flatMap(({ plan, review }) =>
        [...review.refused, ...review.warnings].map((note) => ({
          ...note,
          path: `${plan.cluster}: ${note.path}`,
        })),
      ),
      remarks: declared === 0 ? ["the program declares no cluster"] : named(({ remarks }) => remarks),
      ...(tasksAtRisk.length === 0 ? {} : { tasksAtRisk }),
      ...(unknown.length === 0 ? {} : { unknown }),
      pulumi: steps.map(({ urn, operation }) => ({ ...operation, name: fullName(urn) })),
    },
  };
}

export function stepsOf(cluster: string, steps: readonly PulumiStep[]): PulumiStep[] {
  return steps.filter(({ urn }) => isOurs(urn) && ownerOf(urn) === cluster);
}

/** A program's own options, such as another provider, can replace what the plan keeps. */
function changesOf({ diff, more }: Compared, steps: readonly PulumiStep[]): Change[] {
  const touched = (changes: readonly Change[]): string[] =>
    changes
      .flatMap((change) => change.touched)
      .map(({ kind, key, operation }) => `${operation} ${kind} ${key}`);
  // The program and Pulumi both notice a changed file or secret.
  const known = new Set(touched(diff.changes));
  const changes = [
    ...diff.changes,
    ...more.filter((change) => !touched([change]).some((id) => known.has(id))),
  ];
  const explained = new Set([
    ...touched(changes),
    ...diff.operations.map(({ kind, key, operation }) => `${operation} ${kind} ${key}`),
  ]);
  const lost = steps
    .filter(isLoss)
    .filter(
      ({ operation: { kind = "", name, operation } }) => !explained.has(`${operation} ${kind} ${name}`),
    );
  return lost.length === 0
    ? changes
    : [...changes, loss("other resources", "no setting explains this", lost)];
}

function otherChanges(steps: readonly PulumiStep[], mayStay: boolean): Change[] {
  const lost = steps.filter(isLoss);
  const owners = new Set(lost.map(({ urn }) => ownerOf(urn)));
  const what = mayStay ? "it is removed, or its plan is not known yet" : "the cluster is removed or renamed";
  const others = steps.filter(({ urn }) => !(isOurs(urn) && owners.has(ownerOf(urn))));
  const other: Change = {
    subject: "other resources",
    reasons: others.map(({ urn, operation }) => ({
      what: `${operation.operation} ${fullName(urn)}`,
      key: operation.type,
    })),
    touched: [],
    consequences: [{ about: "data", text: "not judged; `pulumi preview --diff` has the details" }],
    dangers: [],
  };
  return [
    ...[...owners].map((owner) =>
      loss(
        owner ?? "a cluster",
        what,
        lost.filter(({ urn }) => ownerOf(urn) === owner),
      ),
    ),
    ...(others.length === 0 ? [] : [other]),
  ];
}

function loss(subject: string, what: string, steps: readonly PulumiStep[]): Change {
  const touched = steps.flatMap(({ operation: { kind, name, operation } }) =>
    kind === undefined ? [] : [{ kind, key: name, operation }],
  );
  const hasVolumes = touched.some(({ kind }) => kind === "volume");
  const ofData: DangerId[] = hasVolumes ? ["registry-loss", "zookeeper-data-loss"] : [];
  return {
    subject,
    reasons: [{ what, key: "the program" }],
    touched,
    consequences: [
      { about: "tasks", text: "what runs in these containers ends" },
      ...(hasVolumes ? [{ about: "data", text: "these volumes are deleted" } as const] : []),
    ],
    dangers: ["tasks-lost", ...ofData],
  };
}

function isLoss({ urn, operation: { kind, operation } }: PulumiStep): boolean {
  return (
    isOurs(urn) &&
    (kind === "container" || kind === "volume") &&
    (operation === "delete" || operation === "replace")
  );
}

function isOurs(urn: string): boolean {
  return urn.includes("mesos:cluster:");
}
