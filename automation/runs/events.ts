import type { LineBatch, Phase } from "../worker/protocol";
import type { CellResult } from "../report/report-types.generated";
import type { Judged } from "../report/judged-cell";

/**
 * What `onEvent` receives. Its `kind` is one of:
 * - `note`: a remark or warning about the run.
 * - `images`: progress on the images.
 * - `baseline`: progress on a drill's baseline.
 * - `prepared`: the work on later cells' images has ended for now.
 * - `started`: the first of `total` cells may start, and `slots` of them run at once.
 * - `phase`: a cell's progress. `output` has the lines that its test has just printed.
 * - `retry`: a cell starts again. The first retry is `attempt` 2.
 * - `lost`: a cell starts again because its machine has failed. That attempt does not count.
 * - `judged`: a cell's test has a verdict, which may still change while the cell is cleaned up.
 * - `finished`: a cell has its final `result`.
 * @example
 * ```ts
 * await runMatrix("matrix.yaml", {
 *   onEvent(event) {
 *     if (event.kind === "finished") console.log(event.result.displayName, event.result.verdict);
 *   },
 * });
 * ```
 */
export type RunEvent =
  | { readonly kind: "note"; readonly text: string }
  /** Reports progress on preparing the images. Those of later cells may be prepared while earlier cells run. */
  | { readonly kind: "images"; readonly text: string }
  /** Reports progress on the baselines. The baseline `cell` has a cluster until it `isOver`. */
  | { readonly kind: "baseline"; readonly text: string; readonly cell?: string; readonly isOver?: boolean }
  /** The work on later cells' images has ended for now. */
  | { readonly kind: "prepared" }
  /** The first cell may now start. */
  | { readonly kind: "started"; readonly run: string; readonly total: number; readonly slots: number }
  /** A cell did not pass and is being retried. `attempt` counts from 1, so the first retry is attempt 2. */
  | { readonly kind: "retry"; readonly cell: string; readonly attempt: number }
  | {
      readonly kind: "phase";
      readonly cell: string;
      readonly phase: Phase;
      readonly text: string;
      /** The newest lines that the test printed since the previous event. */
      readonly output?: LineBatch;
      /** Marks the first part of the phase `test`, in which the user's containers start. */
      readonly startsContainers?: boolean;
      /** The machine of `runOn` that runs the cell, or the hosts of its `target`. */
      readonly machine?: string;
    }
  /** A cell's machine has failed, so the cell will start again. That attempt does not count. */
  | {
      readonly kind: "lost";
      readonly cell: string;
      readonly machine: string;
      readonly problem?: string | undefined;
    }
  /** A cell's last attempt has its verdict. `finished` follows, and has the last word. */
  | { readonly kind: "judged"; readonly result: ShownVerdict }
  | { readonly kind: "finished"; readonly result: CellResult };

/** The part of a cell's result that its line on the terminal shows. */
export type ShownVerdict = Judged & Pick<CellResult, "displayName" | "seconds" | "reused" | "machine">;

/** Says that a cell starts again because of its machine. */
export function lostLine({ cell, machine, problem }: RunEvent & { kind: "lost" }): string {
  return problem === undefined
    ? `${cell}: lost with ${machine}, and will start again`
    : `${cell}: will start again, because ${problem}`;
}

/** Displays a run on standard error. */
export interface RunView {
  show(event: RunEvent): void;
  close(): void;
}
