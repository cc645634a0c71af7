import { addAbortListener } from "node:events";
import { forThisShell, rethrowForThisShell } from "../../core/system/invocation";
import { loadMatrixFile } from "../../core/config/files/load";
import { ConfigError, type Problem } from "../../core/validation/problem";
import type { MatrixSpec } from "../../core/model/spec/spec";
import type { RunReport } from "../report/report-types.generated";
import { asReleased, asReleasedMatrix, type ReleasedMatrix } from "../../legacy/api/matrix-types";
import { runMatrixSpec } from "../runs/run";
import type { RunnerOptions } from "../runs/run-options";
import { ignoreBrokenPipes, Interruption } from "../terminal/interruption";
import { runWithProgress } from "../terminal/run-with-progress";
import { leftoverLines, summaryFor } from "../terminal/summary";
import { widthOf, wrapped } from "../terminal/wrap";
import {
  argumentProblem,
  checkArgument,
  inSeconds,
  mustAwait,
  text,
} from "../../core/system/argument-checks";
import type { RunMatrixSettings } from "./matrix-settings";
import { type RunMatrixOptions, type RunOptions, runOptions } from "./run-options";
import { isMatrixSpec, matrixFrom, type MatrixSource } from "./spec-from-argument";
import { warnOfWrongNames } from "./wrong-names";
import { parseRunOn } from "../../core/config/targets/run-on";

/**
 * Runs the test against a cluster for each cell of a matrix. Every run writes `junit.xml` and `report.json` in the
 * folder `report.out`. A failed cell does not reject the promise, so **pass `report.exitCode` on**.
 * @param matrix - the path of a matrix file, or its settings. The result of `readMatrixFile` or `matrixSpec` works too.
 * @example
 * ```ts
 * const report = await runMatrix("matrix.yaml", { reporter: "terminal" });
 * process.exitCode = report.exitCode;
 * ```
 * @throws ConfigError if an argument or a file is wrong, or no cell is selected
 * @throws PreconditionError if a prerequisite is missing; this is checked before any cluster is created
 */
export function runMatrix(matrix: string | RunMatrixSettings, options?: RunMatrixOptions): Promise<RunReport>;
/**
 * Runs a matrix that has been read already. This released form also accepts our internal options.
 * @hidden
 */
// eslint-disable-next-line @typescript-eslint/no-deprecated -- released scripts pass these options
export function runMatrix(matrix: MatrixSource, options?: RunOptions | RunMatrixOptions): Promise<RunReport>;
export function runMatrix(matrix: MatrixSource, options: RunMatrixOptions = {}): Promise<RunReport> {
  return mustAwait("runMatrix", checkAndRun(matrix, options), ["exitCode", "cells", "out"]);
}

async function checkAndRun(matrix: MatrixSource, options: RunMatrixOptions): Promise<RunReport> {
  const spec = matrixFrom("runMatrix", matrix, runOptions);
  checkArgument("runMatrix", "options", options, runOptions, isMatrixSpec(matrix) ? "warn" : "refuse");
  const reporter = options.reporter ?? "silent";
  const work: RunnerOptions = {
    confirm: "runMatrix(matrix, { retry: 1 })",
    ...options,
    retries: options.retry ?? options.retries ?? 0,
    runOn:
      options.runOn === undefined
        ? undefined
        : parseRunOn(JSON.stringify(options.runOn), "runMatrix", "options.runOn"),
    idleTimeout: inSeconds(options.idleTimeout),
    onEvent: (event) => {
      const released = asReleased(event);
      if (released !== undefined) options.onEvent?.(released);
    },
  };
  try {
    const report = await (reporter === "silent"
      ? runMatrixSpec(spec, work)
      : runInTerminal(spec, work, reporter === "verbose"));
    return warnOfWrongNames("runMatrix", report);
  } catch (error) {
    return rethrowForThisShell(
      error instanceof ConfigError ? new ConfigError(error.problems.map(inScriptTerms)) : error,
    );
  }
}

/**
 * Reads and validates a `kind: Matrix` file, for a script that inspects its cells.
 * @throws ConfigError with every problem
 */
export function readMatrixFile(path: string): ReleasedMatrix {
  checkArgument("readMatrixFile", "path", path, text);
  return asReleasedMatrix(loadMatrixFile(path));
}

async function runInTerminal(matrix: MatrixSpec, work: RunnerOptions, verbose: boolean): Promise<RunReport> {
  const { stdout, stderr } = process;
  const warn = (line: string): void => void stderr.write(wrapped(forThisShell(`${line}\n`), widthOf(stderr)));
  const restorePipes = ignoreBrokenPipes();
  const interruption = new Interruption(warn, forThisShell);
  try {
    using _signal = work.signal && addAbortListener(work.signal, interruption.interruptOnce);
    const report = await runWithProgress(
      matrix,
      work,
      { verbose, summaryFollows: stdout.isTTY },
      interruption,
    );
    warn("");
    stdout.write(wrapped(forThisShell(summaryFor(stdout, report)), widthOf(stdout)));
    if (interruption.giveUp.aborted) (await leftoverLines(report)).forEach(warn);
    return report;
  } finally {
    interruption.close();
    await restorePipes();
  }
}

/** The runner names the CLI's flags if a selection is wrong. */
function inScriptTerms(problem: Problem): Problem {
  const key = { "--only": "only", "--rerun": "failedIn" }[problem.path];
  if (key === undefined) return problem;
  return argumentProblem(
    "runMatrix",
    ["options", "select", key],
    problem.message,
    problem.cure.replace(problem.path, key),
  );
}
