// test/fixtures/sweeps/README.md describes the recordings, and how to renew them.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { root } from "../../helpers/harness";
import { recordedSchedulers } from "../../helpers/sweeps/recorded-schedulers";
import { readRecording, recordingsFolder } from "../../helpers/sweeps/recording";
import { type JudgedStep, judgeRecorded } from "../../helpers/sweeps/replay";

/** This bug changes only the order of a kill and a launch, which docs/drills.md lists as a limit. */
const missed = "larch";

/** The claim and the message that describe each bug's effect in truth.json or mistakes.test.ts. */
const findings: Readonly<Record<string, RegExp>> = {
  alder: /^outcome: "server" has 0 running tasks, but 1 /m,
  // The drill may end in either half of its crash loop.
  birch: /^(?:updates: .*TASK_FINISHED|subscription: .* but then disconnected)/m,
  cedar: /^outcome: "bill" finished twice, but once /m,
  elm: /^subscription: Mesos removed .*failover_timeout/m,
  fir: /^subscription: .* did not subscribe again/m,
  hazel: /^outcome: "mail" finished twice, but once /m,
  maple: /^outcome: "driver" has 2 running tasks, but 1 /m,
  oak: /^outcome: "node" has 1 running task, but 2 /m,
  pine: /^outcome: 1 offer stayed open/m,
  "example-launch-before-save": /^outcome: "command-1" has 2 running tasks, but 1/m,
  "example-acknowledge-before-save": /^outcome: .*finished twice[^]*save an update before/m,
  "example-no-reconciliation": /^outcome: "command-1" has 0 running tasks[^]*never asked about/m,
};

describe("the judge, on recorded steps of real sweeps", () => {
  it("has a recording of every scheduler, and of every mistake of the example", () => {
    const trial = path.join(root, "test/fixtures/trial-schedulers");
    const example = readFileSync(path.join(root, "examples/containers/scheduler/scheduler.py"), "utf8");
    const mistakes = example.matchAll(/"([a-z-]+)" (?:not )?in MISTAKES|"([a-z]+-before-[a-z]+)"/g);
    const schedulers = [
      ...["bugs", "correct"].flatMap((kind) => namesIn(path.join(trial, kind), ".py")),
      "example",
      ...new Set([...mistakes].map(([, tested, order]) => `example-${tested ?? order}`)),
    ].sort();
    assert.deepEqual(recordedSchedulers.map(({ name }) => name).sort(), schedulers);
    assert.deepEqual(namesIn(recordingsFolder, ".json.gz").sort(), schedulers);
  });

  for (const scheduler of recordedSchedulers)
    for (const step of scheduler.steps) {
      const { name, correct } = scheduler;
      const subject = `${name} in ${step.drill} ${step.when}`;
      const judge = (): Promise<JudgedStep> => judgeRecorded(scheduler, readRecording(name), step);

      if (correct) it(`passes ${subject}`, async () => assertPassed(await judge()));
      else if (name === missed)
        it(`misses the bug of ${subject}, as documented`, async () => assertPassed(await judge()));
      else
        it(`finds the bug of ${subject}`, async () => {
          const { claims, judged } = await judge();
          const failed = claims.filter(({ outcome }) => outcome === "failed");
          assert.match(
            failed.map(({ id, message }) => `${id}: ${message}`).join("\n"),
            findings[name] ?? assert.fail(`add the effect of ${name}'s bug to the findings`),
          );
          assert.deepEqual([judged.verdict, judged.exitCode], ["failed", 5]);
        });
    }
});

function assertPassed({ claims, judged }: JudgedStep): void {
  assert.deepEqual(judged, { verdict: "passed", reason: "", exitCode: 0 });
  assert.equal(claims.find(({ id }) => id === "outcome")?.outcome, "passed");
}

function namesIn(folder: string, extension: string): string[] {
  return readdirSync(folder).flatMap((file) =>
    file.endsWith(extension) ? path.basename(file, extension) : [],
  );
}
