import { mkdirSync, utimesSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import type { TestSpec } from "../../../core/model/spec/spec";
import { errorMessage } from "../../../core/base/errors";
import type { UnreadFile } from "../../report/run-report";
import { matchingPaths, unreadableFolders } from "./glob";
import { limitedReader, reportedFiles, unreadableFolder } from "./junit-files";
import { tryLstat } from "../../../core/system/try-read";
import { xmlText } from "../../../core/base/xml-text";

/**
 * Supports tools that write their JUnit files into the project, such as Maven and sbt. Call this before the test,
 * and the returned function after it: that copies the files that the test wrote to the cell's folder, and returns
 * those that it could not copy. Does nothing if tests run in parallel, because any of them could have written a file.
 */
export function trackProjectJunit(
  { junit, parallel }: Pick<TestSpec, "junit" | "parallel">,
  { project, out }: { readonly project: string; readonly out: string },
): () => UnreadFile[] {
  if (junit === undefined || parallel !== false) return () => [];
  const results = path.dirname(out) + path.sep;
  const stamps = (files: readonly string[]): [string, string][] =>
    files.flatMap((file) => {
      const full = path.join(project, file);
      const stat = tryLstat(full);
      return full.startsWith(results) ? [] : [[file, `${stat?.mtimeMs} ${stat?.size}`]];
    });
  const files = (): string[] =>
    matchingPaths(project, junit, "node_modules")
      .filter((file) => tryLstat(path.join(project, file))?.isDirectory() !== true)
      .sort();
  const folders = (): string[] => unreadableFolders(project, junit, "node_modules");
  const before = new Map(stamps([...files(), ...folders()]));
  // An unchanged file holds the results of another cell, or of a test class that no longer exists.
  const changed = (paths: readonly string[]): string[] =>
    stamps(paths).flatMap(([file, stamp]) => (before.get(file) === stamp ? [] : [file]));
  return () => {
    const read = limitedReader();
    const unread = changed(folders()).map((file) => ({ file, reason: unreadableFolder }));
    for (const file of changed(files())) {
      try {
        const original = path.join(project, file);
        const content = read(original);
        // The copy is filtered with the cell's other files, which is impossible if it cannot be decoded.
        xmlText(content);
        writeCopy(path.join(out, file), content, tryLstat(original)?.mtime);
      } catch (error) {
        unread.push({ file, reason: errorMessage(error) });
      }
    }
    return reportedFiles(unread);
  };
}

/** @param written the time of the original, from which the times of its test cases are estimated */
function writeCopy(file: string, content: Uint8Array, written = new Date()): void {
  try {
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, content);
    utimesSync(file, written, written);
  } catch (error) {
    throw new Error(`was not copied: ${errorMessage(error)}`, { cause: error });
  }
}
