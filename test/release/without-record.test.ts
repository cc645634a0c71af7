import assert from "node:assert/strict";
import { cli, reportOf, Scratch } from "../helpers/harness";
import { verifiedMatrixFile } from "../helpers/matrix-file";
import { needsClusters } from "../helpers/needs";

const script = `
case $MESOS_MATRIX_MESOS_VERSION in
  1.4.3 | 1.11.0) curl -fsS --noproxy '*' "http://$MESOS_MATRIX_MASTER/state" >/dev/null ;;
  1.7.3) curl -fsS --noproxy '*' -H 'content-type: application/json' "$MESOS_MATRIX_MARATHON/v2/apps" \\
           -d '{"id": "/job", "cmd": "sleep 60", "cpus": 0.1, "mem": 32}'
         until curl -fsS --noproxy '*' "$MESOS_MATRIX_MARATHON/v2/apps/job" | grep -q TASK_RUNNING; do sleep 1; done ;;
  1.8.1) sleep 2 ;;
esac`;

describe("a run with test.record: false", function () {
  this.timeout(600_000);

  needsClusters(2).it("passes the tests that Mesos saw, and fails the one that did nothing", async () => {
    using scratch = new Scratch();
    const text = verifiedMatrixFile({
      versions: ["1.4.3", "1.7.3", "1.8.1", "1.11.0"],
      command: ["sh", "-c", script],
      cluster: { marathon: { version: "1.4.13", image: "simulator" } },
      test: { record: false },
    });
    const { code, stdout, stderr } = await cli(["run", scratch.file("m.yaml", text), "--json"], {
      cwd: scratch.path,
      seconds: 550,
    });
    const { cells } = reportOf(stdout);
    assert.deepEqual(
      cells.map(({ verdict, reached, unverified }) => [verdict, reached, unverified]),
      [
        ["passed", true, undefined],
        ["passed", true, undefined],
        ["failed", undefined, true],
        ["passed", true, undefined],
      ],
      stderr + cells.map(({ reason }) => reason).join("\n"),
    );
    assert.match(cells[2]!.reason, /\nto accept that, write untested: warn under test$/);
    assert.equal(code, 5);
  });
});
