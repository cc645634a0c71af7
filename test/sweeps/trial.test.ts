import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { patient, root } from "../e2e/harness";
import { failuresIn, RunFolder } from "../e2e/sweep-example";

// A model wrote these schedulers, and labelled them in truth.json, without seeing the claims' source or running a sweep.
const folder = path.join(root, "test/sweeps/trial");
const truth = JSON.parse(readFileSync(path.join(folder, "truth.json"), "utf8")) as {
  file: string;
  correct: boolean;
  guarantee: string;
  drill?: string;
  step?: string;
}[];

/** This bug changes only the order of a kill and a launch, which docs/drills.md lists as a limit. */
const missed = "bugs/larch.py";

describe("a sweep of a scheduler that was written blind", function () {
  this.timeout(3_600_000);

  for (const { file, correct, guarantee, drill, step } of truth.filter((one) => one.file !== missed))
    it(correct ? `passes every step of ${file}` : `fails a claim ${step} in ${file}`, async () => {
      await using runs = new RunFolder(false);
      const text = JSON.stringify({
        ...{ apiVersion: "mesos-matrix/v1", kind: "Matrix" },
        cluster: {
          mesos: { version: "1.11.0", image: "apache" },
          masters: { flags: patient },
          agents: [{ resources: "cpus:1;mem:512;disk:512" }],
        },
        axes: { drill: correct ? ["scheduler-dies", "message-lost"] : [drill] },
        test: {
          command: [path.join(folder, "test.sh"), file],
          drill: { when: "every", recovery: "30s", guarantee },
          timeout: "5m",
        },
      });
      const report = await runs.run(
        text,
        "--concurrency",
        "4",
        ...(correct ? [] : ["--only", `when=${step}*`]),
      );
      const claims = report.cells.flatMap((cell) => cell.drill?.claims ?? []);
      if (correct) assert.deepEqual(failuresIn(report), []);
      const wanted = correct ? "passed" : "failed";
      assert.ok(
        claims.some(({ outcome, blame }) => outcome === wanted && blame === undefined),
        failuresIn(report).join("\n"),
      );
    });
});
