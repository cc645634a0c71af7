import assert from "node:assert/strict";
import * as path from "node:path";
import { cli, root, Scratch } from "../helpers/harness";

const folder = path.join(root, "examples", "frameworks");

/**
 * These tests run each framework as its developers would: in its own folder, with its own matrix file. To
 * test every framework on every release, use `npm run test:soak frameworks`.
 */
describe("an example framework", function () {
  this.timeout(900_000);

  for (const name of ["mesos-go", "avmesos", "java"]) {
    it(`passes its tests on real Mesos (${name})${name === "java" ? "" : " @soak"}`, async () => {
      using scratch = new Scratch();
      const args = ["run", "matrix.yaml", "--only", "mesos=1.11.0", "--out", scratch.path];
      const { code, stdout, stderr } = await cli(args, { cwd: path.join(folder, name), seconds: 800 });
      assert.equal(code, 0, `${stdout}${stderr}`);
      assert.match(stdout, /mesos=1\.11\.0 +passed/);
    });
  }
});
