import assert from "node:assert/strict";
import * as path from "node:path";
import { likelyCause } from "../../../automation/observation/evidence/causes/table";
import { keepEvidence } from "../../../automation/observation/evidence/keep";
import { Scratch } from "../../helpers/harness";
import { evidence } from "./fixtures";

const frame = "\tat demo.Manager.start(Manager.java:6)";
const causeOf = (...lines: readonly string[]): ReturnType<typeof likelyCause> =>
  likelyCause(
    evidence({
      testLogs: [
        { file: "quiet.log", lines: [] },
        { file: "logs/manager.log", lines },
      ],
    }),
  );

describe("a crash in one of the test's own logs", () => {
  it("is the likely cause, even if the program logged it and shut down in good order", () => {
    assert.deepEqual(
      causeOf("ERROR no start", "java.lang.NoClassDefFoundError: scala/Option", frame, "INFO bye"),
      {
        id: "logged-crash",
        text: "a program of the test failed with java.lang.NoClassDefFoundError: scala/Option\n  see logs/manager.log",
      },
    );
    const python = [
      "Traceback (most recent call last):",
      '  File "s.py", line 1, in <module>',
      "KeyError: 'ZK'",
    ];
    assert.match(causeOf(...python).text, /failed with KeyError: 'ZK'\n/);
  });

  it("is searched for only in logs that the test wrote, and is quoted without secrets", async () => {
    using scratch = new Scratch();
    const { plan, up, test } = evidence();
    // Without hosts, no engine is queried.
    const cell = { plan: { ...plan, hosts: [] }, out: scratch.path };
    const causeNow = async (): Promise<string> =>
      (await keepEvidence(cell, up, test, ["hunter2"])).cause.text;
    const crash = `Exception in thread "main" java.io.IOException: wrong password hunter2\r\n${frame}\r\n`;
    for (const file of ["test.log", "notes.txt"]) scratch.file(file, crash);
    assert.ok((await causeNow()).includes(`story.txt in ${path.basename(scratch.path)}/`));
    scratch.file("manager.log", crash);
    assert.match(await causeNow(), /IOException: wrong password \[secret\]\n {2}see manager\.log$/);
  });

  it("is not assumed for an exception after which the program went on", () => {
    assert.equal(causeOf("java.net.ConnectException: refused", frame, "INFO connected").id, "unknown");
  });
});

describe("an engine that stopped", () => {
  it("is the likely cause, rather than the nodes that it took with it", () => {
    const engine = [
      { at: "2026-01-31T12:00:15.000Z", node: "master-1", action: "die", exitCode: 143, signal: undefined },
    ];
    assert.equal(likelyCause(evidence({ engine })).id, "node-died");
    const cause = likelyCause(evidence({ engine, engineStop: { kind: "host", why: "host h2: no answer" } }));
    assert.deepEqual(cause, {
      id: "engine-stopped",
      text: "host h2: no answer\n  run again when the host is back",
    });
  });
});
