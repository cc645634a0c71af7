import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { root, Scratch } from "../helpers/harness";

const mocha = (...args: string[]) =>
  spawnSync("npx", ["mocha", ...args], {
    cwd: root,
    encoding: "utf8",
    env: { ...process.env, MM_TEST_RUN: "" },
    maxBuffer: 2 ** 26,
  });

describe("npx mocha", () => {
  it("runs one TypeScript file with a state folder of its own, and names the line of a failure", () => {
    using scratch = new Scratch();
    const sabotage = scratch.file(
      "sabotage.js",
      `require("node:assert/strict").deepEqual = () => {
         throw new Error("state in " + require(${JSON.stringify(path.join(root, "core/launch/layout"))}).backendDir);
       };`,
    );
    const file = "test/unit/docs/manual.test.ts";
    const { status, stdout, stderr } = mocha("--require", sabotage, "--bail", file);
    assert.equal(status, 1, stderr);
    const line =
      readFileSync(path.join(root, file), "utf8")
        .split("\n")
        .findIndex((text) => text.includes("assert.deepEqual(")) + 1;
    assert.ok(stdout.includes(`(${file}:${line}:`), stdout + stderr);
    const sandbox = /state in (\S+\/mm-tests-\w+)\//.exec(stdout)?.[1] ?? assert.fail(stdout);
    assert.equal(existsSync(sandbox), false);
  });

  it("refuses to run unit tests in a process that sees Docker", () => {
    const { status, stderr } = mocha("--dry-run", "test/unit/docs", "test/e2e/run.test.ts");
    assert.match(stderr, /pass these paths to npm test/);
    assert.equal(status, 2);
  });

  it("finds the tests that need no Docker if it gets no path", () => {
    const { status, stdout, stderr } = mocha("--dry-run", "--reporter", "json");
    assert.equal(status, 0, stderr);
    const { tests } = JSON.parse(stdout) as { tests: { file: string }[] };
    const folders = new Set(tests.map(({ file }) => /^.*?test\/\w+/.exec(path.relative(root, file))?.[0]));
    assert.deepEqual([...folders], ["test/unit", "packages/simulator/test/unit"]);
  });
});
