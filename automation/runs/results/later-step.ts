// Pure.
import { isNumbered } from "../../../core/drills/message-moment";
import type { CellSpec } from "../../../core/model/spec/spec";
import { stepAxis } from "../../../core/model/spec/drill-spec";

/** Whether a cell is a sweep's step at a later occurrence of its message. Only its own shard has it in its total. */
export function isLaterStep({ coordinates }: Pick<CellSpec, "coordinates">): boolean {
  return isNumbered(coordinates[stepAxis] ?? "");
}
