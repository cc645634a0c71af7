import * as path from "node:path";
import { loadMatrixFile } from "../../../core/config/files/load";
import type { MatrixSpec } from "../../../core/model/spec/spec";
import { expectedFailure } from "../../../core/connection/failure";
import type { RunnerOptions } from "../../runs/run-options";
import { chooseCells } from "../../runs/selection/selection";
import type { CellResult } from "../../report/run-report";
import type { Interruption } from "../../terminal/interruption";
import { info, warn } from "../messages";
import type { ViewOptions } from "../../terminal/view";
import { warmNote } from "./next-steps";
import { printReport } from "./report";
import { runWithProgress } from "../../terminal/run-with-progress";
import { withoutStep } from "../../../core/model/spec/drill-spec";
import { keysHint, listenToKeys } from "../watch/keys";
import { gapNote, fileList, notRunNote, outdatedNote, untestedNote } from "../watch/messages";
import { type ProjectListeners, ProjectWatcher } from "../watch/project-files";
import { RoundFolders } from "../watch/round-folders";
import { isJudged, type Round, WatchSession } from "../watch/session";

/** The options of `mesos-matrix run --watch`. */
export interface WatchCommand {
  readonly file: string;
  readonly work: RunnerOptions & { readonly out: string };
  readonly options: ViewOptions & { readonly json?: boolean };
}

/** `mesos-matrix run --watch FILE`: runs the matrix on warm clusters, and reruns it whenever a file changes. */
export async function watchCommand(command: WatchCommand, interruption: Interruption): Promise<number> {
  const matrixFile = path.resolve(command.file);
  const hint = process.stdin.isTTY ? keysHint : "Ctrl-C: quit";
  const broken = new AbortController();
  // Changes before the first round need no listener, because that round tests them.
  let onChanges: ProjectListeners["onChanges"] = () => undefined;
  const watcher = await ProjectWatcher.open(
    { folder: process.cwd(), matrixFile, out: command.work.out },
    {
      onChanges: (changes) => onChanges(changes),
      onGap: (gap) => warn(gapNote(gap)),
      onError: (error) => broken.abort(error),
    },
  );
  let { refreshImages = false } = command.work;
  const latest = new Map<string | undefined, CellResult>();
  const folders = new RoundFolders();
  const onFolder = (folder: string): void => folders.add(folder);
  const onBuilt = async (): Promise<void> => {
    await watcher.settle();
    session.isBuilding = false;
  };
  const attempt = async (round: Round): Promise<readonly CellResult[]> => {
    // Compare a round of only the failed cells with the others, to notice a pass without a framework.
    const earlier = round.cells === "all" ? [] : [...latest.values()];
    const work = { ...command.work, earlier, refreshImages, onFolder, onBuilt };
    refreshImages = false;
    blankLine(command.options);
    // Print this even with --quiet, because it marks the verdicts above as old.
    if (round.changed.length > 0) warn(`changed: ${fileList(round.changed)}`);
    await watcher.followMatrix();
    const matrix = loadMatrixFile(command.file);
    session.isBuilding = matrix.test.build !== undefined;
    return runRound(matrix, { ...command, work }, round, hint, interruption);
  };
  const session: WatchSession = new WatchSession(matrixFile, (file) => watcher.ownerOf(file), {
    async run(round) {
      const results = await attempt(round).catch(reportExpected);
      if (results === undefined && latest.size > 0) warn(notRunNote);
      for (const result of results ?? []) latest.set(result.cluster, result);
      await folders.prune((results ?? []).filter(isJudged).map(({ displayName }) => displayName));
      await watcher.settle();
      return results;
    },
    onOutdated: (files) => interruption.print(outdatedNote(files)),
    onUntested: (files) => warn(untestedNote(files, watcher)),
    onIdle: () => info(`watching for changes (${hint})`),
  });
  onChanges = (changes) => session.filesChanged(changes);
  let code = 130;
  const restoreTerminal = process.stdin.isTTY
    ? listenToKeys(process.stdin, (action) => {
        if (action === "quit") code = 0;
        if (action === "quit" || action === "interrupt") interruption.interrupt();
        else session.request(action);
      })
    : undefined;
  try {
    await session.loop(AbortSignal.any([interruption.signal, broken.signal]));
  } finally {
    restoreTerminal?.();
    watcher.close();
  }
  warmNote([...latest.values()]).forEach(info);
  broken.signal.throwIfAborted();
  return code;
}

async function runRound(
  whole: MatrixSpec,
  { work, options }: WatchCommand,
  { cells, failed, superseded }: Round,
  hint: string,
  interruption: Interruption,
): Promise<readonly CellResult[]> {
  const selected = chooseCells(whole, work.select ?? {}).cells.map(({ cell }) => cell);
  // A sweep runs again as a whole, because the saved code may take other steps.
  const again = new Set([...failed].map(withoutStep));
  const wanted = selected.filter(({ displayName }) => cells === "all" || again.has(displayName));
  if (wanted.length === 0) {
    info("no cell has failed");
    return [];
  }
  const report = await runWithProgress(
    { ...whole, cells: wanted },
    { ...work, first: failed, superseded },
    // A sweep's cells are not known in advance.
    wanted.some(({ drill }) => drill?.when === "every")
      ? options
      : { ...options, table: { cells: wanted.map(({ displayName }) => displayName), hint } },
    interruption,
  );
  if (!superseded.aborted || interruption.signal.aborted) {
    blankLine(options);
    printReport(report, options);
  }
  return report.cells;
}

/**
 * Reports a config error or a failed build without leaving watch mode, because the user's next edit may fix the
 * problem.
 */
function reportExpected(error: unknown): undefined {
  const expected = expectedFailure(error);
  if (expected === undefined) throw error;
  warn(expected.message);
  return undefined;
}

function blankLine({ logFormat }: ViewOptions): void {
  if (logFormat !== "json") info("");
}
