// The part of a preview that the comment folds away, and that the terminal prints with `--verbose`. It is arranged by the
// parts of the cluster.
import { indented } from "../../../core/base/text";
import { keptLines, lossLines } from "../../../core/update/losses/text";
import type { Change, Operation, Reason } from "../../../core/model/changes";
import type { PulumiOperation } from "../pulumi";
import type { ClusterPreview } from "../report";
import { noteLine } from "../../../core/model/spec/rule";

/** The symbol for each operation, the same as in Pulumi's preview. */
const signs: Readonly<Record<Operation, string>> = { create: "+", replace: "±", update: "~", delete: "-" };

/** Returns sections of lines, which may contain user input. */
export function detailSections(cluster: ClusterPreview): string[][] {
  const { changes, steps, notes, remarks, pulumi = [] } = cluster;
  const section = (title: string, lines: readonly string[]): string[][] =>
    lines.length === 0 ? [] : [[title, ...lines.flatMap((line) => indented(line).split("\n"))]];
  return [
    ...changes.flatMap((change) => section(change.subject, changeLines(change, cluster))),
    ...section(
      "In this order:",
      steps.map((step, i) => `${i + 1}. ${step}`),
    ),
    ...section("Notes:", [
      ...notes.map((note) => `${note.allowed ? "" : `${note.verdict}: `}${noteLine(note)}`),
      ...remarks,
    ]),
    ...section(
      "Pulumi would change these resources, besides those that record the update:",
      changes.length === 0 ? [] : pulumi.map(pulumiLine),
    ),
  ];
}

function changeLines(change: Change, { dangers }: ClusterPreview): string[] {
  const { reasons, touched, losses, consequences, kept } = change;
  const effects = [
    ...lossLines(losses),
    ...consequences.map(({ about, text }) => `${`${about}:`.padEnd("frameworks: ".length)} ${text}`),
    ...keptLines(kept),
  ];
  return [
    ...reasons.map(reasonLine),
    ...touched.map(({ operation, key }) => `${signs[operation]} ${key}`),
    ...dangers
      .filter(({ id }) => change.dangers.includes(id))
      .map(({ id, title, confirmed }) => `! ${title} (${id}${confirmed ? ", confirmed" : ""})`),
    ...(effects.length === 0 ? ["no effect on anything that runs"] : effects),
  ];
}

function reasonLine({ what, key }: Reason): string {
  return key.startsWith("nothing:") ? what : `${what}   (${key})`;
}

function pulumiLine({ operation, type, name, properties }: PulumiOperation): string {
  return `${signs[operation]} ${type} ${name}${properties.length === 0 ? "" : ` [${properties.join(", ")}]`}`;
}
