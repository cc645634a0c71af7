import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { cli, patient, reportOf, Scratch } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";

/** Runs one cell in which Marathon and an app are running before the test. Marathon is simulated, and Mesos is real. */
async function runBesideMarathon(command: readonly string[], drill: object, flags: object = {}) {
  using scratch = new Scratch();
  const cluster = {
    masters: { flags: { ...patient, ...flags } },
    agents: [{ resources: "cpus:1;mem:256", flags: { zk_session_timeout: patient.zk_session_timeout } }],
    marathon: { version: "1.7.216", image: "simulator" },
    apps: [{ id: "/old", cmd: "exec sleep 600", cpus: 0.1, mem: 32 }],
  };
  const file = scratch.file("matrix.yaml", matrixFile({ command, cluster, test: { drill, timeout: "4m" } }));
  const run = await cli(["run", file, "--json", "--out", scratch.path], { seconds: 480 });
  const report = reportOf(run.stdout);
  const junit = readFileSync(scratch.at(report.run, "junit.xml"), "utf8");
  return { code: run.code, cell: report.cells[0]!, junit };
}

/**
 * Starts no framework until the cell's drill is over. Then `kill` has as long as a whole drill takes to fire on
 * Marathon's app, before the test runs a task of its own.
 */
const lateFramework = `set -e; out=$MESOS_MATRIX_OUT
until [ -e "$out/drilled" ]; do sleep 0.1; done
mesos-matrix kill "$MESOS_MATRIX_CLUSTER" agent-1 --when-task-runs >"$out/kill.log" 2>&1 & killer=$!
until grep -qs "waiting until a task runs" "$out/kill.log"; do sleep 0.1; done
mesos-matrix drill "$MESOS_MATRIX_CLUSTER" agent-partitioned --when now --for 1s --waive updates strays 2>/dev/null
echo "kills before the task: $(grep -c "was killed" "$out/kill.log")"
MESOS_MATRIX_DRILL= node examples/node-framework/main.js 1 600 >/dev/null &
wait $killer
echo "kills after the task: $(grep -c "was killed" "$out/kill.log")"`;

describe("a drill in a cell with Marathon", function () {
  this.timeout(500_000);

  it("judges only the test's framework, which may take back a lost task", async () => {
    const { code, cell, junit } = await runBesideMarathon(
      ["node", path.join(__dirname, "../fixtures/programs/steady-main.js")],
      { name: "agent-partitioned", waive: ["updates"] },
      { agent_ping_timeout: "4secs" },
    );
    assert.equal(code, 0, cell.reason);
    assert.deepEqual(
      cell.events.filter(({ source }) => source === "drill").map(({ text }) => text),
      [
        "agent-1 is cut off from the masters and ZooKeeper",
        "the master has given up agent-1",
        "agent-1 is connected again",
      ],
    );
    assert.deepEqual(
      cell.drill?.claims.map(({ outcome, message }) => `${outcome}: ${message}`),
      [
        "passed: master-1 remained the leader",
        "passed: steady stayed subscribed",
        "passed: 1 of 1 running task lost, as expected: steady is not PARTITION_AWARE",
        "skipped: waived; it held: no missing acknowledgement holds up a task",
        "passed: the agents run 1 task of the test, and none is orphaned or already replaced",
        "passed: every node is ready",
      ],
    );
    assert.match(cell.testTail.join("\n"), /TASK_LOST[^]*TASK_RUNNING/);
    assert.match(junit, /the claim updates is waived/);
  });

  it("fails without the test's framework, and kill and drill inside the test ignore Marathon too", async () => {
    const { code, cell } = await runBesideMarathon(["sh", "-c", lateFramework], {
      name: "agent-restarts",
      when: "now",
    });
    const output = cell.testTail.join("\n");
    assert.deepEqual(
      [code, cell.reason],
      [5, "the drill agent-restarts never began: no framework of the test was subscribed at its moment"],
      `${cell.reason}\n${output}`,
    );
    assert.match(output, /2 of 6 claims held, 2 waived, 2 skipped/);
    assert.match(output, /kills before the task: 0\nkills after the task: 1$/);
  });
});
