import { isNumbered } from "../../core/config/drills/message-moment";
import { stepAxis } from "../../core/config/axes/axis-names";
import type { CellSpec } from "../../core/config/spec";

/** Whether a cell is a sweep's step at a later occurrence of its message. Only its own shard has it in its total. */
export function isLaterStep({ coordinates }: Pick<CellSpec, "coordinates">): boolean {
  return isNumbered(coordinates[stepAxis] ?? "");
}
