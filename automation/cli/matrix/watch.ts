import * as path from "node:path";
import { loadMatrixFile } from "../../../config/load";
import { expectedFailure } from "../../../engine/failure";
import type { RunOptions } from "../../matrix/run";
import { chooseCells } from "../../matrix/selection";
import { watchProject } from "../../matrix/watch/project-files";
import { type Round, WatchSession } from "../../matrix/watch/session";
import type { CellResult } from "../../report/run-report";
import type { Interruption } from "../interruption";
import { say, warn } from "../messages";
import type { ViewOptions } from "../progress/choose";
import { warmNote } from "./next-steps";
import { printReport } from "./report";
import { keysHint, listenToKeys } from "./watch-keys";
import { watchedRun } from "./watched-run";

/** The options of `mesos-matrix run --watch`. */
export interface WatchCommand {
  readonly file: string;
  readonly work: RunOptions & { readonly out: string };
  readonly options: ViewOptions & { readonly json?: boolean };
}

const maxNamed = 3;

/** `mesos-matrix run --watch FILE`: runs the matrix on warm clusters, and reruns it whenever a file changes. */
export async function watchCommand(command: WatchCommand, interruption: Interruption): Promise<number> {
  const matrixFile = path.resolve(command.file);
  const session = new WatchSession(matrixFile);
  const broken = new AbortController();
  const watcher = await watchProject(
    { folder: process.cwd(), matrixFile, out: command.work.out },
    { onChanges: (changes) => session.filesChanged(changes), onError: (error) => broken.abort(error) },
  );
  let code = 130;
  const restoreTerminal = process.stdin.isTTY
    ? listenToKeys(process.stdin, (action) => {
        if (action === "quit") code = 0;
        if (action === "quit" || action === "interrupt") interruption.interrupt();
        else session.request(action);
      })
    : undefined;
  const hint = restoreTerminal === undefined ? "Ctrl-C: quit" : keysHint;
  let { refreshImages = false } = command.work;
  const latest = new Map<string | undefined, CellResult>();
  const run = async (round: Round): Promise<readonly CellResult[]> => {
    const work = { ...command.work, refreshImages };
    refreshImages = false;
    const results = await runRound({ ...command, work }, round, hint, interruption).catch(reportExpected);
    for (const result of results) latest.set(result.cluster, result);
    await watcher.settle();
    return results;
  };
  const onIdle = (outputs: readonly string[]): void => {
    if (outputs.length > 0)
      say(`ignoring ${listed(outputs)}, which the test seems to write\n  add such files to .gitignore`);
    say(`watching for changes (${hint})`);
  };
  try {
    await session.loop({ run, onIdle }, AbortSignal.any([interruption.signal, broken.signal]));
  } finally {
    restoreTerminal?.();
    watcher.close();
  }
  warmNote([...latest.values()]).forEach(say);
  broken.signal.throwIfAborted();
  return code;
}

async function runRound(
  { file, work, options }: WatchCommand,
  { cells, changed, failed, superseded }: Round,
  hint: string,
  interruption: Interruption,
): Promise<readonly CellResult[]> {
  const blankLine = (): void => {
    if (options.logFormat !== "json") say("");
  };
  blankLine();
  if (changed.length > 0) say(`changed: ${listed(changed)}`);
  const whole = loadMatrixFile(file);
  const selected = chooseCells(whole, work.select ?? {}).cells.map(({ cell }) => cell);
  const wanted = selected.filter(({ displayName }) => cells === "all" || failed.has(displayName));
  if (wanted.length === 0) {
    say("no cell has failed");
    return [];
  }
  const report = await watchedRun(
    { ...whole, cells: wanted },
    { ...work, first: failed, superseded },
    { ...options, table: { cells: wanted.map(({ displayName }) => displayName), hint } },
    interruption,
  );
  if (!superseded.aborted || interruption.signal.aborted) {
    blankLine();
    printReport(report, options);
  }
  return report.cells;
}

/**
 * Reports a config error or a failed build without leaving watch mode, because the user's next edit may fix the
 * problem.
 */
function reportExpected(error: unknown): [] {
  const expected = expectedFailure(error);
  if (expected === undefined) throw error;
  warn(expected.message);
  return [];
}

/** Formats a list of files, such as `src/a.ts, src/b.ts, src/c.ts and 4 more`. */
function listed(files: readonly string[]): string {
  const names = files.slice(0, maxNamed).map((file) => path.relative(".", file));
  return names.join(", ") + (files.length > maxNamed ? ` and ${files.length - maxNamed} more` : "");
}
