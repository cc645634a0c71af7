import { advise } from "../base/advice";
import { count, printableLines } from "../base/text";
import { keptLines, lossLines } from "../plan/changes/losses/text";
import type { Change } from "../plan/changes/types";
import type { ClusterChange } from "../plan/cluster-change";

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
    ...lossLines(change.diff.changes.flatMap(({ losses }) => losses)).map((line) => `    ${line}`),
    `${review}to apply it, pass --yes${file === undefined ? "" : ` or write confirm: [${ids}]`}`,
  ]
    .map(printableLines)
    .join("\n");
}

/** Lists the losses with which `up` goes ahead, or returns undefined if there are none. */
export function acceptedLosses({ after, diff }: Pick<ClusterChange, "after" | "diff">): string | undefined {
  const lines = lossLines(diff.changes.flatMap(({ losses }) => losses));
  if (lines.length === 0) return undefined;
  return printableLines(
    [`this update of ${after.spec.name}`, ...lines.map((line) => `  ${line}`)].join("\n"),
  );
}

/**
 * Returns the warning that `pulumi preview` and `pulumi up` print for a dangerous change, or undefined if the
 * stack config has accepted every risk.
 */
export function dangerWarning(change: Risks): string | undefined {
  if (change.dangers.length === 0) return undefined;
  const { lines, ids } = unconfirmed(change);
  return [
    `this change to ${change.after.spec.name} is dangerous:`,
    ...lines,
    ...change.diff.changes.filter((one) => isRisky(one, change)).flatMap(changeLines),
    `if that is intended, write confirm: [${ids}] to hide this warning`,
  ]
    .map(printableLines)
    .join("\n");
}

/**
 * Returns the summary that `pulumi preview` and `pulumi up` print for the changes that `dangerWarning` does not
 * describe, or undefined if there are none.
 */
export function changeSummary(change: Risks & Pick<ClusterChange, "before">): string | undefined {
  const { name, masters, agents } = change.after.spec;
  if (change.before?.applied === undefined) {
    const versions = new Set([masters, ...agents].map(({ version }) => version));
    const agentCount = agents.reduce((sum, group) => sum + group.count, 0);
    return `${name} is a new cluster: Mesos ${[...versions].join(", ")} with ${count(masters.count, "master")} and ${count(agentCount, "agent")}`;
  }
  const lines = change.diff.changes.filter((one) => !isRisky(one, change)).flatMap(changeLines);
  return lines.length === 0 ? undefined : printableLines([`changes to ${name}:`, ...lines].join("\n"));
}

function isRisky({ dangers }: Change, change: Risks): boolean {
  return change.dangers.some(({ id }) => dangers.includes(id));
}

function changeLines({ subject, reasons, consequences, losses, kept }: Change): string[] {
  return [
    `  ${subject}: ${reasons.map(({ what }) => what).join(", ")}`,
    ...[...lossLines(losses), ...keptLines(kept), ...consequences.map(({ text }) => text)].map(
      (line) => `    ${line}`,
    ),
  ];
}

/**
 * Returns a message line for each risk that the config does not confirm, and the ids that the user must add
 * to `confirm`.
 */
function unconfirmed({ dangers, tasksAtRisk }: Risks): { lines: string[]; ids: string } {
  const risks = dangers.flatMap(({ id, title }) => [
    `${title} (details: ${advise("explain", id)})`,
    ...(id === "tasks-lost" ? tasksAtRisk : []),
  ]);
  return { lines: risks.map((risk) => `  ! ${risk}`), ids: dangers.map(({ id }) => id).join(", ") };
}
