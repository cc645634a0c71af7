import * as path from "node:path";
import { loadMatrixFile, readConfigText } from "../../../core/config/files/load";
import { bisect, searchName } from "../../runs/bisect/bisect";
import { earlierReports } from "../../runs/bisect/earlier-results";
import { CloudPools } from "../../runs/machines/cloud-pools";
import type { CellResult, RunReport } from "../../report/run-report";
import type { ViewOptions } from "../../terminal/view";
import type { Interruption } from "../../terminal/interruption";
import { answer, info, warn } from "../messages";
import { widthOf } from "../../terminal/wrap";
import { warmNote } from "./next-steps";
import { runWithProgress } from "../../terminal/run-with-progress";
import { parseOnOption } from "../../../core/config/targets/run-on";
import { bisectionText } from "./bisect-text";
import { newestChange } from "./newest-change";

export interface BisectCommandOptions extends ViewOptions {
  readonly good: string;
  readonly bad: string;
  readonly on?: string;
  readonly only?: readonly string[];
  readonly retry: number;
  readonly reuse?: boolean;
  readonly idleTimeout?: number;
  readonly fresh?: boolean;
  readonly out: string;
  readonly json?: boolean;
}

/** `mesos-matrix bisect FILE --good V --bad V`: finds the first Mesos version at which the test result changes. */
export async function bisectCommand(
  file: string,
  options: BisectCommandOptions,
  interruption: Interruption,
): Promise<number> {
  // Load the file first, so that config errors are reported with their line numbers.
  const { name } = loadMatrixFile(file);
  const out = path.resolve(options.out);
  const { good, bad, only, retry, fresh, reuse = false, idleTimeout } = options;
  const isOwn = ({ matrix }: RunReport): boolean => [name, searchName(name)].includes(matrix);
  const cells: CellResult[] = [];
  const runOn = parseOnOption(options.on);
  const cloudPools = new CloudPools();
  const left: string[] = [];
  const result = await bisect(readConfigText(file), file, {
    good,
    bad,
    ...(only === undefined ? {} : { only }),
    earlier: fresh === true ? [] : await unchangedSince(earlierReports(out, info).filter(isOwn)),
    signal: interruption.signal,
    onProgress: info,
    run: async (matrix) => {
      const report = await runWithProgress(
        matrix,
        { retries: retry, out, reuse, idleTimeout, earlier: cells, cloudPools, runOn },
        options,
        interruption,
      );
      cells.push(...report.cells);
      return report;
    },
  }).finally(async () => {
    left.push(...(await cloudPools.close(false, { onProgress: info, giveUp: interruption.giveUp })));
    for (const text of left) warn(`could not be removed: ${text}`);
  });
  // Print a blank line to separate the results table from the progress lines, which look similar.
  if (options.logFormat !== "json") info("");
  answer(options, result, `${bisectionText(result, widthOf(process.stdout))}\n`);
  warmNote(cells).forEach(info);
  return left.length > 0 && result.exitCode === 0 ? 1 : result.exitCode;
}

/**
 * Discards runs from before the project's latest file change, because they may have used an older version of the test.
 */
async function unchangedSince(reports: readonly RunReport[]): Promise<RunReport[]> {
  if (reports.length === 0) return [];
  const runs = reports.map(({ started, ended }) => [Date.parse(started), Date.parse(ended)] as const);
  const change = await newestChange(process.cwd(), (at) => runs.some(([from, to]) => from <= at && at <= to));
  const good = reports.filter(({ ended }) => Date.parse(ended) > (change?.at ?? 0));
  if (good.length < reports.length)
    info(`bisect: verdicts from before the last change in your project (${change?.file ?? ""}) are not used`);
  return good;
}
