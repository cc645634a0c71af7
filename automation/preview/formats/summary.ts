import type { Operation } from "../../../core/plan/changes/types";
import { count } from "../../../core/plan/changes/wording";
import { isEmpty, type PreviewReport } from "../report";

/** The symbol for each operation, the same as in Pulumi's preview. */
export const signs: Readonly<Record<Operation, string>> = {
  create: "+",
  replace: "±",
  update: "~",
  delete: "-",
};

/** Summarises a preview in one sentence. The result may contain user input. */
export function headline(report: PreviewReport): string {
  const { subject, against, cluster, problems } = report;
  if (problems.length > 0) return `${subject}: ${count(problems.length, "problem")}`;
  const about = `${subject} against ${against}`;
  const found = findings(report);
  if (report.changedProgram !== undefined)
    return `${about}: the program changed, and was not run${found === undefined ? "" : `; the config alone: ${found}`}`;
  if (cluster?.unknown !== undefined)
    return `${about}: ${count(cluster.unknown.length, "cluster")} unknown until the update${found === undefined ? "" : `; otherwise ${found}`}`;
  if (found !== undefined) return `${about}: ${found}`;
  if (!isEmpty(report)) return `${about}: changes cannot be ruled out`;
  const skipped = report.notCompared?.length ?? 0;
  return skipped === 0
    ? `${about}: no change`
    : `${about}: the same, except for ${count(skipped, "path")} not compared`;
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
export function baseNotes({ movedFrom, notCompared = [] }: PreviewReport): string[] {
  return [
    ...(movedFrom === undefined ? [] : [`moved from ${movedFrom}`]),
    ...notCompared.map((path) => `not compared: ${path}`),
  ];
}

function matrixSummary(changes: readonly string[]): string {
  const counts = new Map<string, number>();
  for (const change of changes) counts.set(change, (counts.get(change) ?? 0) + 1);
  return [...counts].map(([change, number]) => `${count(number, "cell")} ${change}`).join(", ");
}
