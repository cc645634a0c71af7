import { isNumbered } from "../../config/drills/message-moment";
import { stepAxis } from "../../config/axes/axis-names";
import type { CellSpec } from "../../config/spec";

/** Whether a cell is a sweep's step at a later occurrence of its message. Only its own shard has it in its total. */
export function isLaterStep({ coordinates }: Pick<CellSpec, "coordinates">): boolean {
  return isNumbered(coordinates[stepAxis] ?? "");
}
