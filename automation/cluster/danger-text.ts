import { printableLines } from "../../config/problems/wording";
import type { Danger } from "../../mesos/dangers";
import type { ClusterChange } from "../../plan/cluster-change";

type Risks = Pick<ClusterChange, "after" | "diff" | "dangers" | "tasksAtRisk">;

/**
 * Returns the error message that `up` prints when it refuses a dangerous change, or undefined if the config
 * confirms every risk.
 */
export function dangerRefusal(change: Risks): string | undefined {
  const { lines, ids } = unconfirmed(change);
  if (lines.length === 0) return undefined;
  const what = change.dangers.length > 0 ? "is dangerous" : "ends tasks";
  return [
    `this change to ${change.after.spec.name} ${what}, so nothing was changed:`,
    ...lines,
    `review it with mesos-matrix preview; to apply it, pass --yes or write confirm: [${ids}]`,
  ]
    .map(printableLines)
    .join("\n");
}

/**
 * Returns the warning that `pulumi preview` and `pulumi up` print for a dangerous change, or undefined if the
 * stack config has accepted every risk.
 */
export function dangerWarning(change: Risks): string | undefined {
  const { lines, ids } = unconfirmed(change);
  if (lines.length === 0) return undefined;
  const risky = change.diff.changes.filter(({ dangers }) =>
    change.dangers.some(({ id }) => dangers.includes(id)),
  );
  return [
    `this change to ${change.after.spec.name} is dangerous:`,
    ...lines,
    ...risky.flatMap(({ subject, reasons, consequences }) => [
      `  ${subject}: ${reasons.map(({ what }) => what).join(", ")}`,
      ...consequences.map(({ text }) => `    ${text}`),
    ]),
    `if that is intended, write confirm: [${ids}] to hide this warning`,
  ]
    .map(printableLines)
    .join("\n");
}

/**
 * Returns a message line for each risk that the config does not confirm, and the ids that the user must add
 * to `confirm`.
 */
function unconfirmed({ after, dangers, tasksAtRisk }: Risks): { lines: string[]; ids: string } {
  const tasks = after.spec.confirm.includes("tasks-lost") ? [] : tasksAtRisk;
  const ids = new Set<Danger["id"]>(dangers.map(({ id }) => id));
  if (tasks.length > 0) ids.add("tasks-lost");
  const risks = [
    ...dangers.map(({ id, title }) => `${title} (details: mesos-matrix explain ${id})`),
    ...tasks,
  ];
  return { lines: risks.map((risk) => `  ! ${risk}`), ids: [...ids].join(", ") };
}
