import { stackOfFile } from "../../../core/config/load";
import { keptLines, lossLines, lossSummary } from "../../../core/plan/changes/losses/text";
import type { Change, Operation } from "../../../core/plan/changes/types";
import { count } from "../../../core/base/text";
import { isEmpty, type PreviewReport } from "../report";

/** The symbol for each operation, the same as in Pulumi's preview. */
export const operationSigns: Readonly<Record<Operation, string>> = {
  create: "+",
  replace: "±",
  update: "~",
  delete: "-",
};

/**
 * Summarises a preview in one sentence, which may contain user input. The CI examples recognise a harmless preview by
 * its ending, `: no change` or `; nothing is lost`, so no other headline may end that way.
 */
export function previewHeadline(report: PreviewReport): string {
  const { subject, against, cluster, problems } = report;
  if (problems.length > 0) return `${subject}: ${count(problems.length, "problem")}`;
  const isBehind = report.behind?.showsOwnChanges === false;
  const about = `${subject} against ${against}${isBehind ? ", which is ahead of this branch" : ""}`;
  if (report.deleted !== undefined && report.matrix === undefined)
    return `${about}: the file is deleted; removing its cluster loses all tasks and data`;
  const found = findings(report);
  const lost = lossClause(report);
  if (report.changedProgram !== undefined)
    return `${about}: the program changed, and was not run${found === undefined ? "" : `; the config alone: ${found}`}${lost}`;
  if (cluster?.unknown !== undefined)
    return `${about}: ${count(cluster.unknown.length, "cluster")} unknown until the update${found === undefined ? "" : `; otherwise ${found}`}${lost}`;
  if (found !== undefined) return `${about}: ${found}${lost}`;
  if (!isEmpty(report)) return `${about}: changes cannot be ruled out`;
  const skipped = report.notCompared?.length ?? 0;
  return skipped === 0
    ? `${about}: no change`
    : `${about}: the same, except for ${count(skipped, "path")} not compared`;
}

/** Says that nothing is lost only if everything was compared. */
function lossClause({
  cluster,
  doubts,
  notCompared = [],
  changedProgram,
  unreadable,
}: PreviewReport): string {
  if (unreadable !== undefined) return "";
  const losses = cluster?.changes.flatMap((change) => change.losses) ?? [];
  const isComplete =
    doubts.length + notCompared.length === 0 &&
    changedProgram === undefined &&
    cluster?.unknown === undefined;
  if (isComplete) return `; ${lossSummary(losses)}`;
  if (cluster === undefined) return "";
  return losses.length === 0
    ? "; losses cannot be ruled out"
    : `; ${lossSummary(losses)}; more cannot be ruled out`;
}

/**
 * Lists what a change loses, what else it does, and what it keeps. The lines may contain user input.
 * @param labelWidth the width to which a label such as `quorum:` is padded
 */
export function effectLines({ losses, consequences, kept }: Change, labelWidth = 0): string[] {
  const lines = [
    ...lossLines(losses),
    ...consequences.map(({ about, text }) => `${`${about}:`.padEnd(labelWidth)} ${text}`),
    ...keptLines(kept),
  ];
  return lines.length === 0 ? ["no effect on anything that runs"] : lines;
}

/** Returns undefined if the comparison found no difference. */
function findings({ cluster, matrix, unreadable }: PreviewReport): string | undefined {
  if (unreadable !== undefined)
    return `cannot be compared${cluster === undefined ? "" : ", so tasks or data may be lost"}`;
  if ((cluster?.changes.length ?? 0) + (matrix?.cells.length ?? 0) === 0) return undefined;
  if (matrix !== undefined) return matrixSummary(matrix.cells.map(({ change }) => change));
  const changes = cluster?.changes ?? [];
  const dangerous = changes.filter(({ dangers }) => dangers.length > 0).length;
  const marked = dangerous === 0 ? "" : `, ${dangerous === changes.length ? "all" : dangerous} dangerous`;
  return `${count(changes.length, "change")}${marked}`;
}

/** Returns notes about the base, one line each. The lines may contain user input. */
export function baseNotes(report: PreviewReport): string[] {
  const { subject, movedFrom, behind, deleted, matrix, stacksGone = [], notCompared = [] } = report;
  const [was, is] = [movedFrom ?? subject, subject].map(stackOfFile);
  const removal = is === undefined ? "mesos-matrix down" : "pulumi destroy";
  return [
    ...(behind === undefined ? [] : [behindNote(behind)]),
    ...(movedFrom === undefined ? [] : [`moved from ${movedFrom}`]),
    ...(was === undefined || is === undefined || was === is
      ? []
      : [
          `this assumes \`pulumi stack rename\`; if ${is} is a new stack instead, the cluster of ${was} keeps running`,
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
  return isStack === true
    ? ["`pulumi up` warns of these dangers, but does not refuse them."]
    : [`To apply it, confirm with \`--yes\` or in the config: \`confirm: [${open.join(", ")}]\``];
}

function matrixSummary(changes: readonly string[]): string {
  const counts = new Map<string, number>();
  for (const change of changes) counts.set(change, (counts.get(change) ?? 0) + 1);
  return [...counts].map(([change, number]) => `${count(number, "cell")} ${change}`).join(", ");
}
