import { advise } from "../base/advice";
import { sum } from "../base/collections";
import { count, printableLines } from "../base/text";
import { type Row, rowsOf } from "../update/rows/rows";
import { rowLines } from "../update/rows/text";
import type { ClusterChange } from "../model/cluster-change";

type Risks = Pick<ClusterChange, "after" | "diff" | "dangers" | "tasksAtRisk">;

/** Where `up` has the cluster's settings from. */
interface Origin {
  readonly file: string | undefined;
  readonly hasOverrides?: boolean;
}

/**
 * Returns the error message that `up` prints when it refuses a dangerous change, or undefined if the config
 * confirms every risk.
 */
export function dangerRefusal(change: Risks, { file, hasOverrides = false }: Origin): string | undefined {
  if (change.dangers.length === 0) return undefined;
  const { lines, ids } = unconfirmed(change);
  // `preview` takes no options that override the file, so it would show another change.
  const review = file === undefined || hasOverrides ? "" : `review it with ${advise("preview", file)}; `;
  return [
    `this change to ${change.after.spec.name} is dangerous, so nothing was changed:`,
    ...lines,
    `${review}to apply it, pass --yes${file === undefined ? "" : ` or write confirm: [${ids}]`}`,
  ]
    .map(printableLines)
    .join("\n");
}

/** Lists the edits with whose losses `up` goes ahead, or returns undefined if there are none. */
export function acceptedLosses({ after, diff }: Pick<ClusterChange, "after" | "diff">): string | undefined {
  const lines = editLines(rowsOf(diff.changes).filter(({ losses }) => losses.length > 0));
  if (lines.length === 0) return undefined;
  return printableLines([`this update of ${after.spec.name} has losses:`, ...lines].join("\n"));
}

/**
 * Returns the warning that `pulumi preview` and `pulumi up` print for a dangerous change, or undefined if the
 * stack config has accepted every risk.
 * @param consent from `missingConsent`
 */
export function dangerWarning(change: Risks, consent?: string): string | undefined {
  if (change.dangers.length === 0) return undefined;
  const { lines, ids } = unconfirmed(change);
  return [
    `this change to ${change.after.spec.name} is dangerous:`,
    ...lines,
    consent === undefined
      ? `if that is intended, write confirm: [${ids}] to hide this warning`
      : `the update will refuse to delete stored data; ${confirmOnce(consent)}`,
  ]
    .map(printableLines)
    .join("\n");
}

/** Returns the error with which `pulumi up` refuses to delete stored data. @param consent from `missingConsent` */
export function dataRefusal(change: Risks, consent: string): string {
  return [
    `this change to ${change.after.spec.name} deletes stored data, so it was refused:`,
    ...unconfirmed(change).lines,
    confirmOnce(consent),
  ]
    .map(printableLines)
    .join("\n");
}

export function confirmOnce(consent: string): string {
  return `to confirm this one update: ${advise("pulumi", "up", "--config", `mesos-matrix:confirm=${consent}`)}`;
}

/**
 * Returns the summary that `pulumi preview` and `pulumi up` print, or undefined if nothing changes or
 * `dangerWarning` describes the change.
 */
export function changeSummary(change: Risks & Pick<ClusterChange, "before">): string | undefined {
  const { name, masters, agents } = change.after.spec;
  if (change.before?.applied === undefined) {
    const versions = new Set([masters, ...agents].map(({ version }) => version));
    const agentCount = sum(agents.map((group) => group.count));
    return `${name} is a new cluster: Mesos ${[...versions].join(", ")} with ${count(masters.count, "master")} and ${count(agentCount, "agent")}`;
  }
  const lines = change.dangers.length > 0 ? [] : editLines(rowsOf(change.diff.changes));
  return lines.length === 0 ? undefined : printableLines([`changes to ${name}:`, ...lines].join("\n"));
}

function editLines(rows: readonly Row[]): string[] {
  return rowLines(rows).map((line) => `  ${line}`);
}

/** Returns the lines that describe a dangerous change, and the ids that the user must add to `confirm`. */
function unconfirmed({ diff, dangers, tasksAtRisk }: Risks): { lines: string[]; ids: string } {
  const ids = dangers.map(({ id }) => id);
  const frameworks = ids.includes("tasks-lost") ? tasksAtRisk.map((line) => `  ${line}`) : [];
  const details = ids.map((id) => `details: ${advise("explain", id)}`);
  return { lines: [...editLines(rowsOf(diff.changes)), ...frameworks, ...details], ids: ids.join(", ") };
}
