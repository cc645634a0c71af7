import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { cli, patient, reportOf, Scratch, start } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";

const careless = ["node", path.join(__dirname, "../fixtures/programs/careless-main.js")];
const cluster = { masters: { flags: patient } };

/** Reads a file in the folder of a run's only cell. */
function cellFile(out: string, end: string): string {
  const file = readdirSync(out, { recursive: true, encoding: "utf8" }).find((name) => name.endsWith(end));
  return readFileSync(path.join(out, file ?? end), "utf8");
}

describe("a framework's mistake in the record of its cell", function () {
  this.timeout(500_000);

  it("is named as a crash loop with the tasks' error, while it happens and afterwards", async () => {
    using scratch = new Scratch();
    const command = [...careless, "crash-loop", scratch.at("stop")];
    const test = { timeout: "4m", env: { JAR: { secret: { env: "JAR" } } } };
    const file = scratch.file("matrix.yaml", matrixFile({ command, cluster, test }));
    const args = ["run", file, "--json", "--out", scratch.path];
    const running = start(["bin/mesos-matrix", ...args], { env: { JAR: "private.jar" }, seconds: 480 });
    const loop =
      /crash loop: \d+ tasks such as worker-\d+ ended as TASK_FAILED: .* status 1; last line: no main class in \[secret:\w+\]$/m;
    await running.sees(/crash loop/).finally(() => scratch.file("stop", ""));
    const { code, stdout, stderr } = await running.ended;
    assert.equal(code, 5, stderr);
    assert.match(stderr, loop);
    assert.match(reportOf(stdout).cells[0]?.cause?.text ?? "", loop);

    const master = cellFile(scratch.path, "master-1.log");
    assert.match(master, /HTTP POST for \/master\/api\/v1\/scheduler /);
    for (const log of [
      master,
      cellFile(scratch.path, "agent-1.log"),
      cellFile(scratch.path, "zookeeper-1.log"),
    ])
      assert.doesNotMatch(log, /HTTP GET|Processing call GET_|srvr command/);
  });

  it("fails the updates claim for a single TASK_RUNNING, in a cell and in the drill command @long", async () => {
    using scratch = new Scratch();
    const test = { timeout: "6m", drill: { name: "agent-restarts", recovery: "30s" } };
    // Before Mesos 1.5, TASK_RUNNING is a task's first update, so it holds up no other.
    const config = matrixFile({ command: careless, cluster, test, versions: ["1.4.3"] });
    const args = ["run", scratch.file("matrix.yaml", config), "--json", "--out", scratch.path];
    const { code, stdout, stderr } = await cli(args, { seconds: 480 });
    assert.equal(code, 5, stdout + stderr);
    const claims = reportOf(stdout).cells[0]?.drill?.claims ?? [];
    const blame = "Mesos still waits for test to acknowledge TASK_RUNNING of task lone; send ACKNOWLEDGE";
    assert.deepEqual(
      claims
        .filter(({ outcome }) => outcome !== "passed")
        .map(({ message }) => message.slice(0, blame.length)),
      [blame],
    );
    assert.match(cellFile(scratch.path, "test.log"), new RegExp(`waived; it did not hold: ${blame}`));
  });
});
