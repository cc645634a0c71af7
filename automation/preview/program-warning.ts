import * as pulumi from "@pulumi/pulumi";
import { reviewCluster } from "../../config/compatibility/review";
import { printable } from "../../config/problems/wording";
import type { ClusterSpec } from "../../config/spec";
import { changesBetween } from "../../plan/changes/changes";
import type { PreparedCluster } from "../../plan/prepared-cluster";
import type { ClusterPlan } from "../../plan/types";
import { planIn } from "../inventory/deployed-plan";
import { ownState } from "../pulumi/program-state";
import { dangersOf } from "./dangers";
import { canRead } from "./deployed";

/**
 * Has `pulumi preview` and `pulumi up` warn of what a change puts at risk, as our own preview does. It takes the plan
 * that the program has made anyway, and never keeps an update from going on.
 */
export async function warnOfDangers({ spec, plan }: PreparedCluster): Promise<void> {
  try {
    const text = dangerWarning(spec, planIn(await ownState(), spec.name), plan);
    if (text !== undefined) await pulumi.log.warn(text);
  } catch (error) {
    await pulumi.log.debug(`the dangers of this change are not known: ${String(error)}`);
  }
}

/**
 * What to say of the dangers that the spec does not confirm; undefined where there are none.
 * @param before the plan that the stack keeps of its last update; without one nothing is known
 */
export function dangerWarning(
  spec: ClusterSpec,
  before: ClusterPlan | undefined,
  after: ClusterPlan,
): string | undefined {
  if (before === undefined || !canRead(before)) return undefined;
  const { changes } = changesBetween(before, after);
  const open = dangersOf(changes, reviewCluster(spec)).filter(({ id }) => !spec.confirm.includes(id));
  if (open.length === 0) return undefined;
  const risky = changes.filter(({ dangers }) => open.some(({ id }) => dangers.includes(id)));
  return [
    `this change of ${spec.name} is dangerous:`,
    ...open.map(({ id, title, fact }) => `  ! ${title} (${id}): ${fact}`),
    ...risky.flatMap(({ subject, reasons, consequences }) => [
      `  ${subject}: ${reasons.map(({ what }) => what).join(", ")}`,
      ...consequences.map(({ text }) => `    ${text}`),
    ]),
    `if that is intended, write confirm: [${open.map(({ id }) => id).join(", ")}] to hide this warning`,
  ]
    .map(printable)
    .join("\n");
}
