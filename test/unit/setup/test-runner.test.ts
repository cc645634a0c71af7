import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { chmodSync, globSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { root, Scratch } from "../../helpers/harness";
import { load } from "./machine";

const { commands } = load("packages/toolchain/test-suites.js") as {
  commands: Record<
    string,
    Record<
      string,
      {
        mocha?: boolean;
        minutes?: number;
        subject?: string;
        jobs: (context: object) => { work(): unknown }[];
      }
    >
  >;
};
const { countsIn } = load("packages/toolchain/test-counts.js") as {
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
    const suites = Object.values(commands).flatMap((of) => Object.values(of));
    for (const job of suites.flatMap(({ jobs }) => jobs({ run, runIsolated: run, args: [] })))
      await job.work();
    const all = commandLines.join("\n");
    const files = globSync(["test/**/*.test.ts", "packages/simulator/test/**/*.test.ts"], { cwd: root });
    assert.ok(files.length > 200);
    assert.deepEqual(
      files.filter((file) => !all.includes(`dist/${file.replace(/ts$/, "js")}`)),
      [],
    );
  });

  it("are all described in test/README.md", () => {
    const page = readFileSync(path.join(root, "test/README.md"), "utf8");
    const names = Object.values(commands).flatMap((suites) => Object.keys(suites));
    assert.deepEqual(
      names.filter((name) => !page.includes(`\`${name}\``)),
      [],
    );
  });

  it("can be listed without running them", () => {
    const { status, stdout, stderr } = runner("test:release", "gcp", "images", "--list");
    assert.deepEqual([status, stdout], [0, ""]);
    assert.match(
      stderr,
      /^in the gate .*: (\d+) min\n +images +\1 min .*\n\nto run by name .*\n +gcp +\d+ min {2}Google Cloud.*\n +subject: .+\n$/,
    );
  });

  it("in the gate of a release take at most 210 minutes", () => {
    const suites = Object.entries(commands["test:release"] ?? {});
    const gate = suites.reduce((sum, [, { minutes = 0, subject }]) => sum + (subject ? 0 : minutes), 0);
    assert.ok(gate > 0 && gate <= 210, `the gate takes ${gate} minutes`);
    assert.match(
      runner("test:release", "--list").stderr,
      new RegExp(`^in the gate .*: ${gate} min\n[^]* gcp `),
    );
  });

  it("are explained by --help", () => {
    const { status, stdout } = runner("test", "--help");
    assert.equal(status, 0);
    assert.match(stdout, /^Usage: [^]*test:changed[^]*--grep/);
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
  function ci(quick: string, full: string): [number | null, string | undefined] {
    using scratch = new Scratch();
    chmodSync(
      scratch.file("npm", `#!/bin/sh\ncase $3 in test) ${quick} ;; test:full) ${full} ;; esac\n`),
      0o755,
    );
    const env = { PATH: `${scratch.path}:${process.env.PATH}` };
    const { status, stdout } = spawnSync(path.join(root, ".ci/run"), { env, encoding: "utf8" });
    return [status, stdout.trimEnd().split("\n").at(-1)];
  }

  it("ends with the sum of both commands' counts", () => {
    assert.deepEqual(ci("echo 5 passed, 0 failed", "echo 7 passed, 0 failed, 2 skipped"), [
      0,
      "12 passed, 0 failed",
    ]);
    assert.deepEqual(ci("echo 5 passed, 2 failed; exit 1", "echo 7 passed, 0 failed"), [
      1,
      "12 passed, 2 failed",
    ]);
  });

  it("repeats the failures of the first command at the end", () => {
    using scratch = new Scratch();
    const results = [{ suite: "unit", passed: 5, failed: 1, reasons: ["a plan is sorted"] }];
    const summary = `require("./packages/toolchain/test-summary").printSummary(${JSON.stringify(results)}, "")`;
    const npm = `#!/bin/sh\ncase $3 in test) node -e '${summary}' ;; *) echo 7 passed, 0 failed ;; esac\n`;
    chmodSync(scratch.file("npm", npm), 0o755);
    const env = { PATH: `${scratch.path}:${process.env.PATH}` };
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
         require(${JSON.stringify(path.join(root, "dist/test/helpers/in-order.js"))}).inOrder(this);
         for (const step of ["one", "two @long", "three", "four"]) it(step, () => { console.error(step); });
       });`,
    );
    const mocha = ["node_modules/mocha/bin/mocha.js", ...flags, file];
    return spawnSync(process.execPath, mocha, { cwd: root, encoding: "utf8" })
      .stderr.trim()
      .replaceAll("\n", ", ");
  }

  it("run once each if all are selected", () => {
    assert.equal(steps(), "one, two @long, three, four");
  });

  it("run the earlier ones first, except long ones, if only one is selected", () => {
    assert.equal(steps("--grep", "three"), "one, three");
  });
});
