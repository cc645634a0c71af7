// Short commands and warm runs consist largely of loading modules, once in each worker.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import * as path from "node:path";
import { root } from "../../helpers/harness";

/** Lists the modules that a new process loads for this one, which must be among them. */
function loadedBy(file: string): string[] {
  const code = `require("./dist/${file}"); console.log(Object.keys(require.cache).join("\\n"));`;
  const stdout = execFileSync(process.execPath, ["-e", code], { cwd: root, encoding: "utf8" });
  const loaded = stdout.split("\n").map((one) => path.relative(root, one));
  assert.ok(loaded.includes(`dist/${file}`), stdout);
  return loaded;
}

describe("a worker", () => {
  it("loads no schemas and no judge for a removal", () => {
    assert.deepEqual(
      loadedBy("automation/worker-main.js").filter((file) => /\/zod\/index|\/cell\/judge\.js/.test(file)),
      [],
    );
  });

  it("loads the planner, upgrades and copies for other machines only when a cell needs them", () => {
    const unneeded = /^dist\/core\/(?:plan\/cluster\.js|readiness\/rollout\/rollout|images\/copies\/)/;
    assert.deepEqual(
      loadedBy("automation/runs/cell/run.js").filter((file) => unneeded.test(file)),
      [],
    );
  });
});
