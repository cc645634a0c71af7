import assert from "node:assert/strict";
import { patient } from "../../helpers/harness";
import { assertWholeSweepPassed, sweepFile, RunFolder } from "../../helpers/sweep-example";
import { keepFailedRuns } from "./kept-runs";
import { needsClusters } from "../../helpers/needs";

const every = { when: "every", recovery: "45s" };
const threeMasters = { masters: { count: 3, flags: { agent_ping_timeout: patient.agent_ping_timeout } } };
const secured = { tls: true, authentication: true };
/** Other files run beside this one. With twelve cells at once on two cores, a task took 26 seconds to start. */
const several = ["--concurrency", "2"];

needsClusters(2).describe("the example scheduler", function () {
  this.timeout(7_200_000);
  const out = keepFailedRuns(this);

  for (const drill of ["scheduler-dies", "message-lost", "leader-dies"])
    it(`passes a whole sweep of ${drill} three times in a row`, async () => {
      await using folder = new RunFolder(true, out());
      const cluster = drill === "leader-dies" ? threeMasters : {};
      for (let round = 0; round < 3; round++) {
        const report = await folder.run(
          sweepFile({ axes: { drill: [drill] }, drill: every, cluster }),
          ...several,
        );
        assertWholeSweepPassed(report, [drill]);
        assert.ok(report.cells.length >= 16, `there are only ${report.cells.length} steps`);
      }
    });

  it("passes a whole sweep over TLS", async () => {
    await using folder = new RunFolder(true, out());
    const text = sweepFile({ axes: { drill: ["scheduler-dies"] }, drill: every, cluster: secured });
    const report = await folder.run(text, ...several);
    assertWholeSweepPassed(report, ["scheduler-dies"]);
    assert.ok(report.cells.length >= 16, `there are only ${report.cells.length} steps`);
  });
});
