import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { pathToFileURL } from "node:url";
import { githubLines } from "../e2e/ci-examples";
import { CiRunner } from "../e2e/ci-runner";
import { labelled, root, uniqueName } from "../e2e/harness";
import { matrixFile } from "../e2e/matrix-file";

/** Installs Node 20 beside the project, and returns an environment in which it is first on PATH. */
async function onNode20(runner: CiRunner): Promise<Record<string, string>> {
  await runner.shell(`npm install --prefix ../tools --no-audit --no-fund node-linux-${process.arch}@20`);
  const node = path.join(runner.scratch.path, "tools", "node_modules", ".bin");
  return {
    PATH: [node, runner.pulumi.bin, process.env.PATH].join(path.delimiter),
    npm_config_audit: "false",
  };
}

describe("mesos-matrix installed in CI as an npm package from git", () => {
  for (const version of ["11.19.1", "12.2.3"]) {
    it(`runs the documented install commands and the GitHub example with npm ${version}`, async () => {
      using runner = new CiRunner();
      await runner.shell(`npm install --prefix ../tools --no-audit --no-fund npm@${version}`);
      const npm = path.join(runner.scratch.path, "tools", "node_modules", ".bin");
      const folders = [npm, path.dirname(process.execPath), runner.pulumi.bin, process.env.PATH];
      const env = { PATH: folders.join(path.delimiter), npm_config_audit: "false" };
      assert.equal(await runner.shell("npm --version", env), `${version}\n`);

      writeFileSync(path.join(runner.project, "package.json"), '{ "name": "framework", "private": true }');
      await runner.shell(runner.documented("As an npm package"), env);
      // Run `npm ci` only once, because all jobs share one folder in this test.
      for (const line of new Set(githubLines())) await runner.shell(line, env);

      assert.deepEqual(runner.verdicts(), ["mesos=1.11.0 passed"]);
      assert.match(readFileSync(runner.summary, "utf8"), /1 of 1 cells? passed/);
    }).timeout(1_200_000);
  }

  it("runs a matrix in a project on Node 20, whose scripts and tests stay on Node 20", async () => {
    using runner = new CiRunner();
    const env = await onNode20(runner);
    const scripts = { version: "node --version" };
    writeFileSync(path.join(runner.project, "package.json"), JSON.stringify({ private: true, scripts }));
    writeFileSync(path.join(runner.project, "matrix.yaml"), matrixFile({ command: ["node", "--version"] }));
    await runner.shell(runner.documented("As an npm package"), env);

    await runner.shell("npx --no -- mesos-matrix run matrix.yaml --out runs", env);

    assert.match(await runner.shell("cat runs/*/*/test.log"), /^v20\./m);
    assert.match(await runner.shell("npm run --silent version", env), /^v20\./);
  }).timeout(1_200_000);

  it("shrinks and removes a cluster that the package of 8f4ca927 started with a Node that is now gone", async () => {
    using runner = new CiRunner();
    const env = await onNode20(runner);
    const name = uniqueName("upgraded");
    const up = (count: number): Promise<string> => {
      // An agent that runs Docker tasks has a command that runs when the agent is deleted.
      const cluster = {
        mesos: { version: "1.11.0", image: "apache" },
        agents: [{ count, containerizers: "docker,mesos" }],
      };
      const file = { apiVersion: "mesos-matrix/v1", kind: "Cluster", name, cluster };
      writeFileSync(path.join(runner.project, "cluster.yaml"), JSON.stringify(file));
      return runner.shell("npx --no -- mesos-matrix up cluster.yaml --yes", env);
    };
    writeFileSync(path.join(runner.project, "package.json"), '{ "private": true }');
    await runner.shell(`npm install --allow-git=root "git+${pathToFileURL(root).href}#8f4ca927"`, env);
    try {
      await up(2);
      await runner.shell(runner.documented("As an npm package"), env);
      assert.ok(!existsSync(path.join(runner.project, "node_modules", `node-linux-${process.arch}`)));
      await up(1);
    } finally {
      await runner.shell(`npx --no -- mesos-matrix down ${name}`, env);
    }
    assert.deepEqual(await labelled(`mesos-matrix.cluster=${name}`), []);
  }).timeout(1_800_000);
});
