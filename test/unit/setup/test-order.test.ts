import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { root, Scratch } from "../../helpers/harness";

/**
 * Replaces each command of the runner with one that logs its start and end. The part named in FAILS fails, and the one
 * named in INTERRUPTS sends the runner SIGINT and then runs until it is stopped.
 */
const fakeCommands = `
const fs = require("node:fs");
const { once } = require("node:events");
const { setImmediate: tick } = require("node:timers/promises");
const { LOG, FAILS, INTERRUPTS } = process.env;
const parts = { "setup.js": "set-up", "compile.js": "compile", "/test/unit/": "unit", "/e2e/quick/": "mesos", "/test/e2e/": "e2e" };
require(${JSON.stringify(path.join(root, "core/launch/run"))}).run = async (argv, { env, signal }) => {
  const part = Object.entries(parts).find(([text]) => argv.join(" ").includes(text))?.[1];
  if (part === undefined) return { code: 0, stdout: "", stderr: "" };
  fs.appendFileSync(LOG, " +" + part);
  // The unit tests outlast several other commands.
  for (let turns = part === "unit" ? 20 : 1; turns > 0; turns--) await tick();
  if (part === INTERRUPTS) {
    const alive = setTimeout(() => {}, 60_000);
    process.kill(process.pid, "SIGINT");
    await once(signal, "abort");
    clearTimeout(alive);
  }
  fs.appendFileSync(LOG, " -" + part);
  const failed = Number(part === FAILS);
  if (env?.MESOS_MATRIX_COUNTS)
    fs.writeFileSync(env.MESOS_MATRIX_COUNTS, JSON.stringify({ passed: 2, failed, finished: true }));
  return { code: failed, stdout: "", stderr: "install Go\\n" + "set-up: images: still working\\n".repeat(30) };
};`;

interface Outcome {
  readonly status: number | null;
  readonly counts: string;
  readonly events: string;
  readonly stderr: string;
}

function npmTest(env: Readonly<Record<string, string>>, ...paths: readonly string[]): Outcome {
  using scratch = new Scratch();
  const log = scratch.file("log", "");
  const runner = ["--require", scratch.file("fake.js", fakeCommands), "packages/toolchain/test.js"];
  const args = [...runner, "test", "test/unit/base", "test/e2e/quick/run.test.ts", ...paths];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, {
    cwd: root,
    encoding: "utf8",
    env: { ...process.env, ...env, LOG: log },
  });
  return { status, counts: stdout.trim(), events: readFileSync(log, "utf8").trim(), stderr };
}

describe("npm test", () => {
  const setUp = "+compile -compile +set-up +unit -set-up";

  it("sets up and runs the main uses during the unit tests, and other clusters after them", () => {
    const { status, counts, events } = npmTest({}, "test/e2e/run.test.ts");
    assert.deepEqual([status, counts], [0, "6 passed, 0 failed"]);
    assert.equal(events, `${setUp} +set-up -set-up +mesos -mesos -unit +e2e -e2e`);
  });

  it("finishes the unit tests if the set-up fails, and repeats its error in the summary", () => {
    const { status, counts, events, stderr } = npmTest({ FAILS: "set-up" });
    assert.deepEqual([status, counts, events], [1, "2 passed, 1 failed", `${setUp} -unit`]);
    assert.match(stderr, /== failed\n {2}set-up: it exited with code 1\n {4}install Go\n$/);
  });

  for (const part of ["unit", "mesos"])
    it(`fails if a test of the suite ${part} fails, and still runs the other suite`, () => {
      const { status, counts } = npmTest({ FAILS: part });
      assert.deepEqual([status, counts], [1, "4 passed, 1 failed"]);
    });

  it("stops the set-up on Ctrl-C, and starts no cluster", () => {
    const { status, counts, events } = npmTest({ INTERRUPTS: "set-up" });
    assert.deepEqual([status, counts], [130, ""]);
    assert.match(events, / -set-up/);
    assert.doesNotMatch(events, /mesos/);
  });
});
