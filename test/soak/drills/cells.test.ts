import assert from "node:assert/strict";
import { cli, reportOf, Scratch } from "../../helpers/harness";
import { matrixFile } from "../../helpers/matrix-file";
import { marksOn } from "../../helpers/drills/marks";
import { shortTimeouts } from "../../helpers/drills/scenes";

/**
 * A script that waits until the agent process has restarted. The restart shows that the drill has undone its
 * fault.
 */
const untilRestarted = `until [ "$(docker logs "$MESOS_MATRIX_CLUSTER-agent-1" 2>&1 | grep -c "agent started on")" = 2 ]
  do sleep 0.1; done`;

const cases = [
  {
    what: "hangs",
    command: ["sleep", "600"],
    test: { timeout: "20s", framework: false, drill: { name: "agent-partitioned", when: "now", for: "19s" } },
    reason: /^the test timed out after 20 s\nthe test ended before the drill agent-partitioned was over$/,
  },
  {
    what: "exits before the drill has run its checks",
    command: ["sh", "-c", untilRestarted],
    test: { framework: false, drill: { name: "agent-restarts", when: "now" } },
    reason:
      /^the test ended before the drill agent-restarts was over\nkeep it running until the file "drilled"/,
  },
  {
    what: "runs no task",
    command: ["true"],
    test: { drill: "agent-lost" },
    reason: /^the drill agent-lost never began: no task of the test was seen running$/,
  },
  {
    what: "has no framework yet",
    command: ["sh", "-c", 'until [ -e "$MESOS_MATRIX_OUT/drilled" ]; do sleep 0.1; done'],
    test: { drill: { name: "agent-lost", when: "now" } },
    reason: /^the drill agent-lost never began: no framework of the test was subscribed/,
  },
];

describe("a matrix cell with a drill", function () {
  this.timeout(600_000);
  for (const { what, command, test, reason } of cases) {
    it(`fails cleanly if the drill cannot begin because the test ${what}`, async () => {
      using scratch = new Scratch();
      const cluster = { masters: { flags: shortTimeouts } };
      const file = scratch.file("drills.yaml", matrixFile({ command, test, cluster }));
      const run = await cli(["run", file, "--json", "--keep", "always", "--out", scratch.path]);
      const [cell] = reportOf(run.stdout).cells;
      assert.ok(cell !== undefined);
      try {
        assert.equal(run.code, 5, run.stderr);
        assert.match(cell.reason, reason);
        assert.deepEqual(await marksOn(cell.name), []);
      } finally {
        await cli(["down", cell.name]);
      }
    });
  }
});
