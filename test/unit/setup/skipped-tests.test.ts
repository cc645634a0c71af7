import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { root, Scratch } from "../../helpers/harness";
import { load } from "../../helpers/load";

interface Counts {
  readonly passed: number;
  readonly failed: number;
  readonly skipped?: readonly string[];
  readonly reasons?: readonly string[];
}

const { total, countsLine, skippedLines } = load("packages/toolchain/test-runner/counts.js") as {
  total: (parts: Counts[]) => Counts;
  countsLine: (counts: Counts) => string;
  skippedLines: (counts: Counts) => string[];
};

/**
 * Runs the test code in `tests` under mocha with this project's reporter, pretending to be the user `uid`. Returns
 * the test counts.
 */
function countsOf(uid: number, tests: string, ...flags: string[]): Counts {
  using scratch = new Scratch();
  const head = `process.getuid = () => ${uid};
    Object.defineProperty(process, "platform", { value: "linux" });
    const { existsSync } = require("node:fs");
    require("node:fs").existsSync = (file) => !file.startsWith("/sys/fs/cgroup/") && existsSync(file);
    const { needsRoot, needsProgram, needsCgroupV1 } = require(${JSON.stringify(path.join(root, "dist/test/helpers/needs.js"))});`;
  const counts = path.join(scratch.path, "counts.json");
  const args = [
    ...flags,
    "--reporter",
    "packages/toolchain/test-runner/mocha-reporter.js",
    scratch.file("a.js", head + tests),
  ];
  const env = { ...process.env, MESOS_MATRIX_COUNTS: counts };
  spawnSync(process.execPath, ["node_modules/mocha/bin/mocha.js", ...args], { cwd: root, env });
  return JSON.parse(readFileSync(counts, "utf8")) as Counts;
}

describe("needsRoot", () => {
  const tests = `
    it("runs for everybody", () => {});
    needsRoot("mount").it("mounts", () => {});
    needsRoot("boot").describe("a machine", () => {
      const hook = () => { if (process.getuid() !== 0) throw new Error("a hook ran"); };
      before(hook);
      after(hook);
      it("boots", () => {});
      describe("later", () => it("reboots", () => {}));
    });`;

  it("runs every test if the user is root", () => {
    assert.equal(countsLine(total([countsOf(0, tests)])), "4 passed, 0 failed");
  });

  it("skips tests that need root, along with their hooks, if the user is not root", () => {
    const counts = total([countsOf(1000, tests), { passed: 2, failed: 0 }]);
    assert.equal(countsLine(counts), "3 passed, 0 failed, 3 skipped");
    assert.deepEqual(skippedLines(counts), ["2 tests: needs root to boot", "1 test: needs root to mount"]);
  });

  it("combines with other needs, whose reasons are listed in Mocha's parallel mode too", () => {
    const more = `needsRoot("mount").and(needsCgroupV1).describe("a launcher", () => it("isolates", () => {}));
      needsProgram("sh").it("has a shell", () => {});
      needsProgram("no-such-tool").it("has a tool", () => {});`;
    const counts = countsOf(0, more, "--parallel", "--jobs", "2");
    assert.equal(countsLine(counts), "1 passed, 0 failed, 2 skipped");
    assert.deepEqual(counts.skipped, ["needs no-such-tool", "needs cgroup v1"]);
  });

  it("can be imported before mocha's globals exist", () => {
    const code = 'process.getuid = () => 0; require("./dist/test/helpers/needs.js")';
    const { status, stderr } = spawnSync(process.execPath, ["-e", code], { cwd: root, encoding: "utf8" });
    assert.equal(status, 0, stderr);
  });

  it("fails any test that is skipped without using needsRoot", () => {
    const counts = countsOf(1000, `it.skip("a", () => {}); it("b", function () { this.skip(); }); it("c");`);
    assert.equal(countsLine(counts), "0 passed, 3 failed");
    assert.equal(counts.reasons?.[0], "a\nonly test/helpers/needs.ts may skip a test");
  });
});
