import { addAbortListener } from "node:events";
import { forThisShell, rethrowForThisShell } from "../../core/system/invocation";
import { loadMatrixFile } from "../../core/config/files/load";
import { parseMatrix } from "../../core/config/matrix/matrix";
import { ConfigError, type Problem } from "../../core/validation/problem";
import type { MatrixSpec } from "../../core/model/spec/spec";
import type { RunReport } from "../report/report-types.generated";
import { runMatrixSpec } from "../runs/run";
import type { RunnerOptions } from "../runs/run-options";
import { ignoreBrokenPipes, Interruption } from "../terminal/interruption";
import { runWithProgress } from "../terminal/run-with-progress";
import { leftoverLines, summaryFor } from "../terminal/summary";
import { widthOf, wrapped } from "../terminal/wrap";
import {
  checkArgument,
  inSeconds,
  mustAwait,
  requirePlain,
  text,
  withoutLines,
} from "../../core/system/argument-checks";
import type { Widened } from "../../components/settings/inputs";
import type { MatrixSettings } from "./matrix-settings.generated";
import { type RunMatrixOptions, runOptions } from "./run-options";
import { matrixFrom, matrixText, type MatrixSource } from "./spec-from-argument";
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
export function runMatrix(matrix: MatrixSource, options: RunMatrixOptions = {}): Promise<RunReport> {
  return mustAwait("runMatrix", checkAndRun(matrix, options), ["exitCode", "cells", "out"]);
}

async function checkAndRun(matrix: MatrixSource, options: RunMatrixOptions): Promise<RunReport> {
  const spec = matrixFrom("runMatrix", matrix);
  checkArgument("runMatrix", "options", options, runOptions);
  const reporter = options.reporter ?? "silent";
  const work: RunnerOptions = {
    confirm: "runMatrix(matrix, { retry: 1 })",
    ...options,
    retries: options.retry ?? 0,
    runOn:
      options.runOn === undefined
        ? undefined
        : parseRunOn(JSON.stringify(options.runOn), "runMatrix", "options.runOn"),
    idleTimeout: inSeconds(options.idleTimeout),
  };
  try {
    return await (reporter === "silent"
      ? runMatrixSpec(spec, work)
      : runInTerminal(spec, work, reporter === "verbose"));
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
export function readMatrixFile(path: string): MatrixSpec {
  checkArgument("readMatrixFile", "path", path, text);
  return loadMatrixFile(path);
}

/**
 * Validates the keys of a matrix file and builds a spec.
 * @throws ConfigError with every problem
 */
export function matrixSpec(matrix: Widened<MatrixSettings>): MatrixSpec {
  requirePlain("matrixSpec", matrix);
  return withoutLines("matrix", () => parseMatrix(matrixText(matrix), "matrix"));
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
  return { ...problem, place: { ...problem.place, file: "runMatrix" }, path: `options.select.${key}` };
}
