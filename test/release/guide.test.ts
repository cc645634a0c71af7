import assert from "node:assert/strict";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { parse } from "yaml";
import { SampleProject } from "../helpers/build-tools/sample-project";
import { codeBlocks, read } from "../helpers/docs/pages";
import { withCompose } from "../helpers/compose-project";
import { cli, reportOf, root, Scratch, succeeds } from "../helpers/harness";

describe("docs/getting-started.md", () => {
  it("explains the sample's failure, and a CI job passes after the fix", async () => {
    const guide = read("docs/getting-started.md");
    const sample = ["pytest.ini", "test_scheduler.py"].map((name) => [name, read(`examples/guide/${name}`)]);
    using project = new SampleProject(Object.fromEntries(sample) as Record<string, string>, "pytest");
    const edit = (name: string, from: string, to: string): void => {
      const file = path.join(project.path, name);
      writeFileSync(file, readFileSync(file, "utf8").replace(from, to));
    };
    // The guide's reader has the clone's `bin` on PATH, so messages call the program by its name. The CI job does not.
    const env = { ...project.env, PATH: `${path.join(root, "bin")}:${project.env.PATH ?? ""}` };
    const options = { cwd: project.path, env, seconds: 600 };

    assert.equal((await cli(["init", "matrix.yaml"], options)).code, 0);
    edit("matrix.yaml", "# mesos: { image: apache }", "mesos: { image: apache }");
    const { code, stdout, stderr } = await cli(["run", "matrix.yaml"], options);
    assert.equal(code, 5, stderr);
    // Leave out the lines with times and paths, which differ in every run.
    const [output = ""] = codeBlocks(guide, "");
    const shown = output.split("\n").filter((line) => line !== "" && !/\d s\b|\.\.\./.test(line));
    assert.ok(shown.some((line) => line.includes("TASK_STARTING")));
    assert.deepEqual(
      shown.filter((line) => !stdout.includes(line)),
      [],
      stdout,
    );

    edit("test_scheduler.py", '["TASK_STAGING"]', '["TASK_STAGING", "TASK_STARTING"]');
    // A link stands in for the job's clone. test/soak/install/guide-workflow.test.ts creates and sets up a real one.
    project.env.RUNNER_TEMP = project.home;
    project.shell("ln", "-s", root, path.join(project.home, "mesos-matrix"));
    // The job starts from a fresh checkout, without the earlier runs.
    project.shell("rm", "-r", ".mesos-matrix");
    project.env.GITHUB_STEP_SUMMARY = path.join(project.home, "summary.md");
    const { jobs } = parse(read("test/fixtures/earlier-workflows/github-clone.yml")) as {
      jobs: { matrix: { steps: { run?: string }[] } };
    };
    const [, ...commands] = jobs.matrix.steps.flatMap(({ run }) => run ?? []);
    for (const command of commands) project.shell("bash", "-ec", command);
    assert.match(readFileSync(project.env.GITHUB_STEP_SUMMARY, "utf8"), /2 of 2 cells passed/);
  }).timeout(1_200_000);
});

describe("the last steps of docs/getting-started.md", () => {
  it("pass with the sample's Compose file, and then with TLS and authentication @soak", async () => {
    const [, steps = ""] = read("docs/getting-started.md").split("Add your Compose file\n");
    const [matrix = "", securedCluster = ""] = codeBlocks(steps, "yaml");
    assert.match(securedCluster, /^cluster:\n {2}tls: true$/m);
    using project = new Scratch();
    cpSync(path.join(root, "examples", "containers"), project.path, { recursive: true });
    const options = { cwd: project.path, env: withCompose(), seconds: 600 };

    for (const text of [matrix, matrix.replace("cluster:\n", securedCluster)]) {
      writeFileSync(path.join(project.path, "matrix.yaml"), text);
      const stdout = await succeeds(cli(["run", "matrix.yaml", "--json"], options));
      const { cells } = reportOf(stdout);
      assert.deepEqual(
        cells.map(({ verdict }) => verdict),
        ["passed", "passed"],
      );
    }
  }).timeout(1_200_000);
});
