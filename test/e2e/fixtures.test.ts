import assert from "node:assert/strict";
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { docker } from "../../core/engine/docker";
import { toolPrograms } from "../helpers/build-tools/sample-project";
import { eventually } from "../helpers/mesos";
import { Project } from "../helpers/warm-project";
import { Borrower } from "../helpers/borrower";
import { root, type Ended, succeeds } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";

/** Each example's test command, and what it prints if `lend` exits with code 2. */
const examples = {
  pytest: { command: ["pytest", "-s"], exitCode: /exited with code 2: / },
  go: { command: ["go", "test", "-count=1", "-vet=off", "-v"], exitCode: /exit status 2: / },
  junit: { command: ["mvn", "--batch-mode", "--quiet", "test"], exitCode: /exited with code 2: / },
};
type Example = keyof typeof examples;
const names = Object.keys(examples) as Example[];

/** Copies the examples into a project. */
function withExamples(project: Project): Project {
  cpSync(path.join(root, "examples", "fixtures"), project.scratch.path, {
    recursive: true,
    filter: (file) => !["target", ".mesos-matrix", "__pycache__"].includes(path.basename(file)),
  });
  project.env.PATH = [toolPrograms("pytest"), process.env.PATH].join(path.delimiter);
  // A short Maven run spends most of its processor time in the optimising compiler.
  project.env.JAVA_TOOL_OPTIONS = `${process.env.JAVA_TOOL_OPTIONS ?? ""} -XX:TieredStopAtLevel=1`;
  return project;
}

async function runExample(
  project: Project,
  name: Example,
  ...args: string[]
): Promise<Ended & { output: string }> {
  using test = new Borrower(project, [...examples[name].command, ...args], project.scratch.at(name));
  const ended = await test.ended;
  return { ...ended, output: ended.stdout + ended.stderr };
}

interface MasterState {
  readonly frameworks: readonly { name: string }[];
  readonly completed_frameworks: readonly { name: string }[];
}

describe("the example fixtures, sharing one warm cluster", function () {
  this.timeout(900_000);
  let project: Project;
  let cluster: string;
  const lend = ["mesos-matrix", "lend", "cluster.yaml", "--reuse"];
  const masterId = (): Promise<string> =>
    docker(["ps", "--quiet", "--filter", `name=^${cluster}-master-1$`]).then((id) => id.trim());

  /** Waits, without running any command of ours, until the master has been replaced and the cluster is warm. */
  async function isResetAfter(end: () => unknown): Promise<void> {
    const before = await masterId();
    await end();
    await eventually("a new master", 120, async () => ![before, ""].includes(await masterId()) || undefined);
    await project.reaches(cluster, "ready");
  }

  before(async () => {
    project = withExamples(new Project());
    using first = new Borrower(project, lend);
    const answer = JSON.parse(await first.prints(/^(\{.*\})\n/)) as { cluster: string; reused: boolean };
    assert.equal(answer.reused, false);
    cluster = answer.cluster;
    first.child.stdin.end();
    const { code, stdout, stderr } = await first.ended;
    assert.deepEqual([code, stdout.split("\n").length], [0, 2], stderr);
  });
  after(() => project[Symbol.asyncDispose]());

  for (const name of names) {
    // The gate runs all three on a cell's cluster, below.
    const tag = name === "pytest" ? "" : " @soak";
    it(`runs a task on real Mesos, and saves no evidence after a pass (${name})${tag}`, async () => {
      const { code, output } = await runExample(project, name);
      assert.equal(code, 0, output);
      assert.ok(output.includes(`${cluster} is ready`), output);
      assert.deepEqual(project.clusters(), [cluster]);
      assert.deepEqual(readdirSync(project.scratch.at(name, ".mesos-matrix", "evidence")), []);
    });
  }

  it("saves the evidence if a test fails", async () => {
    const folder = project.scratch.at("failing");
    cpSync(project.scratch.at("pytest"), folder, { recursive: true });
    const file = path.join(folder, "test_task.py");
    writeFileSync(file, readFileSync(file, "utf8").replace("echo hello", "echo no such luck >&2; exit 7"));
    using test = new Borrower(project, ["pytest", "-s"], folder);
    const evidence = await test.prints(/^evidence: (.+)$/m);
    assert.equal((await test.ended).code, 1);
    assert.match(readFileSync(path.join(evidence, "story.txt"), "utf8"), /TASK_FAILED/);
    assert.ok(existsSync(path.join(evidence, `${cluster}-agent-1.log`)));
  });

  it("resets the cluster after kill -9 of the test, although its child keeps the pipe open @soak", async () => {
    const folder = project.scratch.at("forking");
    cpSync(project.scratch.at("pytest", "conftest.py"), path.join(folder, "conftest.py"));
    const body =
      "import os, signal\ndef test_hangs(mesos):\n    os.fork()\n    print('forked', flush=True)\n    signal.pause()\n";
    writeFileSync(path.join(folder, "test_hang.py"), body);
    using test = new Borrower(project, ["pytest", "-s"], folder);
    await test.prints(/forked/);
    await isResetAfter(() => test.child.kill("SIGKILL"));
  });

  it("gives withCluster a clean cluster, and resets it after its whole process tree and its caretaker are killed", async () => {
    const script = project.scratch.file(
      "script.js",
      `const { readClusterFile, withCluster } = require(${JSON.stringify(require.resolve("../../automation/library/automation"))});
      withCluster(readClusterFile("cluster.yaml"), ({ env, reused }) => {
        console.log("got", JSON.stringify([reused, env.MESOS_MATRIX_CLUSTER, env.MESOS_MATRIX_MASTER]));
        return new Promise(() => process.stdin.resume());
      }, { reuse: true });`,
    );
    using test = new Borrower(project, [process.execPath, script]);
    const [reused, name, master] = JSON.parse(await test.prints(/^got (.+)\n/m)) as [boolean, string, string];
    assert.deepEqual([reused, name], [true, cluster]);
    const state = (await (await fetch(`http://${master}/state`)).json()) as MasterState;
    assert.deepEqual([state.frameworks, state.completed_frameworks], [[], []]);
    process.kill(await project.pid(cluster, "caretaker"), "SIGKILL");
    await isResetAfter(() => test.killTree());
  });
});

describe("the example fixtures", function () {
  this.timeout(900_000);

  it("use the cell's cluster under mesos-matrix run, and start none @long", async () => {
    await using project = withExamples(new Project());
    // Without this file, a fixture that tried to start a cluster would fail.
    rmSync(project.scratch.at("cluster.yaml"));
    const steps = names.map((name) => `(cd ${name} && ${examples[name].command.join(" ")})`);
    const saveState = 'curl -sS --noproxy "*" "http://$MESOS_MATRIX_MASTER/state" >state.json';
    const command = ["sh", "-c", [...steps, saveState].join(" && ")];
    const matrix = {
      command,
      versions: ["1.4.3"],
      cluster: { timings: "default" },
      test: { timeout: "12m" },
    };
    project.scratch.file("matrix.yaml", matrixFile(matrix));
    await succeeds(project.cli("run", "matrix.yaml", "--verbose"));
    const state = JSON.parse(readFileSync(project.scratch.at("state.json"), "utf8")) as MasterState;
    const seen = [...state.frameworks, ...state.completed_frameworks].map(({ name }) => name);
    assert.deepEqual(seen.sort(), names.toSorted());
  });

  for (const name of names) {
    it(`fail with our message and exit code if the cluster cannot start (${name})`, async () => {
      await using project = withExamples(new Project());
      const file = project.scratch.at("cluster.yaml");
      writeFileSync(file, readFileSync(file, "utf8").replace("agents:", "agnets:"));
      const { code, stdout, output } = await runExample(project, name);
      assert.equal(code, 1, output);
      assert.match(stdout, new RegExp(`${examples[name].exitCode.source}.*cluster\\.yaml.*agnets`), output);
    });
  }
});

describe("the example fixtures, with a script in place of lend", function () {
  this.timeout(300_000);

  /** The script numbers its loans, and logs how each one ends. */
  function withScript(): { project: Project; log: () => string[] } {
    const project = withExamples(new Project());
    const log = project.scratch.file("loans", "");
    const script = [
      "#!/bin/sh",
      `echo lent >>"${log}"`,
      `echo "{\\"env\\": {\\"LOAN\\": \\"$(grep -c lent "${log}")\\"}}"`,
      `head -n 1 >>"${log}"`,
    ];
    project.scratch.program("mesos-matrix", script.join("\n"));
    return { project, log: () => readFileSync(log, "utf8").trim().split("\n") };
  }

  async function run(project: Project, name: Example, command: readonly string[]): Promise<void> {
    const line = ["sh", "-c", 'PATH="$0:$PATH" exec "$@"', project.scratch.path, ...command];
    using test = new Borrower(project, line, project.scratch.at(name));
    await succeeds(test.ended);
  }

  it("keeps Go from replaying a pass", async () => {
    const { project, log } = withScript();
    await using _ = project;
    const test = 'package fixture\nimport "testing"\nfunc TestLoan(t *testing.T) { mesos(t) }\n';
    project.scratch.file("go/task_test.go", test);
    for (let i = 0; i < 2; i++) await run(project, "go", ["go", "test", "-vet=off", "./..."]);
    assert.deepEqual(log(), ["lent", "passed", "lent", "passed"]);
  });

  it("gives a live cluster to nested classes, subclasses and instance fields in JUnit @soak", async () => {
    const { project, log } = withScript();
    await using _ = project;
    project.scratch.file(
      "junit/src/test/java/example/TaskTest.java",
      `package example;
      import static org.junit.jupiter.api.Assertions.assertEquals;
      import org.junit.jupiter.api.*;
      import org.junit.jupiter.api.extension.RegisterExtension;
      abstract class Base { @RegisterExtension static Mesos mesos = new Mesos(); }
      class ATest extends Base {
        @Nested class First { @Test void runs() { assertEquals("1", mesos.get("LOAN")); } }
        @Nested class Second { @Test void runs() { assertEquals("1", mesos.get("LOAN")); } }
      }
      @TestInstance(TestInstance.Lifecycle.PER_CLASS) class BTest extends Base {
        final String loan = mesos.get("LOAN");
        @Test void runs() { assertEquals("2", loan); }
      }
      class CTest {
        @RegisterExtension Mesos mesos = new Mesos();
        @Test void runs() { assertEquals("3", mesos.get("LOAN")); }
      }`,
    );
    await run(project, "junit", [...examples.junit.command, "-Dsurefire.runOrder=alphabetical"]);
    assert.deepEqual(log(), ["lent", "passed", "lent", "passed", "lent", "passed"]);
  });
});
