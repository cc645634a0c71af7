import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { setTimeout as pause } from "node:timers/promises";
import { RunError } from "@pulumi/pulumi";
import { unsetVariableAdvice } from "../../../automation/cli/info/master-variable";
import {
  readClusterFile,
  runMatrix,
  startCluster,
  withCluster,
} from "../../../automation/library/automation";
import { longWaits } from "../../../automation/library/progress";
import { fileError } from "../../../core/validation/problem";
import { Scratch } from "../../helpers/harness";
import { clusterFile, matrixFile } from "../config/problems";

const settings = { mesos: "1.11.0" };
const untyped = (call: unknown, ...args: unknown[]): Promise<unknown> =>
  (call as (...given: unknown[]) => Promise<unknown>)(...args);

describe("a script that passes the wrong file", () => {
  it("gets the settings of one of the matrix's clusters", async () => {
    using scratch = new Scratch();
    const text = matrixFile("mesos: { image: apache }", 'axes: { mesos: ["1.8.1"] }\ntest: { command: [a] }');
    await assert.rejects(
      startCluster(scratch.file("m.yaml", text)),
      /pass \{ mesos: \{ image: "apache", version: "1\.8\.1" \} \} to startCluster instead/,
    );
  });

  it("gets a matrix around the cluster file", async () => {
    using scratch = new Scratch();
    const file = scratch.file("c.yaml", clusterFile('mesos: "1.8.1"'));
    await assert.rejects(runMatrix(file), /pass \{ cluster: ".*", axes: \{ mesos: \["1\.8\.1"\] \}/);
  });

  it("is not told to rewrite its test as a matrix", async () => {
    using scratch = new Scratch();
    await assert.rejects(runMatrix(scratch.file("test.js", "run();")), /this is a program/);
  });
});

describe("a script's misplaced argument", () => {
  const work = (): void => undefined;

  for (const [call, args, remedy] of [
    [startCluster, [settings, { agents: 2 }], "first argument or its file, as agents: [{ count: 2 }]"],
    [startCluster, [settings, { timeout: 60_000 }], 'as readyTimeout: "60s"'],
    [startCluster, [settings, { verbose: true }], "write onProgress: console.error instead"],
    [startCluster, [{ ...settings, ttl: 2 }], 'write "2h" for hours'],
    [startCluster, [settings, work], "write withCluster(settings, fn)"],
    [withCluster, [settings, {}, work], "write withCluster(settings, fn, options)"],
    [startCluster, [{ version: "1.8.1", image: "apache" }], 'mesos: { version: "1.8.1", image: "apache" }'],
  ] as const)
    it(`gets the remedy: ${remedy}`, () =>
      assert.rejects(untyped(call, ...args), (error: Error) => error.message.includes(remedy)));
});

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
