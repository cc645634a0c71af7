// Arranges an update by the user's edits. The terminal, the comment, the refusal of `up` and Pulumi's diagnostics all print
// these rows, and add no judgement to them.
import { groupBy } from "../../base/collections";
import { capitalized, clip } from "../../base/text";
import type { Loss } from "../../model/losses";
import type { Change, ChangedKey } from "../../model/changes";
import { type Attributed, attributed } from "./attribution";
import { effectSentences } from "./effects";
import { type Harm, harmsOf, isAlarming, rankOf } from "./harm";

/** One edit, with everything that follows from it. Each text may contain user input. */
export interface Row {
  /** What the edit does, beginning with a verb: `Remove agent-3`. */
  readonly action: string;
  /** The changed keys, as many as fit on two lines. */
  readonly settings: readonly ChangedKey[];
  /** How many more keys have changed. */
  readonly moreSettings: number;
  /** What happens, in whole sentences, the worst first. */
  readonly effects: readonly string[];
  /** The worst first. Empty if nothing is lost. */
  readonly harms: readonly Harm[];
  /** Whether it has a danger, ends tasks or may delete data. */
  readonly isAlarming: boolean;
  /** Each loss of the update is in exactly one row. */
  readonly losses: readonly Loss[];
}

/** Returns one row for each edit, the most harmful first. */
export function rowsOf(changes: readonly Change[]): Row[] {
  const clusters = groupBy(changes, ({ cluster = "" }) => cluster);
  const namesClusters = [...clusters.keys()].filter(Boolean).length > 1;
  return [...clusters]
    .flatMap(([cluster, own]) =>
      attributed(own).map((edit) => rowOf(edit, namesClusters && cluster !== "" ? `${cluster}: ` : "")),
    )
    .sort((a, b) => rankOf(a.harms) - rankOf(b.harms));
}

/** A row's first part fits on two lines of 80 columns if its action and its settings have this many characters. */
const room = 130;

/** An ellipsis stands for the lesser effects that would make a row's sentences longer than three such lines. */
const effectRoom = 200;

function rowOf({ action, reasons, losses, dangers, briefs, partners }: Attributed, prefix: string): Row {
  const all = reasons.flatMap(
    (reason) =>
      reason.edit?.settings ?? (reason.edit === undefined ? { key: "", to: clip(reason.what, 80) } : []),
  );
  const distinct = [...new Map(all.map((setting) => [JSON.stringify(setting), setting])).values()];
  let length = prefix.length + action.length;
  const settings = distinct.filter(({ key, from = "", to = "", how = "" }, i) => {
    length += key.length + from.length + to.length + how.length + 5;
    return i === 0 || length <= room;
  });
  const harms = harmsOf(losses, [...dangers]);
  // A part that no edit explains needs no note if its row has an edit too.
  const own = reasons.filter(({ edit }) => edit?.follows === undefined);
  const notes = (own.length > 0 ? own : reasons).flatMap(({ edit }) => edit?.note ?? []);
  const { grave, lesser } = effectSentences(losses, [...dangers], action);
  let used = [...grave, ...new Set(notes)].join(" ").length;
  const fitting = [...lesser, ...[...briefs].map(capitalized)].filter((sentence, i) => {
    used += sentence.length + 1;
    return used <= effectRoom || (i === 0 && grave.length === 0);
  });
  // An empty row would read as harmless, although the edit may cause the same on its own.
  const partner = [...partners].find((other) => other.losses.length + other.dangers.size > 0);
  const shared =
    partner && grave.length + fitting.length === 0
      ? [`Its effects are listed under "${partner.action}".`]
      : [];
  const more = fitting.length < lesser.length ? ["…"] : [];
  const effects = [...grave, ...fitting, ...shared, ...new Set(notes), ...more];
  return {
    action: prefix + action,
    settings,
    moreSettings: distinct.length - settings.length,
    effects,
    harms,
    isAlarming: isAlarming(harms),
    losses,
  };
}
