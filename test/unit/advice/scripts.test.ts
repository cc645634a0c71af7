import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { setTimeout as pause } from "node:timers/promises";
import { RunError } from "@pulumi/pulumi";
import { unsetVariableAdvice } from "../../../automation/cli/info/master-variable";
import { readClusterFile } from "../../../automation/library/automation";
import { longWaits } from "../../../automation/library/progress";
import { fileError } from "../../../core/validation/problem";
import { Scratch } from "../../helpers/harness";

describe("a ConfigError", () => {
  it("has its advice printed once if it is not caught", () => {
    const module = JSON.stringify(require.resolve("../../../core/validation/problem"));
    const script = `throw require(${module}).fileError("a", "b", "my" + "remedy")`;
    const { stderr } = spawnSync(process.execPath, ["-e", script], { encoding: "utf8" });
    assert.equal(stderr.match(/myremedy/g)?.length, 1);
  });

  it("keeps its problems in JSON", () =>
    assert.match(JSON.stringify(fileError("a", "b", "c")), /"problems":\[.*"cure":"c"/));

  it("is reported by Pulumi without a stack trace", () =>
    assert.throws(
      () => readClusterFile("missing.yaml"),
      (error) => RunError.isInstance(error),
    ));
});

describe("a script without onProgress", () => {
  it("prints only the waits that last", async () => {
    const lines: string[] = [];
    using waits = longWaits("drill", (line) => lines.push(line), 0.01);
    waits.begin("a short wait");
    waits.end();
    await pause(30);
    waits.begin("waiting for a task");
    await pause(30);
    assert.equal(lines[0], "drill, after 0.01 s: waiting for a task");
  });
});

describe("a test that reads the master's address from its own variable", () => {
  it("gets the entry for test.env, unless the variable is set", () => {
    using scratch = new Scratch();
    scratch.file("test.js", "fetch(`http://${process.env.MESOS_MASTER}/state`);");
    assert.match(
      unsetVariableAdvice(scratch.path, {}).join(),
      /write env: \{ MESOS_MASTER: "\$\{MESOS_MATRIX_MASTER\}" \}/,
    );
    assert.deepEqual(unsetVariableAdvice(scratch.path, { MESOS_MASTER: "a" }), []);
  });
});
