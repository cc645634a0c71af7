// Pure.
import { releasedId } from "../../legacy/data/warning-ids";
import type { CellResult, WarningId } from "./report-types.generated";

/** Something that went wrong in a cell without changing its verdict. Code reads the id, and people read the text. */
export interface Warning {
  readonly id: WarningId;
  readonly text: string;
}

type WarningFields = Pick<CellResult, "warnings" | "warningIds">;

export function warningsWith(id: WarningId, texts: string | readonly string[] | undefined): Warning[] {
  return [texts ?? []].flat().map((text) => ({ id, text }));
}

/** Returns the fields in which a cell's result stores its warnings. A repeated warning is stored once. */
export function warningFields(warnings: readonly Warning[]): WarningFields {
  const ids = new Map(warnings.map(({ id, text }) => [text, id]));
  return { warnings: [...ids.keys()], warningIds: [...ids.values()] };
}

export function warningsOf({ warnings, warningIds }: WarningFields): Warning[] {
  return warnings.map((text, i) => ({ id: warningIds?.[i] ?? releasedId(text), text }));
}

/** Returns the texts of a cell's warnings that have this id. */
export function warningTexts(cell: WarningFields, wanted: WarningId): string[] {
  return warningsOf(cell).flatMap(({ id, text }) => (id === wanted ? text : []));
}
