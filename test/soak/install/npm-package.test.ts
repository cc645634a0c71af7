import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { pathToFileURL } from "node:url";
import { githubLines, read } from "../../helpers/ci-examples";
import { CiRunner } from "../../helpers/ci-runner";
import { clusterText, labelled, root, uniqueName } from "../../helpers/harness";
import { matrixFile } from "../../helpers/matrix-file";
import { installTools, nodePackage, pack } from "./packages";

/** Installs a Node, and returns an environment in which it is first on PATH. An old one serves only the project. */
async function onNode(version: string, runner: CiRunner): Promise<Record<string, string>> {
  const node = await installTools(runner.scratch.at("tools"), nodePackage(version));
  return {
    PATH: [node, runner.pulumi.bin, process.env.PATH].join(path.delimiter),
    MESOS_MATRIX_NODE: Number.parseInt(version, 10) < 26 ? process.execPath : "",
    npm_config_audit: "false",
  };
}

describe("mesos-matrix installed in CI as an npm package", () => {
  for (const version of ["11.19.1", "12.2.3"]) {
    it(`runs the documented install commands and the GitHub example with npm ${version}`, async () => {
      using runner = new CiRunner();
      await runner.shell(`npm install --prefix ../tools --no-audit --no-fund npm@${version}`);
      const npm = runner.scratch.at("tools", "node_modules", ".bin");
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

  const { dependencies } = JSON.parse(read("package.json")) as { dependencies: { "@pulumi/pulumi": string } };
  const oldestSdk = dependencies["@pulumi/pulumi"].replace("^", "");
  for (const { source, node, sdk } of [
    { source: "its tarball", node: "20", sdk: oldestSdk },
    { source: "its tarball", node: "26.0", sdk: undefined },
    { source: "its tarball", node: "26", sdk: "latest" },
    { source: "git", node: "26", sdk: undefined },
  ])
    it(`runs a matrix from ${source} on Node ${node}, with ${sdk ?? "no"} SDK of the project's own`, async () => {
      using runner = new CiRunner();
      const env = await onNode(node, runner);
      const manifest = {
        private: true,
        scripts: { version: "node --version" },
        dependencies: { "@pulumi/pulumi": sdk },
      };
      writeFileSync(path.join(runner.project, "package.json"), JSON.stringify(manifest));
      writeFileSync(path.join(runner.project, "matrix.yaml"), matrixFile({ command: ["node", "--version"] }));
      const install =
        source === "git"
          ? runner.documented("As an npm package")
          : `npm install "${await pack(runner.scratch.path)}"`;
      await runner.shell(install, env);
      assert.equal(await runner.shell("find . -path '*/@pulumi/pulumi'"), "./node_modules/@pulumi/pulumi\n");

      await runner.shell("npx --no -- mesos-matrix run matrix.yaml --out runs", env);

      const own = new RegExp(`^v${node}\\.`, "m");
      assert.match(await runner.shell("cat runs/*/*/test.log"), own);
      assert.match(await runner.shell("npm run --silent version", env), own);
    }).timeout(1_200_000);

  it("builds an image with the user's Node, and keeps it when that Node is updated", async () => {
    using runner = new CiRunner();
    const env = await onNode("26.0", runner);
    await runner.shell(`npm init --yes && npm install "${await pack(runner.scratch.path)}"`, env);
    runner.scratch.file("project/Dockerfile", "ARG BASE\nFROM ${BASE}\nENTRYPOINT []\n");
    // Another Dockerfile gives the Node image a tag that this engine lacks.
    const mark = uniqueName("test");
    await runner.shell(`echo 'LABEL test=${mark}' >>node_modules/mesos-matrix/images/node/Dockerfile`);
    const image = { name: uniqueName("node"), what: "the test", folder: runner.project, files: {} };
    runner.scratch.file(
      "project/build.js",
      `require("./node_modules/mesos-matrix/dist/core/images/node-base")
        .buildOnNode(${JSON.stringify(image)}, { onProgress: console.log, refresh: false });`,
    );
    const tag = `$(docker images --format '{{.Repository}}:{{.Tag}}' mesos-matrix/${image.name})`;

    assert.match(await runner.shell("node build.js", env), /^building /m);
    try {
      assert.match(await runner.shell(`docker run --rm --network none "${tag}" node --version`), /^v26\.0\./);
      assert.equal(await runner.shell(`"${process.execPath}" build.js`, env), "");
    } finally {
      await runner.shell(`docker rmi "${tag}"`);
      await runner.shell(`docker rmi --force $(docker images --quiet --filter label=test=${mark})`);
    }
  }).timeout(1_200_000);

  it("shrinks and removes a cluster that the package of 8f4ca927 started with a Node that is now gone", async () => {
    using runner = new CiRunner();
    const env = await onNode("26", runner);
    const name = uniqueName("upgraded");
    const up = (count: number): Promise<string> => {
      // An agent that runs Docker tasks has a command that runs when the agent is deleted.
      const cluster = {
        mesos: { version: "1.11.0", image: "apache" },
        agents: [{ count, containerizers: "docker,mesos" }],
      };
      const file = clusterText(cluster, name);
      writeFileSync(path.join(runner.project, "cluster.yaml"), file);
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
