// Mistakes after which a command would otherwise succeed without doing what the user asked for.
import assert from "node:assert/strict";
import { chmodSync } from "node:fs";
import { runMatrix } from "../../../automation/library/matrix";
import { prepareTest } from "../../../automation/runs/test/test-program";
import { Scratch } from "../../helpers/harness";
import { command } from "../cli/command-line";
import { KEY, matrix, matrixFile } from "../config/problems";
import { useFakeMachine } from "../fake/machine";

const MESOS = 'mesos: "1.11.0"';
const notesOf = (keys: string, test: string): string[] =>
  (matrix(matrixFile(keys, `axes: { mesos: ["1.11.0"] }\ntest: ${test}`)).notes ?? []).map(
    (note) => note.split(":")[0]!,
  );

describe("a mistake that could pass for a success", () => {
  const machine = useFakeMachine();

  it("is refused if --version has a version of Mesos", async () => {
    assert.equal((await command("up", "--version", "1.8.1")).code, 2);
    assert.equal((await command("up", "--version")).code, 0);
    assert.match((await command("connect", "c", "--", "tool", "--version", "2")).stderr, /no cluster c/);
  });

  it("is refused if a script reads a report that it has not awaited", async () => {
    const report = runMatrix("missing.yaml");
    assert.throws(() => Reflect.get(report, "exitCode"), { name: "ConfigError" });
    await assert.rejects(report, { name: "ConfigError" });
  });

  it("gets a warning if a matrix would ignore the value, or pass it on as text", () => {
    assert.deepEqual(
      notesOf("mesos: apache", '{ command: [a, "${{ matrix.mesos }}"], env: { A: $TOKEN } }'),
      ["cluster.mesos", "test.command", "test.env.A"],
    );
    assert.deepEqual(notesOf(MESOS, '{ command: [mvn, "-Dv=${version}", "{{master}}"] }'), []);
  });

  it("gets a warning if a setting is next to a stack's cluster, unless it has a project's namespace", async () => {
    const config = { [KEY]: { mesos: "1.11.0" }, masters: { count: 3 }, "shop:agents": 2 };
    const { stderr } = await command("check", machine.file("Pulumi.dev.yaml", { config }));
    assert.deepEqual(stderr.match(/^\S+/gm), ["masters"]);
  });
});

describe("a test's program that exists but cannot be started", () => {
  it("is not reported as missing", async () => {
    using scratch = new Scratch();
    const file = scratch.file("test.sh", "#!/bin/sh\n");
    const { test } = matrix(matrixFile(MESOS));
    const prepare = (): Promise<unknown> =>
      prepareTest({ ...test, command: [file] }, "run", {
        onProgress: () => undefined,
        signal: new AbortController().signal,
      });
    await assert.rejects(prepare(), /is not executable\nrun: chmod \+x .*test\.sh/);
    chmodSync(file, 0o755);
    await prepare();
  });
});
