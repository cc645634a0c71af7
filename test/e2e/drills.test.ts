import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import type { RunReport } from "../../automation/report/run-report";
import { cli, patient, Scratch } from "./harness";

describe("a matrix with a drill", function () {
  it("notifies the test once the cluster has recovered from an agent partition", async () => {
    using scratch = new Scratch();
    const matrix = {
      ...{ apiVersion: "mesos-matrix/v1", kind: "Matrix", name: "drills" },
      cluster: {
        mesos: { version: "1.11.0", image: "apache" },
        timings: "fast",
        masters: { flags: { ...patient, agent_ping_timeout: "2secs" } },
        agents: [{ resources: "cpus:1;mem:256", flags: { zk_session_timeout: patient.zk_session_timeout } }],
      },
      axes: { drill: ["agent-partitioned"] },
      test: { command: ["node", "examples/node-framework/main.js", "1"], timeout: "3m" },
    };
    const file = scratch.file("matrix.yaml", JSON.stringify(matrix));
    const run = await cli(["run", file, "--json", "--out", scratch.path]);
    assert.equal(run.code, 0, run.stderr + run.stdout);
    const report = JSON.parse(run.stdout) as RunReport;
    const [cell] = report.cells;
    assert.deepEqual(
      cell?.events.filter(({ source }) => source === "drill").map(({ text }) => text),
      [
        "agent-1 is cut off from the masters and ZooKeeper",
        "the master has given up agent-1",
        "agent-1 is connected again",
      ],
    );
    assert.deepEqual(
      cell.drill?.claims.map(({ outcome }) => outcome),
      Array<string>(6).fill("passed"),
    );
    const junit = readFileSync(path.join(scratch.path, report.run, "junit.xml"), "utf8");
    assert.match(junit, /<testcase [^>]*name="the framework is subscribed with its old id"/);
    assert.match(cell.testTail.join("\n"), /TASK_UNREACHABLE[^]*running after the drill/);
  });
});
