import type { CellSpec } from "../model/spec/spec";
import { isAtMessage } from "../model/spec/drill-spec";

/** Whether a cell's test first runs twice without a fault. */
export function needsBaseline({ drill, refused }: CellSpec): boolean {
  if (drill === undefined || refused.length > 0) return false;
  return drill.when === "every" || (isAtMessage(drill.when) && drill.waive?.includes("outcome") !== true);
}
