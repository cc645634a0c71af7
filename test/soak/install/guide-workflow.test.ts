import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { parse } from "yaml";
import { toolPrograms } from "../../helpers/build-tools/sample-project";
import { writeFiles } from "../../helpers/compose-project";
import { read } from "../../helpers/docs/pages";
import { CiRunner } from "../../helpers/ci-runner";
import { cli, succeeds } from "../../helpers/harness";

const jestProject = {
  "package.json": JSON.stringify({ scripts: { test: "jest" }, devDependencies: { jest: "29" } }),
  "health.test.js": `it("reaches the master", async () => {
  expect((await fetch("http://" + process.env.MESOS_MASTER + "/health")).status).toBe(200);
});
`,
};

// It names no packages, so setuptools searches the project's folder for them.
const setuptoolsProject = {
  "pyproject.toml": `[build-system]
requires = ["setuptools==80.9.0"]
build-backend = "setuptools.build_meta"

[project]
name = "scheduler"
version = "1"

[tool.pytest.ini_options]
`,
  "scheduler/__init__.py": "",
  "tests/test_health.py": `import os
from urllib.request import urlopen

def test_health():
    assert urlopen("http://" + os.environ["MESOS_MASTER"] + "/health").status == 200
`,
};

describe("the guide's CI job from before the action", function () {
  this.timeout(1_800_000);

  it("adds no test to a Jest project", async () => {
    using runner = new CiRunner();
    const env = environment(runner);
    await createProject(runner, jestProject);
    await runner.shell("npm install --no-audit --no-fund", env);
    const listTests = async (): Promise<string[]> =>
      (await runner.shell("npx --no -- jest --listTests", env))
        .trim()
        .split("\n")
        .map((file) => path.relative(runner.project, file));

    await playJob(runner, env);

    assert.deepEqual(await listTests(), ["health.test.js"]);
    // Shows that the check can fail: Jest does find our tests if the clone is in the project.
    await runner.shell('mv "$RUNNER_TEMP/mesos-matrix" .');
    assert.ok((await listTests()).some((file) => file.startsWith("mesos-matrix/")));
  });

  it("adds no package to a setuptools project", async () => {
    using runner = new CiRunner();
    const env = environment(runner, toolPrograms("pytest"));
    await createProject(runner, setuptoolsProject);
    const build = "python3 -m pip wheel --no-deps --wheel-dir ../wheels .";

    await playJob(runner, env);

    await runner.shell(build, env);
    const listing = await runner.shell("python3 -m zipfile --list ../wheels/*.whl", env);
    const files = [...listing.matchAll(/^(\S+) +\d{4}-/gm)].map(([, file = ""]) => file);
    assert.deepEqual(
      files.filter((file) => !file.includes(".dist-info/")),
      ["scheduler/__init__.py"],
    );
    // Shows that the check can fail: setuptools does take a visible folder of reports for a package.
    const refusal = await runner.shell(`mv .mesos-matrix/runs .; ! ${build} 2>&1`, env);
    assert.match(refusal, /Multiple top-level packages discovered .*'runs'/);
  });
});

/** Stands in for the job's actions, which put Node, Pulumi and the project's own tools on PATH. */
function environment(runner: CiRunner, ...tools: readonly string[]): Record<string, string> {
  const folders = [...tools, path.dirname(process.execPath), runner.pulumi.bin, process.env.PATH];
  return { PATH: folders.join(path.delimiter), npm_config_audit: "false" };
}

/** Writes a project with the matrix file from `init`, reduced to one version that needs no registry. */
async function createProject(runner: CiRunner, files: Readonly<Record<string, string>>): Promise<void> {
  writeFiles(runner.project, files);
  await runner.shell("rm matrix.yaml");
  await succeeds(cli(["init", "matrix.yaml"], { cwd: runner.project }));
  const file = path.join(runner.project, "matrix.yaml");
  const text = readFileSync(file, "utf8").replace("# mesos: { image: apache }", "mesos: { image: apache }");
  writeFileSync(file, text.replace('["1.4.3", "1.11.0"]', '["1.11.0"]'));
}

/** Runs the commands of the guide's workflow, and asserts that the job's summary shows a pass. */
async function playJob(runner: CiRunner, env: Readonly<Record<string, string>>): Promise<void> {
  const workflow = read("test/fixtures/earlier-workflows/github-clone.yml");
  const { jobs } = parse(runner.filledIn(workflow)) as { jobs: { matrix: { steps: { run?: string }[] } } };
  for (const { run } of jobs.matrix.steps) if (run !== undefined) await runner.shell(run, env);
  assert.match(readFileSync(runner.summary, "utf8"), /1 of 1 cells? passed/);
}
