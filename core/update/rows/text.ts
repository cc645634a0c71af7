import type { ChangedKey } from "../../model/changes";
import type { Row } from "./rows";

/** How a format shows a key or a value, and the arrow between two values. */
export interface Marks {
  readonly quote: (text: string) => string;
  readonly arrow: string;
}

const plain: Marks = { quote: (text) => text, arrow: "->" };

/** Formats rows as plain text. The lines may contain user input. */
export function rowLines(rows: readonly Row[]): string[] {
  return rows.flatMap((row) => [
    `${row.isAlarming ? "!" : "*"} ${row.action}${settingsText(row)}`,
    ...(row.effects.length === 0 ? [] : [`    ${row.effects.join(" ")}`]),
  ]);
}

/** Returns what follows a row's action: ` (instances 2 -> 4, mem 64 -> 128)`. */
export function settingsText({ settings, moreSettings }: Row, marks = plain): string {
  const shown = settings.map((setting) => settingText(setting, marks)).join(", ");
  return shown === "" ? "" : ` (${shown}${moreSettings === 0 ? "" : ` and ${moreSettings} more`})`;
}

function settingText({ key, from, to, how }: ChangedKey, { quote, arrow }: Marks): string {
  if (key === "") return quote(to ?? "");
  if (from !== undefined && to !== undefined) return `${quote(key)} ${quote(from)} ${arrow} ${quote(to)}`;
  if (to !== undefined) return how === "added" ? `${quote(key)} gains ${quote(to)}` : quote(`${key}: ${to}`);
  return from === undefined ? `${quote(key)} ${how ?? "changed"}` : `${quote(key)} ${quote(from)} removed`;
}
