import assert from "node:assert/strict";
import { assertWholeSweepPassed, RunFolder } from "../../helpers/sweep-example";
import { keepFailedRuns } from "./kept-runs";
import { trialFile, trialSchedulers } from "../../helpers/sweeps/trial-schedulers";
import { needsClusters } from "../../helpers/needs";

/** This bug changes only the order of a kill and a launch, which docs/drills.md lists as a limit. */
const missed = "bugs/larch.py";

/** The claim and the message that describe each bug's effect in truth.json. */
const findings: Readonly<Record<string, RegExp>> = {
  "bugs/alder.py": /^outcome: "server" has 0 running tasks, but 1 /m,
  // The drill may end in either half of its crash loop.
  "bugs/birch.py": /^(?:updates: .*TASK_FINISHED|subscription: .* but then disconnected)/m,
  "bugs/cedar.py": /^outcome: "bill" finished twice, but once /m,
  "bugs/elm.py": /^subscription: Mesos removed .*failover_timeout/m,
  "bugs/fir.py": /^subscription: .* did not subscribe again/m,
  "bugs/hazel.py": /^outcome: "mail" finished twice, but once /m,
  "bugs/maple.py": /^outcome: "driver" has 2 running tasks, but 1 /m,
  "bugs/oak.py": /^outcome: "node" has 1 running task, but 2 /m,
  "bugs/pine.py": /^outcome: 1 offer stayed open/m,
};

describe("a sweep of a scheduler that was written blind", function () {
  this.timeout(3_600_000);
  const out = keepFailedRuns(this);

  for (const scheduler of trialSchedulers.filter(({ correct }) => correct))
    needsClusters(3).it(`passes every step of ${scheduler.file}`, async () => {
      await using runs = new RunFolder(false, out());
      const drills = ["scheduler-dies", "message-lost"];
      assertWholeSweepPassed(await runs.run(trialFile(scheduler, drills), "--concurrency", "3"), drills);
    });

  for (const scheduler of trialSchedulers.filter(({ correct, file }) => !correct && file !== missed)) {
    const { file, drill = "", step } = scheduler;
    it(`finds the bug of ${file} ${step}`, async () => {
      await using runs = new RunFolder(false, out());
      const report = await runs.run(trialFile(scheduler, [drill]), "--only", `when=${step}`);
      const [cell] = report.cells;
      const failed = (cell?.drill?.claims ?? []).filter(({ outcome }) => outcome === "failed");
      assert.match(failed.map(({ id, message }) => `${id}: ${message}`).join("\n"), findings[file]!);
      assert.deepEqual([report.exitCode, cell?.coordinates.when, cell?.verdict], [5, step, "failed"]);
    });
  }
});
