import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { cli, clustersIn, objectsOfRun, patient, reportOf, Scratch } from "../helpers/harness";
import { verifiedMatrixFile } from "../helpers/matrix-file";
import { needsClusters } from "../helpers/needs";
import { useScratch } from "../helpers/scratch";

/** Subscribes, and disconnects at once. Without a failover timeout, Mesos then removes the framework. */
const framework = `
import { TestScheduler } from ${JSON.stringify(path.join(__dirname, "../helpers/scheduler.js"))};
await TestScheduler.subscribe(process.env.MESOS_MATRIX_MASTER, { name: "brief", failover_timeout: 0 });
process.exit(0);`;

const script = `
case $MESOS_MATRIX_MESOS_VERSION in
  1.7.3) curl -sS --noproxy '*' "$MESOS_MATRIX_MARATHON/v2/info" >/dev/null
         docker exec "$MESOS_MATRIX_CLUSTER-agent-1" grep compiled /opt/executor.jar ;;
  1.8.1) docker kill $(docker ps -q -f network=host -f "label=mesos-matrix.cluster=$MESOS_MATRIX_CLUSTER") >/dev/null
         docker kill "$MESOS_MATRIX_CLUSTER-master-1" >/dev/null ;;
  1.11.0) "$1" framework.mjs ;;
esac`;

describe("a run in which the test starts its framework in only one cell", function () {
  this.timeout(600_000);

  needsClusters(2).it("fails the others, and says which of them it could not observe", async () => {
    using scratch = new Scratch();
    scratch.file("framework.mjs", framework);
    const cluster = {
      masters: { flags: patient },
      marathon: { version: "1.7.216", image: "simulator" },
      agents: [{ mounts: [{ source: "executor.jar", target: "/opt/executor.jar" }] }],
    };
    const command = ["sh", "-c", script, "sh", process.execPath];
    const test = { build: ["sh", "-c", "echo compiled >executor.jar"] };
    scratch.file(
      "m.yaml",
      verifiedMatrixFile({ versions: ["1.7.3", "1.8.1", "1.11.0"], command, cluster, test }),
    );
    const { code, stdout, stderr } = await cli(["run", "m.yaml", "--json"], {
      cwd: scratch.path,
      seconds: 550,
    });
    assert.equal(code, 5, stderr + stdout);
    const report = reportOf(stdout);
    assert.deepEqual(
      report.cells.map(({ verdict, contact, untested, unverified }) => [
        verdict,
        contact,
        untested,
        unverified,
      ]),
      [
        ["failed", "none", true, undefined],
        ["failed", "unknown", undefined, true],
        ["passed", "framework", undefined, undefined],
      ],
      report.cells.map(({ reason }) => reason).join("\n"),
    );
    assert.deepEqual(report.cells[0]?.testTail, ["compiled"], "the agent mounts what test.build created");
    assert.match(report.cells[1]?.reason ?? "", /^could not observe .*\nthe capture on \S+ stopped/);
    assert.match(stderr, /^mesos=1\.7\.3 may not have been tested/m);
    for (const file of ["report.html", "report.md", "junit.xml"])
      assert.match(readFileSync(path.join(report.out, file), "utf8"), /may not have been tested/, file);
    assert.deepEqual(await objectsOfRun(report.run), []);
  });
});

/** A build tool that we have never heard of: it runs nothing, and restores the JUnit file of an earlier run. */
const replay = `
echo '<testsuite><testcase name="launches"/></testsuite>' >"$MESOS_MATRIX_OUT/junit.xml"
echo "1 passed (from the cache)"`;

describe("a run whose test command only replays an old result @soak", function () {
  this.timeout(600_000);
  const scratch = useScratch("suite");
  after(async () => {
    for (const name of await clustersIn(scratch.path)) await cli(["down", name]);
  });

  it("fails, and is retried, kept and documented like any other failure", async () => {
    const test = { junit: "**/junit.xml" };
    const file = scratch.file("m.yaml", verifiedMatrixFile({ command: ["sh", "-c", replay], test }));
    const flags = ["--retry", "1", "--keep", "on-failure", "--out", scratch.path, "--json"];
    const { code, stdout, stderr } = await cli(["run", file, ...flags], { seconds: 550 });
    assert.equal(code, 5, stderr + stdout);
    const [cell] = reportOf(stdout).cells;
    assert.deepEqual(
      [cell?.verdict, cell?.untested, cell?.kept, cell?.attempts.map(({ reason }) => reason)],
      [
        "failed",
        true,
        true,
        ["the test reached no node of its cluster\nto accept that, write untested: warn under test"],
      ],
    );
    assert.equal(cell?.tests?.total, 1, "the first attempt's JUnit file is not counted again");
    for (const kept of ["story.txt", "attempt-1/story.txt"])
      assert.ok(cell.evidence.includes(`${cell.name}/${kept}`), cell.evidence.join(" "));
  });
});
