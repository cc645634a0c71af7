import type { RunEvent } from "../runs/events";
import type { PublicRunOptions } from "../runs/run-options";
import type { Selection } from "../runs/selection/selection";
import {
  abortSignal,
  callback,
  choice,
  wholeNumber,
  flag,
  isWhole,
  type ArgumentKind,
  listOf,
  objectOf,
  seconds,
  text,
} from "../../core/system/argument-checks";
import { isMapping } from "../../core/base/json";
import type { MatrixSettings } from "./matrix-settings.generated";

/** The options of {@link runMatrix}. */
export interface RunMatrixOptions extends Omit<PublicRunOptions, "idleTimeout"> {
  /**
   * How many times a cell that did not pass is retried, as with `--retry`.
   * @default 0
   */
  readonly retry?: number;
  /**
   * How long an unused cluster is kept if `reuse` is set: seconds, or a time such as `"5m"`.
   * @default 30 minutes
   */
  readonly idleTimeout?: number | string | undefined;
  /**
   * The machines that run the cells, such as `{ kind: "ssh", hosts: ["lab1", "lab2"] }`. `"local"` is this machine.
   * @default the matrix's `runOn`
   */
  readonly runOn?: MatrixSettings["runOn"];
  /**
   * With `terminal`, the run behaves like `mesos-matrix run`: it prints progress to stderr and a summary to stdout. On
   * Ctrl-C it cleans up, and resolves with `exitCode` 130. `verbose` adds the tests' output. Whatever the reporter,
   * every run writes `junit.xml` in `report.out`.
   * @default "silent"
   */
  readonly reporter?: "silent" | "terminal" | "verbose";
  /**
   * Receives the run's progress, and each cell's result as soon as it is known.
   * @default none
   */
  readonly onEvent?: (event: RunEvent) => void;
}

export const runReport: ArgumentKind = {
  wanted: "the awaited result of runMatrix, or that of readReport",
  accepts: (value) =>
    isMapping(value) &&
    Array.isArray(value.cells) &&
    value.cells.every((cell) => isMapping(cell) && "verdict" in cell) &&
    "exitCode" in value,
};

export const runOptions = objectOf<RunMatrixOptions>({
  reporter: choice(["silent", "terminal", "verbose"]),
  select: objectOf<Selection>({
    only: listOf(text),
    failedIn: runReport,
    shard: {
      wanted: "{ index, count }, with an index from 1 to count",
      accepts: (value) => isMapping(value) && isWhole(value.index, 1) && isWhole(value.count, value.index),
    },
  }),
  concurrency: {
    wanted: 'a whole number from 1, or "auto"',
    accepts: (value) => value === "auto" || (typeof value === "number" && value > 0),
  },
  runOn: {
    wanted: '"local", or a target such as { kind: "ssh", hosts: ["lab1"] }',
    accepts: (value) => typeof value === "string" || isMapping(value),
  },
  lookAhead: choice(["auto", "always", "never"]),
  timings: {
    wanted: "a Map from the cells' names to seconds",
    accepts: (value) => isMapping(value) && callback.accepts(value.get),
  },
  retry: wholeNumber,
  keep: choice(["never", "on-failure", "always"]),
  reuse: flag,
  idleTimeout: seconds,
  failFast: flag,
  strict: flag,
  refreshImages: flag,
  out: text,
  onEvent: callback,
  signal: abortSignal,
});
