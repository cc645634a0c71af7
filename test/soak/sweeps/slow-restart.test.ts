import assert from "node:assert/strict";
import { assertWholeSweepPassed, messagesOf, RunFolder } from "../../helpers/sweep-example";
import { keepFailedRuns } from "./kept-runs";
import { trialFile, trialSchedulers } from "../../helpers/sweeps/trial-schedulers";
import { needsClusters } from "../../helpers/needs";

const seconds = 30;

/** These exit on any network error, so a lost message restarts them too. The others reconnect. */
const crashOnly = ["correct/aspen.py", "correct/holly.py"];

describe(`a sweep of a scheduler whose restart takes ${seconds} seconds`, function () {
  this.timeout(3_600_000);
  const out = keepFailedRuns(this);

  for (const scheduler of trialSchedulers.filter(({ correct }) => correct))
    needsClusters(4).it(`passes every step of ${scheduler.file}`, async () => {
      await using runs = new RunFolder(false, out());
      const drills = ["scheduler-dies", ...(crashOnly.includes(scheduler.file) ? ["message-lost"] : [])];
      // These cells spend most of their time waiting for the restart.
      const report = await runs.run(trialFile(scheduler, drills, seconds), "--concurrency", "4");
      assertWholeSweepPassed(report, drills);
      for (const cell of report.cells.filter(({ coordinates }) => coordinates.when === "before ACCEPT")) {
        const [first = 0, second = 0] = messagesOf(report, cell)
          .filter(({ type }) => type === "SUBSCRIBED")
          .map(({ at }) => Date.parse(at));
        assert.ok(second - first >= seconds * 1000, `${cell.displayName}: the restart was not slow`);
      }
    });

  it("still finds the repeated job of bugs/cedar.py", async () => {
    await using runs = new RunFolder(false, out());
    const cedar = trialSchedulers.find(({ file }) => file === "bugs/cedar.py")!;
    const text = trialFile(cedar, ["scheduler-dies"], seconds);
    const { exitCode, cells } = await runs.run(text, "--only", `when=${cedar.step}`);
    assert.match(cells[0]?.reason ?? "", /^"bill" finished twice, but once /);
    assert.equal(exitCode, 5);
  });
});
