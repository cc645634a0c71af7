import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, globSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { root, Scratch } from "../../helpers/harness";
import { load } from "../../helpers/load";

const { commands } = load("packages/toolchain/test-runner/suites.js") as { commands: Record<string, object> };
const { jobsOf, batchesOf, minutesFor } = load("packages/toolchain/test-runner/selection.js") as {
  jobsOf: (choice: { name: string }, context?: object) => { name: string; work(): unknown }[];
  batchesOf: (jobs: { suite: string }[]) => { suite: string }[][];
  minutesFor: (choices: { name: string }[]) => number;
};
const suitesOf = (command: string) => Object.keys(commands[command]!).map((name) => ({ name }));
const { countsIn } = load("packages/toolchain/test-runner/counts.js") as {
  countsIn: (output: string, succeeded: boolean) => { passed: number; failed: number };
};

const runner = (...args: string[]) =>
  spawnSync(process.execPath, ["packages/toolchain/test.js", ...args], { cwd: root, encoding: "utf8" });

describe("the test suites", () => {
  it("include every test file", async () => {
    const commandLines: string[] = [];
    const run = (argv: string[]) => {
      commandLines.push(argv.join(" "));
      return Promise.resolve({ code: 1, stdout: "", stderr: "" });
    };
    const suites = Object.keys(commands).flatMap(suitesOf);
    for (const job of suites.flatMap((suite) => jobsOf(suite, { run })))
      // Skip Go modules: they have no Mocha files, and their jobs would download dependencies.
      if (!existsSync(path.join(root, job.name, "go.mod"))) await job.work();
    const all = commandLines.join("\n");
    const files = globSync(["test/**/*.test.ts", "packages/simulator/test/**/*.test.ts"], { cwd: root });
    assert.ok(files.length > 200);
    assert.deepEqual(
      files.filter((file) => !all.includes(`dist/${file.replace(/ts$/, "js")}`)),
      [],
    );
  });

  it("give each test of a file with tags to exactly one tier", async () => {
    const titles = ["a b", "a b @long", "a @long b", "a b @soak", "a @long b @soak", "a @soak b @long"];
    const selected: string[][] = [];
    const run = (argv: string[]) => {
      selected.push(titles.filter((title) => new RegExp(argv[argv.indexOf("--grep") + 1]!).test(title)));
      return Promise.resolve({ code: 1, stdout: "", stderr: "" });
    };
    for (const name of ["e2e", "long", "variations"])
      await jobsOf({ name }, { run })
        .find((job) => job.name.startsWith("test/e2e/reuse."))
        ?.work();
    assert.deepEqual(selected, [titles.slice(0, 1), titles.slice(1, 3), titles.slice(3)]);
  });

  it("are in folders that test/README.md explains, in at most 1,000 words", () => {
    const page = readFileSync(path.join(root, "test/README.md"), "utf8");
    const folders = globSync("*/", { cwd: path.join(root, "test") });
    assert.deepEqual(
      folders.filter((name) => !page.includes(`\`${name}/\``)),
      [],
    );
    const words = page.trim().split(/\s+/).length;
    assert.ok(words <= 1000, `it has ${words} words`);
  });

  it("are all described in the contributors' manual", () => {
    const page = readFileSync(path.join(root, "docs/contributing/test-suites.md"), "utf8");
    const suites = Object.keys(commands).flatMap(suitesOf);
    assert.deepEqual(
      suites.filter(({ name }) => !page.includes(`\`${name}\``)),
      [],
    );
  });

  it("can be listed without running them", () => {
    const { status, stdout, stderr } = runner("test:release", "gcp", "images", "--list");
    assert.deepEqual([status, stdout], [0, ""]);
    assert.match(
      stderr,
      /^test:release: about \d+ min on two cores\n +images +\d+ min .*\n +gcp +\d+ min {2}Google Cloud.*\n$/,
    );
  });

  for (const [what, scripts, limit] of [
    ["CI", ["test", "test:full"], 35],
    ["the gate", ["test:release"], 60],
  ] as const)
    it(`of ${what} take at most ${limit} minutes, by their saved times`, () => {
      const minutes = scripts.reduce((sum, script) => sum + minutesFor(suitesOf(script)), 0);
      assert.ok(minutes > 0 && minutes <= limit, `${minutes} minutes; move variations to a later tier`);
    });

  it("of the soak tier each run in one job of the weekly workflow, within half of its time limit", () => {
    const workflow = readFileSync(path.join(root, ".github/workflows/weekly.yml"), "utf8");
    const limit = Number(/timeout-minutes: (\d+)/.exec(workflow)?.[1]);
    const names = [...workflow.matchAll(/test:soak -- --shard (\S+)/g)].flatMap(([, shard]) => {
      const { stderr } = runner("test:soak", "--list", "--shard", shard!);
      assert.ok(Number(/about (\d+) min/.exec(stderr)?.[1]) <= limit / 2, stderr);
      return stderr.match(/(?<=^ {2})\S+/gm) ?? [];
    });
    assert.deepEqual(names.sort(), Object.keys(commands["test:soak"]!).sort());
  });

  it("of the soak tier run one after another, while the others share the machine", () => {
    const batches = batchesOf(["sweeps", "e2e", "tls", "long", "sweeps"].map((suite) => ({ suite })));
    assert.deepEqual(
      batches.map((batch) => batch.map(({ suite }) => suite).join()),
      ["e2e,long", "tls", "sweeps,sweeps"],
    );
  });

  it("are explained by --help", () => {
    const { status, stdout } = runner("test", "--help");
    assert.equal(status, 0);
    assert.match(stdout, /^Usage: [^]*test:changed[^]*--grep/);
  });

  it("are refused for a shard that does not exist", () => {
    for (const shard of ["0/5", "6/5", "2"])
      assert.equal(runner("test:soak", "--list", "--shard", shard).status, 2);
  });

  it("are refused, with the valid names, if a name is unknown", () => {
    const { status, stderr } = runner("test:full", "e2e", "gcp");
    assert.equal(status, 2);
    assert.match(stderr, /^test:full has no suite gcp\nchoose from: e2e, integration, /);
  });
});

describe("the counts of a suite that is a script", () => {
  for (const [output, succeeded, passed, failed] of [
    ["3 of 3 cells passed\n2 passed, 1 failed\n", false, 2, 1],
    ["12 of 14 cells passed in 33 s\n", false, 12, 2],
    ["  27 passing (11m)\n  2 failing\n", false, 27, 2],
    ["  29 passing (11m)\n", false, 29, 1],
    ["| a table |\n", true, 1, 0],
    ["", false, 0, 1],
  ] as const) {
    it(`are ${passed} and ${failed} for ${JSON.stringify(output)}, which ${succeeded ? "succeeded" : "failed"}`, () => {
      assert.deepEqual(countsIn(output, succeeded), { passed, failed });
    });
  }
});

describe(".ci/run", () => {
  /** Runs it with an `npm` whose two scripts are the given shell commands. */
  function ci(quick: string, full: string, ...args: string[]): [number | null, string | undefined] {
    using scratch = new Scratch();
    scratch.program("npm", `#!/bin/sh\ncase $3 in test) ${quick} ;; test:full) ${full} ;; esac\n`);
    const env = { PATH: scratch.searchPath() };
    const { status, stdout } = spawnSync(path.join(root, ".ci/run"), args, { env, encoding: "utf8" });
    return [status, stdout.trimEnd().split("\n").at(-1)];
  }

  it("ends with the sum of both commands' counts", () => {
    assert.deepEqual(ci("echo 5 passed, 0 failed", "echo 7 passed, 0 failed, 2 skipped", "--allow-skips"), [
      0,
      "12 passed, 0 failed",
    ]);
    assert.deepEqual(ci("echo 5 passed, 2 failed; exit 1", "echo 7 passed, 0 failed"), [
      1,
      "12 passed, 2 failed",
    ]);
  });

  it("counts skipped tests as failed, unless skips are allowed", () => {
    assert.deepEqual(ci("echo 5 passed, 0 failed", "echo 7 passed, 0 failed, 2 skipped"), [
      1,
      "12 passed, 2 failed",
    ]);
  });

  it("repeats the failures of the first command at the end", () => {
    using scratch = new Scratch();
    const results = [{ suite: "unit", passed: 5, failed: 1, reasons: ["a plan is sorted"] }];
    const summary = `require("./packages/toolchain/test-runner/summary").printSummary(${JSON.stringify(results)}, "")`;
    const npm = `#!/bin/sh\ncase $3 in test) node -e '${summary}' ;; *) echo 7 passed, 0 failed ;; esac\n`;
    scratch.program("npm", npm);
    const env = { PATH: scratch.searchPath() };
    const { stdout } = spawnSync(path.join(root, ".ci/run"), { env, encoding: "utf8" });
    assert.match(stdout, /\nfailed in unit: a plan is sorted\n12 passed, 1 failed\n$/);
  });

  it("fails if a command dies before it prints its counts", () => {
    assert.deepEqual(ci("echo 5 passed, 0 failed", "exit 137"), [1, "5 passed, 1 failed"]);
  });
});

describe("tests that build on each other", () => {
  function steps(...flags: string[]): string {
    using scratch = new Scratch();
    const file = scratch.file(
      "a.js",
      `describe("a story", function () {
         const { inOrder, standsAlone } = require(${JSON.stringify(path.join(root, "dist/test/helpers/in-order.js"))});
         const tell = (...steps) => steps.forEach((step) => it(step, () => { console.error(step); }));
         inOrder(this);
         tell("one", "two @long", "three", "four");
         describe("its sequel", () => tell("five"));
         describe("another", function () { standsAlone(this); inOrder(this); tell("six", "seven"); });
       });`,
    );
    const mocha = ["node_modules/mocha/bin/mocha.js", ...flags, file];
    return spawnSync(process.execPath, mocha, { cwd: root, encoding: "utf8" })
      .stderr.trim()
      .replaceAll("\n", ", ");
  }

  it("run once each if all are selected", () => {
    assert.equal(steps(), "one, two @long, three, four, five, six, seven");
  });

  it("run the earlier ones first, except long ones, if only one is selected", () => {
    assert.equal(steps("--grep", "three"), "one, three");
  });

  it("run before a nested suite, unless it stands alone", () => {
    assert.equal(steps("--grep", "five"), "one, three, four, five");
    assert.equal(steps("--grep", "seven"), "six, seven");
  });
});
