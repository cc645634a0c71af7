import assert from "node:assert/strict";
import * as path from "node:path";
import type { CellResult } from "../../automation/report/run-report";
import { cli, patient, reportOf, root, Scratch } from "../helpers/harness";
import { verifiedMatrixFile } from "../helpers/matrix-file";

const program = path.join(__dirname, "../fixtures/programs/slow-main.js");

async function run(scenario: string, drill: object): Promise<CellResult> {
  using scratch = new Scratch();
  const matrix = verifiedMatrixFile({
    cluster: {
      masters: { flags: { ...patient, agent_ping_timeout: "2secs" } },
      agents: [
        { count: 2, resources: "cpus:1;mem:256", flags: { zk_session_timeout: patient.zk_session_timeout } },
      ],
    },
    command: [process.execPath, program, scenario, path.join(root, "bin/mesos-matrix")],
    test: { timeout: "5m", drill },
  });
  const args = ["run", scratch.file("m.yaml", matrix), "--json", "--out", scratch.path];
  const { stdout, stderr } = await cli(args, { seconds: 400 });
  assert.notEqual(stdout, "", stderr);
  return reportOf(stdout).cells[0]!;
}

describe("a drill of a slow framework", function () {
  this.timeout(450_000);
  const name = "agent-partitioned";

  it("keeps a partition until the replacement runs, and finds the duplicate", async () => {
    const { verdict, reason } = await run("keeps-both", { name, recovery: "30s" });
    assert.equal(verdict, "failed");
    assert.match(
      reason,
      /^task web\.1 still runs on agent-\d after TASK_UNREACHABLE, next to the later task web\.2/,
    );
  });

  it("passes if it kills the old task, and lets its test cause another fault afterwards", async () => {
    const { verdict, reason, events } = await run("kills-the-old-task", { name });
    assert.equal(verdict, "passed", reason);
    assert.ok(events.some(({ text }) => /^the tasks on agent-\d have replacements$/.test(text)));
  });

  it("does not lose the agent a second time after a long partition", async () => {
    const { verdict, reason } = await run("kills-the-old-task", { name, for: "65s" });
    assert.equal(verdict, "passed", reason);
  });

  it("finds a duplicate that appears only after the drill", async () => {
    const { verdict, reason } = await run("replaces-after-the-drill", { name, for: "25s" });
    assert.equal(verdict, "failed");
    assert.match(reason, /^after the drill, task web\.1 still runs .* next to the later task web\.2/);
  });

  it("fails an acknowledgement that finally came", async () => {
    const { verdict, reason } = await run("acknowledges-late", { name: "agent-restarts" });
    assert.equal(verdict, "failed");
    assert.match(reason, /^slow left TASK_RUNNING of task web\.1 unacknowledged for \d+ s/);
  });
});
