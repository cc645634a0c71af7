// The runner prints a file's results only at its end, which is an hour away here, and then deletes all scratch folders.
import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import * as path from "node:path";
import type { Suite } from "mocha";
import { root } from "../../helpers/harness";

const top = path.join(root, ".mesos-matrix/sweeps");

/**
 * Appends each test's result to results.log as soon as it is known.
 * @returns a function that creates a folder for the current test's runs. The folder is removed if the test passes.
 */
export function keepFailedRuns(suite: Suite): () => string {
  const folders: string[] = [];
  suite.beforeAll(() => void mkdirSync(top, { recursive: true }));
  suite.afterEach("log the result", function () {
    const test = this.currentTest!;
    const own = folders.splice(0);
    const seconds = Math.round((test.duration ?? 0) / 1000);
    const lines = [`${new Date().toISOString()} ${test.state} in ${seconds} s: ${test.fullTitle()}`];
    if (test.isPassed()) for (const folder of own) rmSync(folder, { recursive: true, force: true });
    else lines.push(...own.map((folder) => `kept ${folder}`), ...(test.err?.message.split("\n") ?? []));
    appendFileSync(path.join(top, "results.log"), `${lines.join("\n    ")}\n`);
  });
  return () => {
    const folder = mkdtempSync(path.join(top, `${path.basename(suite.file ?? "", ".test.js")}-`));
    folders.push(folder);
    return folder;
  };
}
