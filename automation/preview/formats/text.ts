import { indented, printableLines } from "../../../core/base/text";
import { rowLines } from "../../../core/update/rows/text";
import type { MatrixPreview, PreviewReport } from "../report";
import { detailSections } from "./details";
import { baseLines, baseNotes, cautionsOf, dangerRemedies, previewHeadline, previewRows } from "./summary";

/** Formats a preview for a terminal, with control characters escaped. */
export function textPreview(report: PreviewReport, { verbose = false } = {}): string {
  const rows = previewRows(report);
  const details = verbose && report.cluster !== undefined ? detailSections(report.cluster) : [];
  const footer = [
    ...baseLines(report),
    ...(verbose || rows.length === 0 ? [] : ["--verbose shows flags, steps and notes."]),
  ];
  const lines = [
    previewHeadline(report),
    ...report.doubts.map((doubt) => `incomplete information: ${doubt}`),
    ...baseNotes(report),
    ...report.problems,
    ...rowLines(rows),
    ...(report.matrix === undefined ? [] : matrixLines(report.matrix)),
    ...cautionsOf(report),
    ...dangerRemedies(report).map((line) => line.replaceAll("`", "")),
    ...(footer.length === 0 ? [] : [footer.join(" ")]),
    ...details.flatMap((section) => ["", ...section]),
  ];
  return `${printableLines(lines.join("\n"))}\n`;
}

function matrixLines({ cells }: MatrixPreview): string[] {
  return cells.flatMap(({ cell, change, why }) => [
    `  ${change}: ${cell}`,
    ...why.map((line) => indented(indented(line))),
  ]);
}
