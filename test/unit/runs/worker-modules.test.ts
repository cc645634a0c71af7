import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import * as path from "node:path";
import { root } from "../../helpers/harness";

describe("the code that runs a cell", () => {
  // A warm run consists largely of loading modules, once in each worker.
  it("loads the planner, upgrades and copies for other machines only when a cell needs them", () => {
    const code = `require("./dist/automation/runs/cell/run"); console.log(Object.keys(require.cache).join("\\n"));`;
    const loaded = execFileSync(process.execPath, ["-e", code], { cwd: root, encoding: "utf8" })
      .split("\n")
      .map((file) => path.relative(path.join(root, "dist"), file));
    assert.ok(loaded.includes("automation/runs/test/test.js"));
    assert.deepEqual(
      loaded.filter((file) =>
        /^core\/(?:plan\/cluster\.js|readiness\/rollout\/rollout|images\/copies\/)/.test(file),
      ),
      [],
    );
  });
});
