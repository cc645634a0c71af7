import { lstatSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import type { TestSpec } from "../../../config/spec";
import { errorMessage } from "../../../engine/error-message";
import { redact } from "../../../engine/redact";
import type { UnreadFile } from "../../report/run-report";
import { matchingPaths } from "./glob";
import { maxBytes } from "./junit-collect";

/**
 * Supports tools that write their JUnit files into the project, such as Maven and sbt. Call this before the test,
 * and the returned function after it: that copies the files that the test wrote to the cell's folder, and returns
 * those that it could not copy. Does nothing if tests run in parallel, because any of them could have written a file.
 * @param secrets strings to redact from the copies
 */
export function trackProjectJunit(
  { junit, parallel }: Pick<TestSpec, "junit" | "parallel">,
  { project, out }: { readonly project: string; readonly out: string },
  secrets: readonly string[],
): () => UnreadFile[] {
  if (junit === undefined || parallel !== false) return () => [];
  const results = path.dirname(out) + path.sep;
  const list = (): Map<string, string> =>
    new Map(
      matchingPaths(project, junit, "node_modules").flatMap((file) => {
        const full = path.join(project, file);
        const stat = lstatSync(full, { throwIfNoEntry: false });
        return stat?.isFile() === true && !full.startsWith(results)
          ? [[file, `${stat.mtimeMs} ${stat.size}`]]
          : [];
      }),
    );
  const before = list();
  return () =>
    [...list()].flatMap(([file, stamp]) => {
      // An unchanged file holds the results of another cell, or of a test class that no longer exists.
      if (before.get(file) === stamp) return [];
      try {
        copyRedacted(path.join(project, file), path.join(out, file), secrets);
        return [];
      } catch (error) {
        return [{ file, reason: `was not copied: ${errorMessage(error)}` }];
      }
    });
}

function copyRedacted(from: string, to: string, secrets: readonly string[]): void {
  if (lstatSync(from).size > maxBytes) throw new Error(`it is larger than ${maxBytes} bytes`);
  const bytes = readFileSync(from);
  const text = bytes.toString();
  const clean = redact(text, secrets);
  mkdirSync(path.dirname(to), { recursive: true });
  // Prefer the original bytes, which may not be UTF-8.
  writeFileSync(to, clean === text ? bytes : clean);
}
