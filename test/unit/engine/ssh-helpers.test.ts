import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import * as path from "node:path";
import { helperCommand } from "../../../engine/ssh/helpers";
import { Scratch } from "../../e2e/harness";

describe("a stack's stored command for an ssh helper", () => {
  it("uses the Node on PATH if the stored one is gone, as a plain pulumi destroy needs after an upgrade of Node", () => {
    using scratch = new Scratch();
    scratch.file("script-main.js", "console.log(process.argv[2]);");
    const [shell = "", ...stored] = helperCommand("script-main.js").map((word) =>
      word === process.execPath ? path.join(scratch.path, "gone", "node") : word,
    );
    const env = { PATH: path.dirname(process.execPath), MESOS_MATRIX_SSH_HELPERS: scratch.path };
    const { stdout, stderr } = spawnSync(shell, [...stored, "sh -s remove"], { env, encoding: "utf8" });
    assert.equal(stdout, "sh -s remove\n", stderr);
  });
});
