import { existsSync, statSync } from "node:fs";
import * as path from "node:path";
import { fileError } from "../../../core/validation/problem";
import { oneOf, printable, printableLines } from "../../../core/base/text";
import { explainFailure, listChanges } from "../../observation/difference/compare";
import type { RecordedRun } from "../../observation/difference/cases";
import type { RecordComparison } from "../../observation/difference/result";
import { exchangeFile, readExchange } from "../../observation/exchange/message";
import { confirmingAttempts, lastAttempt, recordOf } from "../../runs/results/differences";
import { dataFile, readRunReport, runFolders } from "../../runs/results/run-folder";
import { confoundersOf } from "../../runs/results/confounders";
import {
  changeLines,
  comparisonLines,
  confounderLines,
  omittedLines,
  tiedFindings,
  untiedHeading,
} from "../../report/explanation";
import { escapedJson } from "../../report/formats/json";
import type { CellResult } from "../../report/run-report";
import { standingOf } from "../../report/summary";
import { print } from "../messages";
import { isPass } from "../../report/judged-cell";

export interface CompareCommandOptions {
  readonly out: string;
  readonly json?: boolean;
}

/** A record, and its cell's result if it is still in its run's folder. */
interface Located {
  readonly record: string;
  readonly cell?: CellResult | undefined;
  readonly run?: string;
}

/** `mesos-matrix compare CELL OTHER`: shows what Mesos did differently in two cells, of the same run or not. */
export function compareCommand(one: string, other: string, options: CompareCommandOptions): number {
  const first = locate(one, options.out);
  const second = locate(other, options.out);
  const isReversed = first.cell?.verdict === "passed" && second.cell?.verdict === "failed";
  const [failed, passed] = isReversed ? [second, first] : [first, second];
  const nameOf = ({ record, cell, run }: Located): string =>
    cell === undefined
      ? record
      : `${cell.displayName}${failed.run === passed.run ? "" : ` in run ${run ?? ""}`}`;
  const names = { failed: nameOf(failed), passed: nameOf(passed) };
  const here = attemptOf(failed, names.failed);
  const there = attemptOf(passed, names.passed);
  const bothPassed = [first, second].every(({ cell }) => cell !== undefined && isPass(cell));
  const earlier =
    failed.cell && confirmingAttempts({ cell: failed.cell, out: runFolderOf(failed) }, passed.cell);
  const comparison = bothPassed ? listChanges(here, there) : explainFailure(here, there, earlier);
  const others = failed.cell && passed.cell && !bothPassed ? confoundersOf(failed.cell, passed.cell) : [];
  const confounders = others.length > 0 ? others : undefined;
  if (options.json === true) {
    const about = ({ record, cell, run }: Located): object => ({
      record: path.resolve(record),
      run: run ?? null,
      displayName: cell?.displayName ?? null,
      verdict: cell?.verdict ?? null,
      untested: cell?.untested,
      unverified: cell?.unverified,
    });
    const value = { schema: 1, cell: about(failed), against: about(passed), ...comparison, confounders };
    process.stdout.write(`${escapedJson(JSON.stringify(value, null, 2))}\n`);
    return 0;
  }
  const [own, ofOther] = [failed, passed].map(({ cell }) => cell && standingOf(cell));
  const against = ofOther === "passed" ? `${names.passed}, which passed` : names.passed;
  const lines = [
    `${names.failed}: ${own ?? "verdict not known"}`,
    ...(bothPassed
      ? changeLines(comparison, names.passed)
      : failureLines(comparison, against, { ...failed.cell, confounders })
    ).map((line) => `  ${line}`),
  ];
  print(`${lines.map(printableLines).join("\n")}\n`);
  return 0;
}

function attemptOf(located: Located, name: string): RecordedRun {
  const { record, cell } = located;
  const isOwn = cell !== undefined && path.basename(record) === exchangeFile;
  return {
    ...(isOwn ? lastAttempt({ cell, out: runFolderOf(located) }) : { exchange: readExchange(record) }),
    name,
  };
}

function runFolderOf({ record }: Located): string {
  return path.resolve(record, "..", "..");
}

/** There is no page to fold the other differences into, so this lists them. */
function failureLines(comparison: RecordComparison, against: string, cell: Partial<CellResult>): string[] {
  const others = comparison.findings.slice(tiedFindings(comparison).length).map(({ text }) => text);
  const listed = [...others, ...omittedLines(comparison)].map((line) => `  ${line}`);
  return [
    ...comparisonLines(comparison, against, cell),
    ...confounderLines(cell),
    ...(others.length === 0 ? [] : [`${untiedHeading(comparison)}:`, ...listed]),
  ];
}

/** Resolves a record file, a cell's folder, or a cell's name with an optional run in front. */
function locate(given: string, out: string): Located {
  const located = existsSync(given) ? byPath(given) : byName(given, out);
  if (existsSync(located.record)) return located;
  if (existsSync(path.join(given, dataFile)))
    throw fileError(given, "is a whole run", `add one of its cells: ${cellsOf(given)}`);
  throw fileError(given, `has no ${exchangeFile}`, "run the cell again, without test.record: false");
}

function byPath(given: string): Located {
  const record = statSync(given).isDirectory() ? path.join(given, exchangeFile) : given;
  if (!record.endsWith(".jsonl"))
    throw fileError(given, "is not a record", `give a cell's folder, or its ${exchangeFile}`);
  const folder = path.dirname(path.resolve(record));
  if (!existsSync(path.join(folder, "..", dataFile))) return { record };
  const { run, cells } = readRunReport(path.dirname(folder));
  return { record, run, cell: cells.find(({ name }) => name === path.basename(folder)) };
}

function byName(given: string, out: string): Located {
  // The run ends at the last slash before the first axis, because an axis' value may contain slashes too.
  const [, run, name = ""] = /^(?:([^=]*)\/)?(.*)$/s.exec(given) ?? [];
  const folders =
    run === undefined
      ? runFolders(out)
      : [run, path.join(out, run)].filter((one) => existsSync(path.join(one, dataFile)));
  for (const folder of folders) {
    const report = readRunReport(folder);
    const cell = report.cells.find(
      ({ displayName, started }) => [name, `mesos=${name}`].includes(displayName) && started !== null,
    );
    if (cell !== undefined) return { record: recordOf({ cell, out: folder }), cell, run: report.run };
  }
  const [newest] = folders;
  if (newest !== undefined) throw fileError(given, "is not a cell that ran", `choose ${cellsOf(newest)}`);
  throw fileError(
    given,
    `is neither a folder nor a cell of a run in ${out}`,
    "give a cell's folder, or name the folder of the runs with --out",
  );
}

function cellsOf(folder: string): string {
  const { cells } = readRunReport(folder);
  return oneOf(cells.slice(0, 6).map(({ displayName }) => printable(path.join(folder, displayName))));
}
