import { isNumbered } from "../../core/config/drills/message-moment";
import type { CellSpec } from "../../core/config/spec";
import { stepAxis } from "../../core/config/drills/drill-spec";

/** Whether a cell is a sweep's step at a later occurrence of its message. Only its own shard has it in its total. */
export function isLaterStep({ coordinates }: Pick<CellSpec, "coordinates">): boolean {
  return isNumbered(coordinates[stepAxis] ?? "");
}
