// Finds the edit that causes each reason, loss and danger of an update.
import type { DangerId } from "../../mesos/dangers";
import { layoutKeys } from "./edits/causes";
import { partName } from "./edits/part-names";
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
  // An agent has no reason of its own if it is only recreated with its Docker proxy.
  const explained = changes.map((change) =>
    change.reasons.length > 0
      ? change
      : { ...change, reasons: [{ what: "", key: "", edit: { follows: layoutKeys } }] },
  );
  const editOf = editsByReason(explained);
  const removesApp = (id: string): Attributed | undefined =>
    [...editOf].find(
      ([{ edit }]) => edit?.action?.startsWith("Remove") === true && edit.nodes?.includes(id),
    )?.[1];
  for (const { reasons, losses, dangers, consequences } of explained) {
    const own = reasons.toSorted((a, b) => weightOf(b) - weightOf(a));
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

/** Whether no key of the config sets what has changed. */
export function isDerived({ edit }: Reason): boolean {
  return edit?.follows !== undefined && edit.action === undefined && (edit.settings ?? []).length === 0;
}

function editsByReason(changes: readonly Change[]): Map<Reason, Attributed> {
  const edits = new Map<string, Attributed>();
  const editOf = new Map<Reason, Attributed>();
  const ownEdit = ({ subject, cluster }: Change, reason: Reason): Attributed => {
    const part = subject.slice(cluster === undefined ? 0 : `${cluster}: `.length);
    const { action } = reason.edit ?? {};
    const edit = edits.get(action ?? part) ?? newEdit(action ?? `Update ${partName(part)}`);
    edits.set(action ?? part, edit);
    edit.reasons.push(reason);
    return edit;
  };
  // A setting that follows from no other edit was edited itself. Only then is it known what the rest follows from.
  const turnOf = (reason: Reason): number =>
    Number(reason.edit?.follows !== undefined) + Number(isDerived(reason));
  const all = changes.flatMap((change) => change.reasons.map((reason) => ({ change, reason })));
  for (const { change, reason } of all.toSorted((a, b) => turnOf(a.reason) - turnOf(b.reason))) {
    const sibling = isDerived(reason)
      ? change.reasons.map((one) => editOf.get(one)).find(Boolean)
      : undefined;
    editOf.set(reason, causeOf(reason, [...edits.values()]) ?? sibling ?? ownEdit(change, reason));
  }
  return editOf;
}

function newEdit(action: string): Attributed {
  return { action, reasons: [], losses: [], dangers: new Set(), briefs: new Set(), partners: new Set() };
}

function causeOf({ edit }: Reason, edits: readonly Attributed[]): Attributed | undefined {
  const sets = (wanted: string, reason: Reason): boolean =>
    !isDerived(reason) &&
    [reason.key, ...(reason.edit?.settings ?? []).map(({ key }) => key)].some(
      (key) => key === wanted || key.startsWith(`${wanted}.`) || key.startsWith(`${wanted}[`),
    );
  return (edit?.follows ?? [])
    .map((wanted) => edits.find(({ reasons }) => reasons.some((reason) => sets(wanted, reason))))
    .find(Boolean);
}

/** If several edits change the same nodes, their losses go to the one that is the likeliest to cause them alone. */
function weightOf(reason: Reason): number {
  const { key, edit } = reason;
  if (key === "ttl" || key === "zookeeper.path") return 5;
  if (edit?.action !== undefined && /^target|^(?:masters|zookeeper)\.count$/.test(key)) return 4;
  if (/\.(?:resources|attributes|volumes|registry)$|^marathon\.(?:version|image)$/.test(key)) return 3;
  // Mesos takes these in its running container.
  if (/version$|(?:^|\.)flags\.|^timings$|\.count$/.test(key)) return 1;
  return isDerived(reason) ? 0 : 2;
}
