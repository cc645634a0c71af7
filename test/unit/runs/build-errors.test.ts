import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { ownMessage } from "../../../automation/runs/test/own-message";
import { packageRoot } from "../../../core/system/paths";

const messageOf = (...lines: readonly string[]): string => ownMessage(lines);

/** The expected reason for each file in outputs/, which were recorded from the real tools and then shortened. */
const recorded: Readonly<Record<string, string | RegExp>> = {
  "gradle-task": "Task 'tset' not found in root project 'shell'. Some candidates are: 'test'.",
  "gradle-two":
    /^Execution failed for task ':one': no offer came\n.*':fetch': Could not resolve all files .*: Cannot resolve external dependency org\.example:absent:1\.0 because no repositories are defined$/,
  "gradle-compile": "Broken.java:1: error: cannot find symbol",
  "gradle-exec":
    /^Caused by: java\.io\.IOException: refused\nExecution failed for task ':smoke': Process .* 1$/,
  "maven-plugin": /^Plugin \S+ or one of its dependencies could not be resolved: .* before\.$/,
  "maven-pom": /^The build could not read 1 project\n.*\n'version' is missing\. @ line 1, column 10$/,
  "sbt-test": /^runs a task: "TASK_F\[AIL\]ED" did not equal .* \(T\.scala:1\)\n/,
  "sbt-compile": "B.scala:1:25: not found: value offer",
  "sbt-run": "java.lang.IllegalStateException: no offers",
  "sbt-command": /^Not a valid command: tset /,
  "go-compile": "./x_test.go:2:23: undefined: offer\n./x_test.go:3:23: undefined: task",
  "cargo-dependency": /^error: no matching package named `absent-crate` found\n/,
  "cargo-script": "protoc is not installed",
  "npm-script": 'npm error Missing script: "test"',
  "npm-ci": /^npm error The `npm ci` command can only install .*\n.*\n.* then try again\.$/,
  "npm-package": /^npm error enoent Could not read package\.json: /,
  "pytest-fixture": "ERROR at setup of test_a: fixture 'master' not found",
  "pytest-conftest": /ModuleNotFoundError: No module named 'pymesos_absent'$/,
  "pytest-usage": /^pytest: error: unrecognized arguments: --master=x\n/,
  "python-chain": /^NoOffer: waited 30 s\non 10\.0\.0\.2/,
};

describe("the reason for a build tool's failure", () => {
  for (const [name, expected] of Object.entries(recorded))
    it(`is the tool's own error for ${name}, with either kind of line ending`, () => {
      const text = readFileSync(path.join(packageRoot, "test/unit/runs/outputs", `${name}.txt`), "utf8");
      const message = messageOf(...text.split("\n"));
      if (typeof expected === "string") assert.equal(message, expected);
      else assert.match(message, expected);
      assert.equal(messageOf(...text.split("\n").map((line) => `${line}\r`)), message);
    });

  it("is the failed test under sbt, whichever library reports it", () => {
    const footer = [
      "[error] Failed tests:",
      "[error] \tShellTest",
      "[error] (Test / test) sbt.TestsFailedException: Tests unsuccessful",
      "[error] Total time: 3 s",
    ];
    const reasonOf = (...lines: readonly string[]): string => messageOf(...lines, ...footer);
    assert.equal(
      reasonOf("[info] - runs *** FAILED ***", "[info]   1 did not equal 2 (T.scala:4)", "[info] - is fine"),
      "runs: 1 did not equal 2 (T.scala:4)",
    );
    assert.equal(
      reasonOf("[error] Test ShellTest.runs failed: java.lang.AssertionError: no offer, took 0.01 sec"),
      "ShellTest.runs: java.lang.AssertionError: no offer",
    );
    assert.equal(
      reasonOf("==> X ShellTest.runs a task  0.01s munit.FailException: T.scala:4 no offer"),
      "ShellTest.runs a task: munit.FailException: T.scala:4 no offer",
    );
    assert.match(reasonOf(), /^Failed tests:\n\tShellTest\n/);
  });

  it("is the compiler's error or the task's exception under sbt", () => {
    const sbt = (...lines: readonly string[]): string =>
      messageOf(...[...lines, "Total time: 3 s"].map((line) => `[error] ${line}`));
    const failed = ["one error found", "(Compile / compileIncremental) Compilation failed"];
    assert.equal(
      sbt("/home/ann/B.scala:1:25: not found: value offer", "val x = offer", ...failed),
      "B.scala:1:25: not found: value offer",
    );
    assert.equal(
      sbt(
        "-- [E006] Not Found Error: /home/ann/B.scala:1:8 ---",
        "1 |val x = offer",
        "  |        ^^^^^",
        "  |        Not found: offer",
        ...failed,
      ),
      "B.scala:1:8: Not found: offer",
    );
    const exception = "java.lang.IllegalStateException: no offers";
    assert.equal(sbt(exception, "\tat Main.main(Main.scala:1)", `(Compile / run) ${exception}`), exception);
  });
});

describe("the reason for an exception", () => {
  const frame = "\tat demo.Job.run(Job.java:6)";

  it("is the root cause, even if the trace quotes a remote one in brackets", () => {
    const trace = [
      "demo.ClientException: [Internal error, <on the server:",
      "demo.HandlerException: upload failed",
      frame,
      "Caused by: java.net.ConnectException: refused",
      frame,
      "",
      "end of the server's trace>]",
      frame,
    ];
    assert.equal(messageOf(...trace), "Caused by: java.net.ConnectException: refused");
  });

  it("is not what the program printed while it shut down", () => {
    const crash = 'Exception in thread "main" java.lang.NoClassDefFoundError: org/apache/mesos/Scheduler';
    const suppressed = ["\tSuppressed: java.io.IOException: closed", `\t${frame}`];
    const hook = [
      "java.lang.IllegalStateException: shutting down",
      frame,
      "Caused by: java.io.EOFException",
      frame,
    ];
    assert.equal(messageOf(crash, frame, ...suppressed, ...hook, "INFO stopped"), crash);
  });

  it("is not an exception that the program handled", () => {
    assert.equal(messageOf("java.net.ConnectException: refused", frame, "no offer came"), "no offer came");
    const python = [
      "Traceback (most recent call last):",
      '  File "s.py", line 4, in connect',
      "    go()",
      "Refused: 111",
    ];
    assert.equal(messageOf(...python, "no offer came"), "no offer came");
  });

  it("is never only punctuation", () => {
    assert.equal(messageOf("no offer for [", "]", "-----"), "no offer for [");
  });
});
