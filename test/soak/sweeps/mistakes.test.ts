import assert from "node:assert/strict";
import { clusterDrills } from "../../../core/model/spec/drill-spec";
import { patient } from "../../helpers/harness";
import { failuresIn, sweepFile, RunFolder } from "../../helpers/sweep-example";
import { keepFailedRuns } from "./kept-runs";
import { needsClusters } from "../../helpers/needs";

const every = { when: "every", recovery: "45s" };
const secured = { tls: true, authentication: true };
/** Other files run beside this one. With twelve cells at once on two cores, a task took 26 seconds to start. */
const several = ["--concurrency", "2"];

needsClusters(2).describe("the example scheduler", function () {
  this.timeout(7_200_000);
  const out = keepFailedRuns(this);

  /** Each mistake may fail a later occurrence of its step too. */
  const mistakes = [
    ["launch-before-save", "after ACCEPT", /"command-1" has 2 running tasks, but 1/],
    ["acknowledge-before-save", "after ACKNOWLEDGE TASK_FINISHED", /finished twice[^]*save an update before/],
    ["no-reconciliation", "before ACCEPT", /"command-1" has 0 running tasks[^]*never asked about/],
  ] as const;
  for (const [mistake, step, reason] of mistakes)
    it(`fails ${step} with the mistake ${mistake}`, async () => {
      await using folder = new RunFolder(true, out());
      const text = sweepFile({
        axes: { drill: ["scheduler-dies"] },
        drill: { ...every, recovery: "30s" },
        mistake,
      });
      const { cells } = await folder.run(text, ...several);
      const right = cells.find(({ coordinates }) => coordinates.when === step);
      assert.equal(right?.verdict, "failed");
      assert.match(right.reason, reason);
      for (const cell of cells)
        if (cell.coordinates.when?.startsWith(step) !== true)
          assert.equal(cell.verdict, "passed", `${cell.displayName}: ${cell.reason}`);
    });

  for (const [mistake, step, reason] of mistakes)
    it(`fails ${step} with the mistake ${mistake} over TLS`, async () => {
      await using folder = new RunFolder(false, out());
      const drill = { ...every, recovery: "30s" };
      const text = sweepFile({ axes: { drill: ["scheduler-dies"] }, drill, mistake, cluster: secured });
      const [cell] = (await folder.run(text, "--only", `when=${step}`)).cells;
      assert.equal(cell?.verdict, "failed");
      assert.match(cell.reason, reason);
    });

  it("passes the seven drills that strike once a task runs, with all three mistakes", async () => {
    await using folder = new RunFolder(false, out());
    const cluster = {
      masters: { count: 3, flags: { ...patient, agent_ping_timeout: "4secs" } },
      agents: [{ count: 2, resources: "cpus:1;mem:512" }],
    };
    const mistake = mistakes.map(([name]) => name).join(" ");
    // Let the job run first. A task fails if its agent restarts while it starts, and the example does not retry it.
    const text = sweepFile({ axes: { drill: clusterDrills }, drill: { after: "5s" }, mistake, cluster });
    assert.deepEqual(failuresIn(await folder.run(text)), []);
  });
});
