// A list of the names and folders that a test run has used, so that clean-up.ts can find what is left of them.
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import * as path from "node:path";

type Kind = "names" | "folders";

/** The folder of the current test run. Undefined if Mocha was started without the runner. */
export const runFolder = process.env.MM_TEST_RUN;

export function record(kind: Kind, entry: string): string {
  if (runFolder !== undefined) appendFileSync(path.join(runFolder, kind), `${entry}\n`);
  return entry;
}

export function recorded(kind: Kind): string[] {
  const file = runFolder === undefined ? "" : path.join(runFolder, kind);
  return existsSync(file) ? readFileSync(file, "utf8").split("\n").filter(Boolean) : [];
}
