import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import type { RunReport } from "../../automation/report/run-report";
import { cli, objectsOfRun, patient, Scratch } from "./harness";
import { matrixFile } from "./matrix-file";

/** Subscribes, and disconnects at the first event. Without a failover timeout, Mesos then removes the framework. */
const framework = `
const call = { type: "SUBSCRIBE", subscribe: { framework_info: { user: "root", name: "brief" } } };
const request = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(call) };
const response = await fetch("http://" + process.env.MESOS_MATRIX_MASTER + "/api/v1/scheduler", request);
await response.body.getReader().read();
process.exit(response.ok ? 0 : 1);`;

const script = `
case $MESOS_MATRIX_MESOS_VERSION in
  1.7.3) docker exec "$MESOS_MATRIX_CLUSTER-agent-1" grep compiled /opt/executor.jar ;;
  1.8.1) docker kill "$MESOS_MATRIX_CLUSTER-master-1" ;;
  1.11.0) "$1" framework.mjs ;;
esac`;

describe("a strict run in which the test starts its framework in only one cell", function () {
  this.timeout(600_000);

  it("fails the cell that had only Marathon, and not the one whose master cannot be queried", async () => {
    using scratch = new Scratch();
    scratch.file("framework.mjs", framework);
    const cluster = {
      masters: { flags: patient },
      marathon: { version: "1.7.216", image: "simulator" },
      agents: [{ mounts: [{ source: "executor.jar", target: "/opt/executor.jar" }] }],
    };
    const command = ["sh", "-c", script, "sh", process.execPath];
    const test = { build: ["sh", "-c", "echo compiled >executor.jar"] };
    scratch.file("m.yaml", matrixFile({ versions: ["1.7.3", "1.8.1", "1.11.0"], command, cluster, test }));
    const { code, stdout, stderr } = await cli(["run", "m.yaml", "--strict", "--json"], {
      cwd: scratch.path,
      seconds: 550,
    });
    assert.equal(code, 5, stderr + stdout);
    const report = JSON.parse(stdout) as RunReport;
    assert.deepEqual(
      report.cells.map(({ verdict, contact, untested }) => [verdict, contact, untested]),
      [
        ["failed", "none", true],
        ["passed", "unknown", undefined],
        ["passed", "framework", undefined],
      ],
      report.cells.map(({ reason }) => reason).join("\n"),
    );
    assert.deepEqual(report.cells[0]?.testTail, ["compiled"], "the agent mounts what test.build created");
    assert.match(stderr, /^mesos=1\.7\.3 may not have been tested/m);
    for (const file of ["report.html", "report.md", "junit.xml"])
      assert.match(readFileSync(path.join(report.out, file), "utf8"), /may not have been tested/, file);
    assert.deepEqual(await objectsOfRun(report.run), []);
  });
});
