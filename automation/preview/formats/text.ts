import { noteLine } from "../../../core/config/compatibility/review";
import { count, indented, printableLines } from "../../../core/base/text";
import type { Change } from "../../../core/plan/changes/types";
import type { PulumiOperation } from "../pulumi";
import { type ClusterPreview, isEmpty, type MatrixPreview, type PreviewReport } from "../report";
import { baseNotes, dangerRemedies, effectLines, previewHeadline, operationSigns } from "./summary";

/** Formats a preview for a terminal, with control characters escaped. */
export function textPreview(report: PreviewReport): string {
  const lines = [
    previewHeadline(report),
    ...report.doubts.map((doubt) => `incomplete information: ${doubt}`),
    ...baseNotes(report),
    ...report.problems,
    ...(report.cluster === undefined ? [] : clusterLines(report.cluster, isEmpty(report))),
    ...dangerRemedies(report).flatMap((line) => ["", line.replaceAll("`", "")]),
    ...(report.matrix === undefined ? [] : matrixLines(report.matrix)),
  ];
  return `${printableLines(lines.join("\n"))}\n`;
}

function clusterLines(cluster: ClusterPreview, empty: boolean): string[] {
  const { changes, steps, notes, remarks, pulumi } = cluster;
  return [
    ...changes.flatMap((change) => ["", ...changeLines(change, cluster)]),
    ...(steps.length === 0 ? [] : ["", "In this order:", ...steps.map((step, i) => `  ${i + 1}. ${step}`)]),
    ...(notes.length + remarks.length === 0 ? [] : ["", "Notes:"]),
    ...notes.map((note) => indented(`${note.allowed ? "" : `${note.verdict}: `}${noteLine(note)}`)),
    ...remarks.map((remark) => `  ${remark}`),
    ...(pulumi === undefined || empty ? [] : ["", ...pulumiLines(pulumi)]),
  ];
}

function changeLines(change: Change, { dangers }: ClusterPreview): string[] {
  const { subject, reasons, touched } = change;
  return [
    subject,
    ...reasons.map(({ what, key }) => `  ${what}   (${key})`),
    ...touched.map(({ operation, key }) => `  ${operationSigns[operation]} ${key}`),
    ...dangers
      .filter(({ id }) => change.dangers.includes(id))
      .map(({ id, title, confirmed }) => `  ! ${title} (${id}${confirmed ? ", confirmed" : ""})`),
    ...effectLines(change, "frameworks: ".length).map((line) => `  ${line}`),
  ];
}

function pulumiLines(pulumi: readonly PulumiOperation[]): string[] {
  return [
    `Pulumi would change ${count(pulumi.length, "resource")}:`,
    ...pulumi.map(
      ({ operation, type, name, properties }) =>
        `  ${operationSigns[operation]} ${type} ${name}${properties.length === 0 ? "" : ` [${properties.join(", ")}]`}`,
    ),
  ];
}

function matrixLines({ cells }: MatrixPreview): string[] {
  return cells.flatMap(({ cell, change, why }) => [
    `  ${change}: ${cell}`,
    ...why.map((line) => indented(indented(line))),
  ]);
}
