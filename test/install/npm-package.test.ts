import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { githubLines } from "../e2e/ci-examples";
import { CiRunner } from "../e2e/ci-runner";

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
});
