import assert from "node:assert/strict";
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { archivePreviousAttempt } from "../../../automation/matrix/cell/attempt";

/** Runs `work` as the user nobody if the tests are running as root. */
function withoutRoot(work: () => void): void {
  const root = process.geteuid?.() === 0;
  if (root) process.seteuid?.("nobody");
  try {
    work();
  } finally {
    if (root) process.seteuid?.(0);
  }
}

describe("archivePreviousAttempt", () => {
  let folder: string;
  let cell: string;
  beforeEach(() => {
    withoutRoot(() => (folder = mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-attempts-"))));
    cell = path.join(folder, "cell-1");
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  const files = (): string[] =>
    readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => path.relative(cell, path.join(entry.parentPath, entry.name)))
      .sort();
  const leave = (file: string): void => {
    mkdirSync(path.dirname(path.join(cell, file)), { recursive: true });
    writeFileSync(path.join(cell, file), "");
  };

  it("moves a failed attempt's files to attempt-N, even if the test created a folder of that name", () => {
    archivePreviousAttempt(cell, 1);
    leave("test.log");
    leave("attempt-1/own.txt");
    archivePreviousAttempt(cell, 2);
    assert.deepEqual(files(), ["attempt-1/attempt-1/own.txt", "attempt-1/test.log"]);
    leave("test.log");
    leave("attempt-2/own.txt");
    archivePreviousAttempt(cell, 3);
    assert.deepEqual(files(), [
      "attempt-1/attempt-1/own.txt",
      "attempt-1/test.log",
      "attempt-2/attempt-2/own.txt",
      "attempt-2/test.log",
    ]);
  });

  it("moves folders that the runner cannot write to", () => {
    withoutRoot(() => {
      leave("shots/a.txt");
      // Use a read-only folder to simulate a folder owned by root. Linux checks the same write permission before
      // moving a folder in both cases (fs/namei.c, vfs_rename).
      chmodSync(path.join(cell, "shots"), 0o555);
      archivePreviousAttempt(cell, 2);
      assert.deepEqual(files(), ["attempt-1/shots/a.txt"]);
      chmodSync(path.join(cell, "attempt-1", "shots"), 0o755);
    });
  });
});
