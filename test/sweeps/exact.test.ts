import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { availableParallelism } from "node:os";
import { assertDiedAfterAccept, failuresIn, messagesOf, sweepFile, WarmFolder } from "../e2e/sweep-example";

const runs = 20;

describe("scheduler-dies after an ACCEPT", function () {
  this.timeout(3_600_000);

  for (const isBusy of [false, true])
    it(`is exact in ${runs} of ${runs} runs${isBusy ? " while every processor is busy" : ""}`, async () => {
      await using folder = new WarmFolder();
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
      await using other = new WarmFolder();
      const series = async (one: WarmFolder): Promise<void> => {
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
