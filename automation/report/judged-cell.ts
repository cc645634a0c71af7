// What a run knows about a cell once it has its verdict. Pure.
import type { CellResult } from "./report-types.generated";

/** A verdict, with its reason and exit code. */
export type Judged = Pick<CellResult, "verdict" | "reason" | "exitCode" | "untested" | "unverified">;

/** A cell, and the folder of its run. */
export interface StoredCell {
  readonly cell: CellResult;
  readonly out: string;
}

/** Whether a verdict is a pass, at the first try or not. */
export function isPass({ verdict }: Pick<CellResult, "verdict">): boolean {
  return verdict === "passed" || verdict === "flaky";
}
