import assert from "node:assert/strict";
import { chmodSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { clearForAttempt } from "../../../automation/runs/attempt/attempt";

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

describe("clearForAttempt", () => {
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

  /** Runs an attempt that leaves these files, and returns what it found in its folder. */
  const attempt = (number: number, ...left: string[]): string[] => {
    const restore = clearForAttempt(cell, number);
    const found = files().filter((file) => !file.startsWith(".."));
    left.forEach(leave);
    restore();
    return found;
  };

  it("starts every attempt in an empty folder", () => {
    assert.deepEqual(
      [1, 2, 3].flatMap((number) => attempt(number, "junit/a.xml")),
      [],
    );
  });

  it("ends with the last attempt's files at the top, and the others in attempt-N", () => {
    attempt(1, "test.log", "attempt-1/own.txt");
    attempt(2, "test.log", "attempt-2/own.txt");
    attempt(3, "test.log");
    assert.deepEqual(files(), [
      "attempt-1/attempt-1/own.txt",
      "attempt-1/test.log",
      "attempt-2/attempt-2/own.txt",
      "attempt-2/test.log",
      "test.log",
    ]);
  });

  it("loses nothing if the test creates the folder of an earlier attempt", () => {
    attempt(1, "test.log");
    attempt(2, "attempt-1/own.txt");
    assert.deepEqual(files(), ["../cell-1.attempt-1/test.log", "attempt-1/own.txt"]);
  });

  it("moves folders that the runner cannot write to", () => {
    withoutRoot(() => {
      leave("shots/a.txt");
      // Use a read-only folder to simulate a folder owned by root. Linux checks the same write permission before
      // moving a folder in both cases (fs/namei.c, vfs_rename).
      chmodSync(path.join(cell, "shots"), 0o555);
      attempt(2);
      assert.deepEqual(files(), ["attempt-1/shots/a.txt"]);
      chmodSync(path.join(cell, "attempt-1", "shots"), 0o755);
    });
  });
});
