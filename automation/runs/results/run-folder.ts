import {
  cpSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  statSync,
  writeFileSync,
} from "node:fs";
import * as path from "node:path";
import { exactText } from "../../../core/base/decode";
import { errorMessage, orUndefined, PreconditionError } from "../../../core/base/errors";
import { ConfigError, type Problem, problemIn } from "../../../core/validation/problem";
import { show } from "../../../core/validation/fault";
import { printable } from "../../../core/base/text";
import { jsonReport } from "../../report/formats/json";
import { reportFiles } from "../../report/renderers";
import { reportSchema, runReportSchema, type RunReport } from "../../report/run-report";
import { defaultOut } from "../../../core/system/paths";
import { replaceFile } from "../../../core/system/replace-file";

/** The file from which all other reports are generated. */
export const dataFile = "report.json";

/** The folder for the baselines' reports, inside the folder of their run. */
export const baselineFolder = "without-fault";

/** The size limit for `report.json` in bytes. No real run comes close. */
const largest = 256 * 1024 * 1024;
const maxProblems = 20;

/**
 * Creates a run's folder and writes an initial report, so that a report exists even if the run crashes.
 * @throws PreconditionError if the folder is not writable
 */
export function beginReports(report: RunReport, folder: string): void {
  try {
    mkdirSync(folder, { recursive: true });
    keepOutOfGit(folder);
    writeData(report, folder);
  } catch (error) {
    const reason = errorMessage(error);
    throw new PreconditionError(
      `reports cannot be written to ${folder} (${reason})\nmake it writable, or name another folder with --out`,
      { cause: error },
    );
  }
}

/** Adds a .gitignore to the default output folder, to keep it out of the user's repository. */
function keepOutOfGit(folder: string): void {
  const own = path.join(path.sep, path.dirname(defaultOut), path.sep);
  const place = folder.lastIndexOf(own);
  if (place < 0) return;
  const file = path.join(folder.slice(0, place), own, ".gitignore");
  if (!existsSync(file)) writeFileSync(file, "*\n");
}

/** Writes only `report.json`, with the results so far. */
export function writeData(report: RunReport, folder: string): void {
  replaceFile(path.join(folder, dataFile), jsonReport(report));
}

/** Writes all of a run's reports to its folder, starting with `report.json`. */
export function writeReports(report: RunReport, folder: string): void {
  writeData(report, folder);
  for (const [name, render] of Object.entries(reportFiles))
    replaceFile(path.join(folder, name), render(report, folder));
}

/** A run that was killed has only `report.json`, and its cells' files may still have secrets. */
export function hasEnded(folder: string): boolean {
  return existsSync(path.join(folder, "report.md"));
}

/** Copies a cell's folder, if it has one. Leaves out the links, pipes and sockets that a test may have left behind. */
export function copyCell(from: string, to: string): void {
  if (lstatSync(from, { throwIfNoEntry: false })?.isDirectory() !== true) return;
  cpSync(from, to, {
    recursive: true,
    filter: (source) => {
      const stat = lstatSync(source);
      return stat.isDirectory() || stat.isFile();
    },
  });
}

/** Reads a run's `report.json`. @throws ConfigError listing every problem */
export function readRunReport(folder: string): RunReport {
  const file = path.join(folder, dataFile);
  const value = parsed(readText(file, folder), file);
  const { schema } = (value ?? {}) as { schema?: unknown };
  if (typeof schema === "number" && schema !== reportSchema) {
    throw broken(
      file,
      `its schema is ${schema}, and this program reads schema ${reportSchema}`,
      "use the mesos-matrix that wrote it",
    );
  }
  const checked = runReportSchema.safeParse(value);
  if (!checked.success) {
    const remedy = "it is damaged or was changed by hand: use the file that the run wrote";
    throw new ConfigError(
      checked.error.issues
        .slice(0, maxProblems)
        .map(({ path: at, message }) => problem(file, message, remedy, at.map(String).join("."))),
    );
  }
  const { cells, total } = checked.data;
  const once = new Set(cells.flatMap(({ index, name }) => [`index ${index}`, `name ${name}`]));
  if (once.size < 2 * cells.length || cells.some(({ index }) => index >= total)) {
    throw broken(
      file,
      "two of its cells have the same index, or an index is out of range",
      "use the file that the run wrote",
    );
  }
  return { ...checked.data, cells: cells.toSorted((a, b) => a.index - b.index) };
}

function readText(file: string, folder: string): string {
  let bytes: Buffer;
  try {
    if (statSync(file).size > largest)
      throw broken(
        file,
        `is larger than ${largest / 2 ** 20} MiB, the limit for a report`,
        "use the file that the run wrote, or split the matrix into smaller ones",
      );
    bytes = readFileSync(file);
  } catch (error) {
    if (error instanceof ConfigError) throw error;
    const code = (error as NodeJS.ErrnoException).code;
    if (code !== "ENOENT" && code !== "ENOTDIR")
      throw broken(file, `cannot be read (${errorMessage(error)})`, "make it readable");
    throw broken(file, "does not exist", runsBelow(folder));
  }
  const text = exactText(bytes);
  if (text === undefined) throw broken(file, "is not UTF-8 text", "use the file that the run wrote");
  return text;
}

/** Suggests another folder to use if the given folder contains no report. */
function runsBelow(folder: string): string {
  const [newest] = [folder, path.join(folder, "runs"), defaultOut].flatMap((one) => runFolders(one));
  return newest === undefined
    ? "give the folder of a run, such as .mesos-matrix/runs/<run>"
    : `give the folder of one run, such as ${show(newest)}`;
}

/** Lists the folders in `out` that have a report, newest first. */
export function runFolders(out = defaultOut): string[] {
  const timeOf = (folder: string): number =>
    orUndefined(() => statSync(path.join(folder, dataFile)).mtimeMs) ?? 0;
  return (orUndefined(() => readdirSync(out)) ?? [])
    .map((name) => path.join(out, name))
    .filter((folder) => timeOf(folder) > 0)
    .sort((a, b) => timeOf(b) - timeOf(a));
}

function parsed(text: string, file: string): unknown {
  try {
    return JSON.parse(text);
  } catch (error) {
    const reason = errorMessage(error);
    throw broken(
      file,
      `is not valid JSON (${reason})`,
      "it was cut off or changed: use the file that the run wrote",
    );
  }
}

function broken(file: string, message: string, remedy: string): ConfigError {
  return new ConfigError([problem(file, message, remedy)]);
}

function problem(file: string, message: string, remedy: string, at = ""): Problem {
  return problemIn(file, printable(at), printable(message), remedy);
}
