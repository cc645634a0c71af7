import * as path from "node:path";
import { regularFilesIn, tail } from "../../observation/evidence/files";
import type { CellResult } from "../../report/run-report";

/** How many lines of the test's output, and of each container's log, are included in a report. */
const linesOfTest = 60;
const linesOfLog = 30;

/** Summarises a finished cell's folder for its report. */
export function keptFiles(
  folder: string,
  verdict: CellResult["verdict"],
): Pick<CellResult, "testTail" | "logs" | "evidence"> {
  const cell = path.basename(folder);
  const evidence = regularFilesIn(folder).map((file) => `${cell}/${file}`);
  const passed = verdict === "passed";
  const logs = evidence.filter((file) => file.endsWith(".log") && path.posix.basename(file) !== "test.log");
  return {
    testTail: tail(path.join(folder, "test.log"), linesOfTest),
    logs: passed
      ? []
      : logs.map((file) => ({
          file,
          tail: tail(path.join(path.dirname(folder), file), linesOfLog),
        })),
    evidence,
  };
}
