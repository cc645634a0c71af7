// Ranks what an edit does, so that the worst rows come first and one line can sum them up.
import { count, plural } from "../../base/text";
import type { DangerId } from "../../mesos/dangers";
import { whyOfApp } from "../losses/apps";
import type { Holding, Loss } from "../../model/losses";

/** The singular and plural wording of each harm, most severe first. Certain harms rank above possible ones. */
export const harms = {
  deletesData: ["deletes data", "delete data"],
  endsTasks: ["ends tasks", "end tasks"],
  outage: ["interrupts the masters", "interrupt the masters"],
  mayDeleteData: ["may delete data", "may delete data"],
  unknown: ["may lose tasks or data", "may lose tasks or data"],
  dangerous: ["is dangerous", "are dangerous"],
  mayEndTasks: ["may end tasks", "may end tasks"],
  discardsFiles: ["discards a container's files", "discard containers' files"],
  replacesTasks: ["replaces an app's tasks", "replace apps' tasks"],
  resetsScaling: ["resets an app's scaling", "reset apps' scaling"],
  mayResetScaling: ["may reset an app's scaling", "may reset apps' scaling"],
  resetsAgents: ["resets an agent's state", "reset agents' state"],
} as const;

export type Harm = keyof typeof harms;

const order = Object.keys(harms) as Harm[];

const data: ReadonlySet<Holding> = new Set([
  "volume",
  "persistent-volumes",
  "app-volume",
  "app",
  "zookeeper-data",
  "registry",
  "marathon-state",
]);

export function harmOf({ what, certainty, why }: Loss): Harm {
  const isCertain = certainty === "certain";
  if (data.has(what)) return isCertain ? "deletesData" : "mayDeleteData";
  if (what === "anything") return "unknown";
  if (what === "files") return "discardsFiles";
  if (what === "app-scale") return isCertain ? "resetsScaling" : "mayResetScaling";
  if (!what.includes("tasks")) return "resetsAgents";
  if (!isCertain) return "mayEndTasks";
  const isReplaced = [whyOfApp.replaced, whyOfApp.restored, whyOfApp.newSecret].includes(why);
  return isReplaced ? "replacesTasks" : "endsTasks";
}

/** Lists the harm of an edit's losses and dangers, the worst first. */
export function harmsOf(losses: readonly Loss[], dangers: readonly DangerId[]): Harm[] {
  const found = new Set(losses.map(harmOf));
  for (const id of dangers) found.add(id === "quorum-loss" ? "outage" : "dangerous");
  return order.filter((harm) => found.has(harm));
}

/** Orders rows by their worst harm. A harmless one ranks last. */
export function rankOf([worst]: readonly Harm[]): number {
  return worst === undefined ? order.length : order.indexOf(worst);
}

/** Whether an edit has a danger, ends tasks or may delete data. */
export function isAlarming(found: readonly Harm[]): boolean {
  return rankOf(found) <= order.indexOf("dangerous");
}

/**
 * Sums up rows in at most 60 characters: `3 changes; 1 ends tasks and may delete data`.
 * @param isComplete whether everything was compared. Only then can it say that nothing is lost.
 */
export function harmSummary(rows: readonly { readonly harms: readonly Harm[] }[], isComplete = true): string {
  const total = count(rows.length, "change");
  const having = (harm: Harm): typeof rows => rows.filter((row) => row.harms.includes(harm));
  const found = order.filter((harm) => having(harm).length > 0);
  const [worst] = found;
  if (worst === undefined)
    return `${total}; ${isComplete ? "nothing is lost" : "losses cannot be ruled out"}`;
  const verb = (harm: Harm): string => plural(having(harm).length, harms[harm][0], harms[harm][1]);
  const clause = (harm: Harm): string => `${rows.length === 1 ? "it" : having(harm).length} ${verb(harm)}`;
  // A possible loss of data ranks below certain harm, but the summary must not hide it.
  const candidates: Harm[] = worst === "deletesData" ? ["endsTasks"] : ["mayDeleteData", "unknown"];
  const isCertain = rankOf(found) < order.indexOf("mayDeleteData");
  const second = candidates.find((harm) => isCertain && found.includes(harm));
  const ending = isComplete ? "" : "; more may be lost";
  if (second === undefined) return `${total}; ${clause(worst)}${ending}`;
  const areSameRows = rows.every((row) => row.harms.includes(worst) === row.harms.includes(second));
  const both = `${total}; ${clause(worst)}${areSameRows ? ` and ${verb(second)}` : `, ${clause(second)}`}`;
  return (
    [both + ending, both].find(({ length }) => length <= 60) ?? `${total}; ${clause(worst)}; more may be lost`
  );
}
