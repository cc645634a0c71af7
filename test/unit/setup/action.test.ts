import assert from "node:assert/strict";
import { execSync, spawnSync } from "node:child_process";
import { appendFileSync, cpSync, readdirSync, readFileSync, symlinkSync } from "node:fs";
import * as path from "node:path";
import { parse } from "yaml";
import type { RunReport } from "../../../automation/report/run-report";
import { read } from "../../helpers/docs/pages";
import { load } from "../../helpers/load";
import { cellResult, runReport } from "../report/fixtures";
import { Machine, root, run } from "./machine";

type Inputs = Readonly<Record<string, string>>;

const { planAction } = load("packages/toolchain/action/plan.js") as {
  planAction: (inputs: Inputs, job: object) => { args: string[]; artifact: string };
};
const { describeRun, copyForUpload } = load("packages/toolchain/action/reports.js") as {
  describeRun: (folder: string, file: string) => { annotations: string };
  copyForUpload: (from: string, to: string) => void;
};
const { rebaseAnnotations } = load("packages/toolchain/action/github.js") as {
  rebaseAnnotations: (lines: string, folder: string) => string;
};

const { cleanUp } = load("packages/toolchain/action/clean.js") as {
  cleanUp: (gc: () => Promise<object>, limits: object) => Promise<string | undefined>;
};

const defaults = { command: "run", file: "matrix.yaml" };
const plan = (inputs: Inputs, job: object = {}): ReturnType<typeof planAction> =>
  planAction(
    { ...defaults, ...inputs },
    { id: "test", matrix: null, use: 1, base: "", workspace: "/project", ...job },
  );

function annotations(report: RunReport): string[] {
  using machine = new Machine();
  machine.write("report.json", JSON.stringify(report));
  return describeRun(machine.folder, "matrix.yaml").annotations.split("\n").slice(0, -1);
}

describe("the GitHub Action", () => {
  it("has no expression in its shell code", () => {
    const { runs } = parse(read("action.yml")) as { runs: { steps: { run?: string }[] } };
    for (const { run = "" } of runs.steps) assert.doesNotMatch(run, /\$\{\{/);
  });

  it("turns no input into a flag", () => {
    const { args } = plan({ file: "--dry-run", shard: "1/2 --watch" });
    assert.deepEqual(args, ["run", "./--dry-run", "--shard=1/2 --watch"]);
    assert.equal(plan({ command: "preview", against: "--yes" }).args.at(-1), "--against=--yes");
  });

  it("previews a stack against what is deployed, also outside a pull request", () => {
    assert.deepEqual(plan({ command: "preview", stack: "acme/dev" }).args, ["preview", "--stack=acme/dev"]);
    assert.throws(() => plan({ stack: "dev" }), /only for a preview/);
    assert.throws(
      () => plan({ command: "preview", stack: "dev", against: "main" }),
      /remove the input against/,
    );
  });

  it("refuses inputs that do not fit the command", () => {
    assert.throws(() => plan({ command: "down" }), /no command "down"/);
    assert.throws(() => plan({ command: "preview", shard: "1/2" }), /takes no shard[^]*no pull request/);
    assert.throws(
      () => plan({ file: "", against: "main", artifact: "a/b" }),
      /empty[^]*only for a preview[^]*"a\/b"/,
    );
  });

  it("names the artifact differently for each job and use, but alike for a rerun", () => {
    const jobs = [{}, { id: "other" }, { use: 2 }, { matrix: { os: "a/b" } }, { matrix: { os: "a:b" } }];
    const names = [...jobs.map((job) => plan({}, job)), plan({ file: "b.yaml" })].map(
      ({ artifact }) => artifact,
    );
    assert.equal(new Set(names).size, names.length);
    assert.match(names.join(""), /^[\w-]+$/);
    assert.equal(plan({}).artifact, names[0]);
  });

  it("annotates a failed cell in one escaped line", () => {
    const reason = "100%\n::warning::text";
    const failed = cellResult({ name: "b", displayName: "a=1,b::2", verdict: "failed", exitCode: 5, reason });
    assert.deepEqual(annotations(runReport([cellResult(), failed])), [
      "::error title=failed%3A a=1%2Cb%3A%3A2,file=matrix.yaml,line=1::100%25%0A::warning::text",
    ]);
  });

  it("counts the cells that exceed GitHub's ten annotations", () => {
    const cells = Array.from({ length: 11 }, (_, i) =>
      cellResult({ name: `c${i}`, verdict: "flaky", exitCode: 5 }),
    );
    assert.match(annotations(runReport(cells)).slice(9).join("\n"), /^::error title=2 more cells.*$/);
  });

  it("annotates a merge that lacks a shard", () => {
    assert.match(
      annotations(runReport([cellResult()], { total: 2, exitCode: 1 })).join(),
      /not in this report: 1/,
    );
  });

  it("attaches a preview's annotations to the file in the working directory", () => {
    assert.equal(
      rebaseAnnotations("::notice file=./c.yaml,line=2::text\n", "a,b"),
      "::notice file=a%2Cb/c.yaml,line=2::text\n",
    );
  });

  it("uploads no links, and no names that GitHub refuses", () => {
    using machine = new Machine();
    const file = machine.write("run/cell/12:30.log", "");
    symlinkSync(file, `${file}.link`);
    copyForUpload(machine.make("run"), machine.make("upload"));
    assert.deepEqual(readdirSync(machine.make("upload/cell")), ["12%3a30.log"]);
  });

  it("uploads no file that was not filtered for secrets", () => {
    using machine = new Machine();
    const cells = [
      { name: "killed", verdict: "skipped", started: null, warnings: [] },
      { name: "ended", verdict: "failed", warnings: ["root/env could not be filtered for secrets: EACCES"] },
    ];
    machine.write("run/report.json", JSON.stringify({ cells }));
    for (const { name } of cells)
      for (const file of ["test.log", "env", "root/env"]) machine.write(`run/${name}/${file}`, "");
    copyForUpload(machine.make("run"), machine.make("upload"));
    assert.deepEqual(readdirSync(machine.make("upload"), { recursive: true }).sort(), [
      ...["ended", "ended/env", "ended/root", "ended/test.log"],
      ...["killed", "killed/test.log", "report.json"],
    ]);
  });

  it("uploads the other files if one cannot be copied", () => {
    using machine = new Machine();
    // Escaping makes this name too long.
    for (const name of [":".repeat(100), "test.log"]) machine.write(`run/${name}`, "");
    copyForUpload(machine.make("run"), machine.make("upload"));
    assert.deepEqual(readdirSync(machine.make("upload")), ["test.log"]);
  });

  it("waits for a cancelled run that is still alive, and names what is left in the end", async () => {
    const gc =
      (...rounds: string[]) =>
      () => {
        const outcome = rounds.length > 1 ? rounds.shift() : rounds[0];
        return Promise.resolve({ stdout: JSON.stringify([{ name: "hosts-1", outcome, why: "reason" }]) });
      };
    const limits = { seconds: 60, pauseSeconds: 0 };
    assert.equal(await cleanUp(gc("stays", "stays", "removed"), limits), undefined);
    assert.match((await cleanUp(gc("stays", "could not be removed"), limits)) ?? "", /hosts-1: reason/);
    assert.match((await cleanUp(gc("stays"), { ...limits, seconds: 0 })) ?? "", /hosts-1: reason/);
  });

  it("reports a command that left no report, in a job with Node 18 and an earlier run", () => {
    using machine = new Machine();
    for (const name of ["core/launch", "packages/toolchain/action"])
      cpSync(path.join(root, name), path.join(machine.folder, "action", name), { recursive: true });
    for (const name of ["cache", "setup"]) machine.write(`action/packages/toolchain/${name}.js`, "");
    machine.write(
      "action/bin/mesos-matrix",
      '#!/bin/sh\nprintf "::notice::$(node --version)" >&2; "$MESOS_MATRIX_NODE" -e process.exitCode=2',
      0o755,
    );
    machine.program("node", "echo v18.20.0");
    symlinkSync(process.execPath, path.join(machine.make("tools/node/26/x64/bin"), "node"));
    for (const name of ["matrix.yaml", ".mesos-matrix/runs/earlier/report.json"]) machine.write(name, "");
    const env = {
      PATH: `${machine.bin}:/usr/bin:/bin`,
      ACTION_INPUTS: JSON.stringify(defaults),
      GITHUB_JOB: "test",
      GITHUB_OUTPUT: machine.write("output", ""),
      GITHUB_STEP_SUMMARY: machine.write("summary", ""),
      RUNNER_TEMP: machine.make("temp"),
      RUNNER_TOOL_CACHE: machine.make("tools"),
    };
    const steps = ["plan", "run", "report"].map((step) =>
      spawnSync("bash", ["action/packages/toolchain/action/start.sh", step], {
        cwd: machine.folder,
        env,
        encoding: "utf8",
      }),
    );

    assert.match(
      steps.map(({ stdout }) => stdout).join(""),
      /^::stop-commands::(\S+)\n::notice::v18\.20\.0\n::\1::\n::error title=mesos-matrix::::notice::v18\.20\.0\n$/,
    );
    assert.deepEqual(
      steps.map(({ status }) => status),
      [0, 2, 0],
    );
    assert.match(readFileSync(env.GITHUB_STEP_SUMMARY, "utf8"), /failed\n\n {4}::notice/);
  });
});

describe("the action on a runner without Node 26", () => {
  let machine: Machine;
  let archive: string;
  beforeEach(() => {
    machine = new Machine();
    machine.program("node", "echo v24.0.0");
    const name = `node-v26.1.0-linux-${process.arch}`;
    const folder = machine.make("mirror/latest-v26.x");
    machine.program("node", '[ "$1" = --version ] && echo v26.1.0 || echo "step $2"', `${name}/bin`);
    archive = path.join(folder, `${name}.tar.gz`);
    execSync(`tar -czf ${name}.tar.gz -C ../.. ${name} && sha256sum *.gz >SHASUMS256.txt`, { cwd: folder });
  });
  afterEach(() => machine[Symbol.dispose]());

  const start = (step: string): ReturnType<typeof run> =>
    run(["/bin/bash", "packages/toolchain/action/start.sh", step], {
      PATH: `${machine.bin}:/usr/bin:/bin`,
      RUNNER_TEMP: machine.make("temp"),
      NODEJS_ORG_MIRROR: `file://${machine.folder}/mirror`,
    });

  it("downloads Node once for all its steps", async () => {
    assert.match((await start("plan")).stdout, /^downloading Node 26[^]*^step plan$/m);
    assert.deepEqual(await start("run"), { code: 0, stdout: "step run\n", stderr: "" });
  });

  it("refuses a download with another checksum", async () => {
    appendFileSync(archive, "\0");
    const { code, stdout } = await start("plan");
    assert.match(stdout, /^::error .*setup-node/m);
    assert.equal(code, 3);
  });
});
