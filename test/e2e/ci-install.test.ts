import assert from "node:assert/strict";
import { githubLines, gitlab, gitlabLines, read } from "../helpers/ci-examples";
import { CiRunner } from "../helpers/ci-runner";

const npx = "npx --no -- mesos-matrix";

// The docs also describe installing mesos-matrix as an npm package. That takes twice as long, and is tested
// in test/soak/install/npm-package.test.ts.
describe("mesos-matrix installed in CI as a git clone", () => {
  it("works with the documented install commands and the full GitLab example @soak", async () => {
    using runner = new CiRunner();
    const [, program = ""] = new RegExp(`replace \`${npx}\` with \`(.+?)\``).exec(read("docs/ci.md")) ?? [];
    // Install only once, because all jobs share one folder in this test.
    const lines = [...new Set(gitlabLines())].map((line) =>
      line === "npm ci" ? runner.documented("As a clone") : line.replace(npx, program),
    );
    const { before_script: first = [], variables } = gitlab.cells ?? {};
    await runner.shell([...first, ...lines].join("\n"), variables);
    assert.deepEqual(runner.verdicts(), ["mesos=1.11.0 passed"]);
  }).timeout(600_000);
});

describe("the example CI configuration for a matrix", () => {
  it("runs the same commands on GitHub and GitLab", () => {
    // Ignore the job summary step, which only GitHub has. GitLab stores the report as an artifact.
    const wanted = githubLines().filter((line) => !line.includes("GITHUB_STEP_SUMMARY"));
    assert.deepEqual(gitlabLines(), wanted);
  });

  it("pins the Pulumi CLI to the same version as the Pulumi SDK", () => {
    const { version } = JSON.parse(read("node_modules/@pulumi/pulumi/package.json")) as { version: string };
    const pins = [
      gitlab.cells?.variables?.PULUMI_VERSION,
      /pin Pulumi to ([\d.]+)/.exec(read("docs/ci.md"))?.[1],
    ];
    assert.deepEqual(new Set(pins), new Set([version]));
  });
});
