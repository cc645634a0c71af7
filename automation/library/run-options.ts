import type { ReleasedEvent } from "../runs/events";
import type { InternalRunOptions, PublicRunOptions } from "../runs/run-options";
import type { Selection } from "../runs/selection/selection";
import {
  abortSignal,
  callback,
  choice,
  wholeNumber,
  flag,
  internal,
  isWhole,
  type ArgumentKind,
  listOf,
  objectOf,
  seconds,
  text,
} from "../../core/system/argument-checks";
import { matrixFileSchema } from "../../core/config/files/file-schema";
import { meantBy } from "../../core/validation/other-words";
import { literal, withLiterals } from "../../core/validation/script-hints";
import { entryFor } from "../../core/validation/unknown-key";
import { isMapping } from "../../core/base/json";
import type { MatrixSettings } from "./matrix-settings.generated";

/** The options of {@link runMatrix}. */
export interface RunMatrixOptions extends Omit<PublicRunOptions, "idleTimeout"> {
  /**
   * How many times a cell that did not pass is retried, as with `--retry`. `retries` is another name for it.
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
  readonly onEvent?: (event: ReleasedEvent) => void;
}

/**
 * @deprecated Use `RunMatrixOptions`.
 * @hidden
 */
export interface RunOptions extends RunMatrixOptions, InternalRunOptions {
  readonly idleTimeout?: number | undefined;
}

export const runReport: ArgumentKind = {
  wanted: "the awaited result of runMatrix, or that of readReport",
  accepts: (value) =>
    isMapping(value) &&
    Array.isArray(value.cells) &&
    value.cells.every((cell) => isMapping(cell) && "verdict" in cell) &&
    "exitCode" in value,
};

const reporter = choice(["silent", "terminal", "verbose"]);
const writtenReports = "every run writes junit.xml in report.out, and formatReport returns other formats";

export const runOptions = objectOf<RunMatrixOptions & InternalRunOptions>(
  {
    reporter: { ...reporter, wanted: `${reporter.wanted}; ${writtenReports}` },
    select: objectOf<Selection>(
      {
        only: listOf(text),
        failedIn: runReport,
        shard: {
          wanted: "{ index, count }, with an index from 1 to count",
          accepts: (value) =>
            isMapping(value) && isWhole(value.index, 1) && isWhole(value.count, value.index),
        },
      },
      {},
      (axis, value) => (isMapping(value) ? undefined : `write only: ${patterns(axis, value)} instead`),
    ),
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
    retries: wholeNumber,
    keep: choice(["never", "on-failure", "always"]),
    reuse: flag,
    idleTimeout: seconds,
    failFast: flag,
    strict: flag,
    refreshImages: flag,
    out: text,
    onEvent: callback,
    signal: abortSignal,
    confirm: internal,
    first: internal,
    earlier: internal,
    hostsProgram: internal,
    onFolder: internal,
    onBuilt: internal,
    superseded: internal,
    giveUp: internal,
  },
  {
    only: 'write select: { only: ["mesos=1.11.0"] }',
    shard: "write select: { shard: { index: 1, count: 2 } }",
    rerun: "write select: { failedIn: report }",
    dryRun: "call readMatrixFile or matrixSpec instead, which return the cells and start nothing",
    junit: writtenReports,
    format: writtenReports,
    onProgress: 'pass onEvent, or reporter: "terminal" to print the progress',
  },
  (key, value) => {
    if (meantBy(key, ["mesos"]).length > 0)
      return `write select: { only: ${patterns("mesos", value)} } instead, which chooses among the matrix's cells`;
    const entry = entryFor(key, value, matrixFileSchema.shape.test);
    return entry && withLiterals(`move it below test in the matrix, as ${entry}`);
  },
);

function patterns(axis: string, values: unknown): string {
  return literal([values].flat().map((value) => `${axis}=${typeof value === "string" ? value : "..."}`));
}
