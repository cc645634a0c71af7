import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { availableParallelism } from "node:os";
import {
  assertDiedAfterAccept,
  failuresIn,
  messagesOf,
  sweepFile,
  RunFolder,
} from "../../helpers/sweep-example";
import { keepFailedRuns } from "./kept-runs";
import { needsClusters } from "../../helpers/needs";

const runs = 20;

needsClusters(Infinity).describe("scheduler-dies after an ACCEPT", function () {
  this.timeout(3_600_000);
  const out = keepFailedRuns(this);

  for (const isBusy of [false, true])
    it(`is exact in ${runs} of ${runs} runs${isBusy ? " while every processor is busy" : ""}`, async () => {
      await using folder = new RunFolder(true, out());
      using loops = new DisposableStack();
      for (let i = 0; isBusy && i < availableParallelism(); i++)
        loops.adopt(
          spawn("sh", ["-c", "while :; do :; done"], { stdio: "ignore" }),
          (loop) => void loop.kill(),
        );
      const text = sweepFile({
        axes: { drill: ["scheduler-dies"] },
        drill: { when: { call: "ACCEPT" }, waive: ["outcome"] },
      });
      await using other = new RunFolder(true, out());
      const series = async (one: RunFolder): Promise<void> => {
        for (let i = 0; i < runs / 2; i++) {
          const report = await one.run(text);
          assert.deepEqual(failuresIn(report), []);
          assertDiedAfterAccept(messagesOf(report, report.cells[0]!));
        }
      };
      const ends = await Promise.allSettled([folder, other].map(series));
      for (const end of ends) if (end.status === "rejected") throw end.reason;
    });
});
