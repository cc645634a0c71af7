import assert from "node:assert/strict";
import { citedPaths } from "./cited-paths";

/**
 * Asserts that a source is either an https URL or a repository name followed by file paths, such as `apache/mesos
 * docs/upgrades.md, ...`. This project's files are cited as `mesos-matrix simulator/...`.
 */
export function assertSource(source: string): void {
  if (source.startsWith("https://")) {
    assert.ok(URL.canParse(source) && !/\s/.test(source), source);
    return;
  }
  const [, repository = "", paths = ""] = /^([\w.-]+\/[\w.-]+|mesos-matrix) (.+)$/.exec(source) ?? [];
  const known = citedPaths[repository];
  assert.ok(known !== undefined, `no known repository in: ${source}`);
  for (const path of paths.split(", ")) {
    assert.ok(known.includes(path), `${repository} ${path} is not listed in cited-paths.ts`);
  }
}
