import assert from "node:assert/strict";
import type { RunReport } from "../../automation/report/run-report";
import { Project } from "../warm/project";
import { patient, type Running } from "./harness";

const settings = { test: { framework: false }, cluster: { masters: { flags: patient } } };

/** Resolves when the watch command has become idle for the n-th time. */
const idle = (running: Running, n: number): Promise<void> =>
  running.sees(new RegExp(`(?:^watching for changes[^]*?){${n}}`, "m"));

/** Stops the watch command, and returns the report of each run. */
async function rounds(running: Running): Promise<{ reports: RunReport[]; stderr: string }> {
  running.child.kill("SIGINT");
  const { code, stdout, stderr } = await running.ended;
  assert.equal(code, 130, stderr);
  return { reports: stdout.split(/(?<=^\}\n)/m).map((text) => JSON.parse(text) as RunReport), stderr };
}

const summary = ({ cells }: RunReport): string[] =>
  cells.map(({ verdict, reused }) => `${verdict} on a ${reused === true ? "warm" : "new"} cluster`);

describe("run --watch", function () {
  this.timeout(900_000);
  it("reruns the failed cells first when the user saves a file", async () => {
    await using project = new Project();
    const script = 'date >"log-$$"; date >>ignored; ! grep -qx "$MESOS_MATRIX_MESOS_VERSION" broken';
    project.write({ ...settings, versions: ["1.8.1", "1.11.0"], command: ["sh", "-c", script] });
    project.scratch.file(".gitignore", "ignored\n");
    project.scratch.file("ignored", "");
    project.scratch.file("broken", "1.11.0\n");
    const running = project.start(
      "run",
      "matrix.yaml",
      "--watch",
      "--json",
      "--out",
      "runs",
      "--concurrency",
      "1",
    );
    await idle(running, 1);
    project.scratch.file("broken", "");
    await idle(running, 2);
    const { reports, stderr } = await rounds(running);
    assert.deepEqual(reports.map(summary), [
      ["passed on a new cluster", "failed on a new cluster"],
      ["passed on a warm cluster", "passed on a warm cluster"],
    ]);
    assert.deepEqual(stderr.match(/^changed: .*|^\S+(?=: test$)/gm), [
      ...["mesos=1.8.1", "mesos=1.11.0"],
      "changed: broken",
      ...["mesos=1.11.0", "mesos=1.8.1"],
    ]);
    assert.match(stderr, /^ignoring log-\d+, log-\d+, which the test seems to write/m);
  });

  it("replaces only the affected clusters when the matrix file is edited @long", async () => {
    await using project = new Project();
    const both = { ...settings, versions: ["1.8.1", "1.11.0"], command: ["echo"] };
    project.write({ ...settings, command: ["true"] });
    const running = project.start("run", "matrix.yaml", "--watch", "--json");
    await idle(running, 1);
    project.scratch.file("matrix.yaml", "kind: [");
    await idle(running, 2);
    project.write(both);
    await idle(running, 3);
    project.write({ ...both, cluster: { ...settings.cluster, agents: [{ resources: "cpus:2;mem:512" }] } });
    await idle(running, 4);
    const { reports, stderr } = await rounds(running);
    assert.match(stderr, /^matrix\.yaml:1:\d+/m);
    assert.deepEqual(reports.map(summary), [
      ["passed on a new cluster"],
      ["passed on a new cluster", "passed on a warm cluster"],
      ["passed on a new cluster", "passed on a new cluster"],
    ]);
    assert.equal(project.clusters().length, 2);
  });

  it("cancels a running test when a file is saved again @long", async () => {
    await using project = new Project();
    project.write({ ...settings, command: ["sleep", "600"], test: { ...settings.test, timeout: "10m" } });
    const running = project.start("run", "matrix.yaml", "--watch", "--json");
    await running.sees(/: test$/m);
    project.write({ ...settings, command: ["true"] });
    await idle(running, 1);
    assert.deepEqual((await rounds(running)).reports.map(summary), [["passed on a warm cluster"]]);
  });
});
