// Gives each loss and danger of an update to one of its edits.
import type { DangerId } from "../../mesos/dangers";
import { partName } from "./part-names";
import type { Loss } from "../../model/losses";
import type { Change, Reason } from "../../model/changes";

/** An edit, with everything that belongs to it. */
export interface Attributed {
  readonly action: string;
  readonly reasons: Reason[];
  readonly losses: Loss[];
  readonly dangers: Set<DangerId>;
  readonly briefs: Set<string>;
  /** The other edits that change the same containers, and that were given the effects. */
  readonly partners: Set<Attributed>;
}

/** @param changes those of one cluster */
export function attributed(changes: readonly Change[]): Attributed[] {
  const editOf = editsByReason(changes);
  const removesApp = (id: string): Attributed | undefined =>
    [...editOf].find(
      ([{ edit }]) => edit?.action?.startsWith("Remove") === true && edit.nodes?.includes(id),
    )?.[1];
  for (const { subject, reasons, losses, dangers, consequences } of changes) {
    const own = reasons.toSorted((a, b) => weightOf(b, subject) - weightOf(a, subject));
    const general = own.flatMap((reason) =>
      reason.edit?.nodes === undefined ? (editOf.get(reason) ?? []) : [],
    );
    const main = general[0] ?? own.map((reason) => editOf.get(reason))[0];
    if (main === undefined) continue;
    for (const other of general) if (other !== main) other.partners.add(main);
    for (const loss of losses) {
      const { what, node = "", danger } = loss;
      const naming = own.find(({ edit }) => edit?.nodes?.includes(node));
      const edit =
        (naming && editOf.get(naming)) ?? (what.startsWith("app") ? removesApp(node) : undefined) ?? main;
      edit.losses.push(loss);
      if (danger !== undefined) edit.dangers.add(danger);
    }
    for (const id of dangers) if (losses.every(({ danger }) => danger !== id)) main.dangers.add(id);
    for (const { brief } of consequences) if (brief !== undefined) main.briefs.add(brief);
  }
  return [...new Set(editOf.values())];
}

function editsByReason(changes: readonly Change[]): Map<Reason, Attributed> {
  const edits = new Map<string, Attributed>();
  const editOf = new Map<Reason, Attributed>();
  for (const { subject, cluster, reasons } of changes) {
    const part = subject.slice(cluster === undefined ? 0 : `${cluster}: `.length);
    for (const reason of reasons) {
      const { action = `Update ${partName(part)}` } = reason.edit ?? {};
      const edit = edits.getOrInsertComputed(action, newEdit);
      edit.reasons.push(reason);
      editOf.set(reason, edit);
    }
  }
  return editOf;
}

function newEdit(action: string): Attributed {
  return { action, reasons: [], losses: [], dangers: new Set(), briefs: new Set(), partners: new Set() };
}

/** If several edits change the same nodes, their losses go to the one that is the likeliest to cause them alone. */
function weightOf({ key, edit }: Reason, subject: string): number {
  if (key === "ttl" || key === "zookeeper.path") return 5;
  const voters = /^(masters|zookeeper)\.count$/.exec(key)?.[1];
  if (key.startsWith("target") || (voters !== undefined && subject.endsWith(voters))) return 4;
  if (/\.(?:resources|attributes|volumes|registry)$|^marathon\.(?:version|image)$/.test(key)) return 3;
  // Mesos takes these in its running container.
  if (/version$|(?:^|\.)flags\.|^timings$|\.count$/.test(key)) return 1;
  return edit?.follows === undefined ? 2 : 0;
}
