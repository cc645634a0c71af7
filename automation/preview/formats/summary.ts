// What the terminal and the comment say around the rows. Each text may contain user input.
import { deletesData } from "../../../core/mesos/dangers";
import { advise } from "../../../core/base/advice";
import { clip, count } from "../../../core/base/text";
import { stackOfFile } from "../../../core/config/files/load";
import { harmSummary } from "../../../core/update/rows/harm";
import { type Row, rowsOf } from "../../../core/update/rows/rows";
import { isEmpty, type PreviewReport } from "../report";
import { isBinding, noteLine } from "../../../core/model/spec/rule";

/** With the comment's prefix, a first line then has 80 characters besides the file's name. */
const longestVerdict = 64;

export function previewRows({ cluster }: PreviewReport): Row[] {
  return rowsOf(cluster?.changes ?? []);
}

/**
 * Summarises a preview in one line. The CI examples recognise a harmless preview by its ending, `: no change` or
 * `; nothing is lost`, so no other headline may end that way.
 */
export function previewHeadline(report: PreviewReport): string {
  const { subject, against } = report;
  if (hasNoChange(report)) return `${subject} against ${clip(against, 46)}: no change`;
  const verdict = verdictOn(report);
  // The next line explains this in any case.
  const behind = report.behind?.showsOwnChanges === false && verdict.length <= 45 ? " (branch behind)" : "";
  return `${subject}${behind}: ${verdict}`;
}

function hasNoChange(report: PreviewReport): boolean {
  return isEmpty(report) && (report.notCompared ?? []).length === 0;
}

function verdictOn(report: PreviewReport): string {
  const { cluster, matrix, problems, doubts, notCompared = [], missingBase } = report;
  if (problems.length > 0) return count(problems.length, "problem");
  if (report.deleted !== undefined && matrix === undefined)
    return "file deleted; removing its cluster loses all tasks and data";
  const rows = previewRows(report);
  if (report.notEvaluated !== undefined) {
    const isHarmful = rows.some(({ harms }) => harms.length > 0);
    return `program not evaluated; ${isHarmful ? harmSummary(rows, false) : "losses cannot be ruled out"}`;
  }
  if (report.unreadable !== undefined)
    return `its earlier version is unreadable${cluster === undefined ? "" : ", so tasks or data may be lost"}`;
  if (missingBase === "stack") return "nothing to compare with, because there is no stack";
  if (missingBase === "config") return "nothing to compare with, because the file is new";

  const isComplete = doubts.length + notCompared.length === 0 && cluster?.unknown === undefined;
  if (rows.some(({ harms }) => harms.length > 0)) return harmSummary(rows, isComplete);
  if (cluster?.unknown !== undefined)
    return `${count(cluster.unknown.length, "cluster")} unknown until the update; losses cannot be ruled out`;
  if (rows.length > 0) return harmSummary(rows, isComplete);
  if (matrix !== undefined && matrix.cells.length > 0) {
    const ending = isComplete ? "; nothing is lost" : "";
    const kinds = matrixSummary(matrix.cells.map(({ change }) => change)) + ending;
    return kinds.length <= longestVerdict ? kinds : `${count(matrix.cells.length, "cell")} differ${ending}`;
  }
  return isEmpty(report)
    ? `the same, except for ${count(notCompared.length, "path")} not compared`
    : "changes cannot be ruled out";
}

/** Names the base, unless the first line does. */
export function baseLines(report: PreviewReport): string[] {
  const isCompared = !hasNoChange(report) && report.problems.length === 0 && report.missingBase === undefined;
  return isCompared ? [`Compared with ${report.against}.`] : [];
}

/** Lists the notes that are not folded away, because they may decide whether to apply the change. */
export function cautionsOf({ cluster }: PreviewReport): string[] {
  const { notes = [], cautions = [], tasksAtRisk = [] } = cluster ?? {};
  const refusals = notes.filter(({ verdict, allowed }) => isBinding(verdict, allowed));
  return [...refusals.map((note) => `refused: ${noteLine(note)}`), ...tasksAtRisk, ...cautions];
}

/** Returns notes about the base, one line each. The lines may contain user input. */
export function baseNotes(report: PreviewReport): string[] {
  const { subject, movedFrom, behind, deleted, matrix, stacksGone = [], notCompared = [] } = report;
  const [was, is] = [movedFrom ?? subject, subject].map(stackOfFile);
  const removal = advise("down", { name: "NAME", kind: is === undefined ? "lasting" : "program" });
  return [
    ...(behind === undefined ? [] : [behindNote(behind)]),
    ...(movedFrom === undefined ? [] : [`moved from ${movedFrom}`]),
    ...(was === undefined || is === undefined || was === is
      ? []
      : [
          `this assumes \`${advise("pulumi", "stack", "rename")}\`; if ${is} is a new stack instead, the cluster of ${was} keeps running`,
        ]),
    ...(deleted === undefined || matrix !== undefined
      ? []
      : [`deleting the file removes nothing: a cluster that runs stays until \`${removal}\``]),
    ...stacksGone.map((file) => `another stack's file is deleted or renamed: ${file}`),
    ...notCompared.map((path) => `not compared: ${path}`),
  ];
}

function behindNote({ branch, commits, showsOwnChanges }: NonNullable<PreviewReport["behind"]>): string {
  const fact = `this branch is ${count(commits, "commit")} behind ${branch}`;
  return showsOwnChanges
    ? `${fact}, and only its own changes are shown`
    : `${fact}, whose newer changes appear as undone; to see only this branch's changes, use \`--against ${branch}...\``;
}

/** Says how unconfirmed dangers affect the update. Returns no line if there are none. */
export function dangerRemedies({ cluster, isStack }: PreviewReport): string[] {
  const open = (cluster?.dangers ?? []).filter(({ confirmed }) => !confirmed).map(({ id }) => id);
  if (open.length === 0) return [];
  if (isStack !== true) return [`To apply it, pass \`--yes\` or write \`confirm: [${open.join(", ")}]\``];
  const answer = open.some(deletesData)
    ? "refuses to delete stored data, and prints how to confirm it"
    : "only warns of these dangers, unless it would delete stored data";
  return [`\`${advise("pulumi", "up")}\` ${answer}.`];
}

function matrixSummary(changes: readonly string[]): string {
  const counts = new Map<string, number>();
  for (const change of changes) counts.set(change, (counts.get(change) ?? 0) + 1);
  return [...counts].map(([change, number]) => `${count(number, "cell")} ${change}`).join(", ");
}
