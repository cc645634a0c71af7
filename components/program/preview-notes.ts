// How a user's program tells `preview --stack` what it has planned: with one file for each note, in a private folder.
import { randomUUID } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import type { Problem } from "../../core/validation/problem";
import { withRuleDangers } from "../../core/update/changes/dangers";
import type { Change } from "../../core/model/changes";
import type { Impact } from "../../core/model/losses";
import { type ClusterChange, readdressedIn } from "../../core/model/cluster-change";
import { billingNotes, buildNotes, ttlNotes } from "../../core/change/notes";
import type { ClusterPlan } from "../../core/model/plan";
import { crowdingNotes } from "../../core/placement/crowding";

/** Names the folder. The program may have another release than the command, so another format needs another name. */
export const notesVariable = "MESOS_MATRIX_PREVIEW_NOTES";

/** A cluster's change without its spec, which has secrets. */
export interface PlannedNote extends Pick<ClusterChange, "diff" | "review" | "tasksAtRisk"> {
  readonly plan: ClusterPlan;
  readonly confirm: readonly string[];
  readonly remarks: readonly string[];
  readonly hasNewAddresses?: boolean;
  /** Absent up to 0.9, whose changes also lack the dangers that follow from `review` and `tasksAtRisk`. */
  readonly uncertain?: readonly string[];
}

interface Note {
  readonly planned?: PlannedNote;
  readonly problems?: readonly Problem[];
}

export function noteChange({ before, after, diff, review, tasksAtRisk, uncertain }: ClusterChange): void {
  const { spec, plan } = after;
  const remarks = [
    ...buildNotes(spec),
    ...billingNotes(spec),
    ...ttlNotes({ before, after }),
    ...tasksAtRisk,
    ...crowdingNotes(plan),
  ];
  const hasNewAddresses = readdressedIn({ before, after }).length > 0;
  write({
    planned: { plan, diff, review, tasksAtRisk, confirm: spec.confirm, remarks, hasNewAddresses, uncertain },
  });
}

/** Whether `mesos-matrix preview` runs this program. */
export function isObserved(): boolean {
  return (process.env[notesVariable] ?? "") !== "";
}

export function noteProblems(problems: readonly Problem[]): void {
  write({ problems });
}

/** Returns the clusters by name, and the problems by component. */
export function readNotes(folder: string): { planned: PlannedNote[]; problems: Problem[] } {
  const texts = new Set(
    readdirSync(folder)
      .filter((name) => name.endsWith(".json"))
      .map((name) => readFileSync(path.join(folder, name), "utf8")),
  );
  const notes = [...texts].sort().map((text) => JSON.parse(text) as Note);
  return {
    planned: notes
      .flatMap(({ planned }) => (planned === undefined ? [] : withLosses(planned)))
      .sort((a, b) => (a.plan.cluster < b.plan.cluster ? -1 : 1)),
    problems: notes.flatMap(({ problems }) => problems ?? []),
  };
}

/** A program with an earlier release of this package reports no losses, which does not mean that it has none. */
function withLosses(note: PlannedNote): PlannedNote {
  const why = "the program's release of mesos-matrix does not report losses";
  const unknown: Impact = { losses: [{ what: "anything", certainty: "possible", why }], kept: [] };
  if (note.uncertain !== undefined) return note;
  const changes = withRuleDangers(note.diff.changes, note.review).map((change): Change => {
    const endsTasks = note.tasksAtRisk.length > 0 && change.subject.startsWith("agents");
    return { ...unknown, ...change, dangers: endsTasks ? [...change.dangers, "tasks-lost"] : change.dangers };
  });
  return { ...note, diff: { ...note.diff, changes } };
}

function write(note: Note): void {
  const folder = process.env[notesVariable] ?? "";
  if (folder !== "") writeFileSync(path.join(folder, `${randomUUID()}.json`), JSON.stringify(note));
}
