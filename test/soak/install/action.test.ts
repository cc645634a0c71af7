import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { parse, stringify } from "yaml";
import { readRunReport } from "../../../automation/runs/results/run-folder";
import { toolPrograms } from "../../helpers/build-tools/sample-project";
import { read } from "../../helpers/ci-examples";
import { UserRepository } from "../../helpers/ci-steps";
import { root, Scratch, uniqueName } from "../../helpers/harness";
import { matrixFile } from "../../helpers/matrix-file";
import { outside } from "../../helpers/outside";
import { inOrder } from "../../helpers/in-order";
import { Project } from "../../helpers/library-project";
import { Act } from "./act";

const guide = read("examples/ci/github.yml");
const reachMesos = `node -e 'fetch("http://" + process.env.MESOS_MATRIX_MASTER + "/health")'`;

function projectWith(script: string): UserRepository {
  const project = new UserRepository("matrix.yaml", "", matrixFile({ command: ["sh", "-e", "test.sh"] }));
  project.write("test.sh", `${reachMesos}\n${script}\n`);
  return project;
}

const cluster = (masters: number): string =>
  stringify({
    apiVersion: "mesos-matrix/v1",
    kind: "Cluster",
    cluster: { mesos: "1.11.0", masters: { count: masters } },
  });

describe("the GitHub Action under act", function () {
  this.timeout(1_800_000);
  let act: Act;
  before(() => (act = new Act()));
  after(() => act[Symbol.dispose]());

  describe("in the guide's workflow", function () {
    inOrder(this);

    it("reports a failing test, and still uploads the reports and saves the cache", async () => {
      using project = projectWith('echo "::warning::from the test"; echo "##[warning]from the test"; exit 1');
      const { code, log, summaries, annotations, artifacts } = await act.run(project.folder, guide);

      assert.equal(code, 1, log);
      assert.match(summaries.join(), /0 of 1 cells? passed/, log);
      assert.deepEqual(
        annotations.map(({ level, file }) => [level, file]),
        [["error", "matrix.yaml"]],
      );
      assert.match(annotations[0]?.message ?? "", /from the test/);
      const [artifact = ""] = artifacts;
      const { strict, cells } = readRunReport(path.join(artifact, ...readdirSync(artifact)));
      assert.deepEqual([strict, cells[0]?.attempts.length], [undefined, 0]);
      assert.match(log, /saving the cache/);
    });

    it("passes on a new runner with only the cache, and leaves the job's Node and PATH alone", async () => {
      const tools = 'echo "$(node --version) $PATH"';
      const compare = `${tools} | diff - tools`;
      // Every run appends our bin folder to the test's PATH, with or without the action.
      using project = projectWith(`PATH=\${PATH%:*mesos-matrix@main/bin}; ${compare}`);
      const workflow = `${guide.replace(/# Add the steps.*/, `- run: ${tools} > tools`)}      - run: ${compare}\n`;
      const { code, log, summaries, annotations } = await act.run(project.folder, workflow, {
        offline: true,
      });

      assert.equal(code, 0, log);
      assert.match(summaries.join(), /1 of 1 cells? passed/);
      assert.deepEqual(annotations, []);
      for (const part of ["packages", "compiled", "pulumi", "plugins"])
        assert.ok(log.includes(`cache: ${part}: restored`), log);
      // Another test may have built an image in the meantime.
      assert.equal(log.includes("saving the cache"), log.includes("images: saved"), log);
    });
  });

  it("previews a pull request, and can be used again in the job", async () => {
    using project = new UserRepository("cluster.yaml", cluster(1), cluster(3));
    const file = `--help "$(exit 9)".yaml`;
    project.write(file, cluster(2));
    const again = { uses: "<owner>/mesos-matrix@<commit>", with: { command: "preview", file } };
    const workflow = `${read("examples/ci/github-preview.yml")}      - ${JSON.stringify(again)}\n`;
    const { code, log, summaries, annotations, artifacts } = await act.run(project.folder, workflow, {
      base: project.base,
    });

    assert.equal(code, 1, log);
    assert.match(summaries[0] ?? "", /count 1 -> 3/, log);
    assert.match(summaries[1] ?? "", /1 problem/, log);
    assert.match(path.basename(artifacts[0] ?? ""), /^mesos-matrix-preview-\w+$/);
    assert.deepEqual(
      artifacts.map((folder) => readFileSync(path.join(folder, "preview.md"), "utf8")),
      summaries,
    );
    const fileOf = (wanted: string): unknown => annotations.find(({ level }) => level === wanted)?.file;
    assert.deepEqual(["notice", "error"].map(fileOf), ["cluster.yaml", file]);
  });

  it("previews a stack of the user's own program", async () => {
    using repository = projectWith("");
    using program = new Project(uniqueName("action"));
    const library = JSON.stringify(path.join(root, "dist/components/index.js"));
    const settings = JSON.stringify({ name: program.cluster, mesos: { version: "1.11.0", image: "apache" } });
    program.file("index.js", `new (require(${library}).Cluster)("ci", ${settings});`);
    await program.must("stack", "init", "dev");
    const step = {
      uses: "<owner>/mesos-matrix@<commit>",
      with: { command: "preview", stack: "dev", "working-directory": program.path },
      env: {
        PULUMI_BACKEND_URL: `file://${program.path}`,
        PULUMI_CONFIG_PASSPHRASE_FILE: process.env.PULUMI_CONFIG_PASSPHRASE_FILE,
      },
    };
    const workflow = stringify({
      on: "push",
      jobs: { preview: { "runs-on": "ubuntu-latest", steps: [step] } },
    });
    const { code, log, summaries } = await act.run(repository.folder, workflow);

    assert.equal(code, 0, log);
    assert.match(
      summaries.join(),
      new RegExp(`stack dev: [^]*Compared with what is deployed[^]*${program.cluster}: masters`),
    );
  });

  it("merges the reports of shards, even if one has no cell", async () => {
    using project = projectWith("");
    // Each shard installs our packages, and two show as much as three.
    const workflow = read("examples/ci/github-matrix.yml")
      .replace("[1, 2, 3]", "[1, 2]")
      .replace("}}/3", "}}/2");
    const { code, log, artifacts } = await act.run(project.folder, workflow);

    assert.equal(code, 0, log);
    const [merged = "", ...shards] = artifacts;
    assert.deepEqual(
      shards.map((folder) => path.basename(folder)),
      ["runs-1", "runs-2"],
    );
    const { run, cells } = readRunReport(merged);
    assert.deepEqual([run.split("+").length, cells.map(({ verdict }) => verdict)], [2, ["passed"]]);
    assert.ok(existsSync(path.join(merged, cells[0]?.name ?? "", "test.log")));
  });
});

describe("actionlint", () => {
  it("accepts the example workflows, their inputs to the action, and the action's steps", async () => {
    using scratch = new Scratch();
    await outside(scratch.path, ["mkdir", "-p", ".git", ".github/workflows"]);
    const add = (name: string, text: string): string => scratch.file(`.github/workflows/${name}`, text);
    // actionlint knows the inputs of a local action.
    scratch.file("action.yml", read("action.yml"));
    for (const name of readdirSync(path.join(root, "examples/ci")).filter((one) => one.startsWith("github")))
      add(name, read(`examples/ci/${name}`).replaceAll("<owner>/mesos-matrix@<commit>", "./"));
    // It checks steps only in a workflow.
    const { steps } = (parse(read("action.yml")) as { runs: { steps: unknown } }).runs;
    add("steps.yml", stringify({ on: "push", jobs: { steps: { "runs-on": "ubuntu-latest", steps } } }));

    const { code, stdout, stderr } = await outside(scratch.path, [
      path.join(toolPrograms("actionlint"), "actionlint"),
    ]);
    assert.equal(code, 0, stdout + stderr);
  });
});
