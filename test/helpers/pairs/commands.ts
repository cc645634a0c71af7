// Runs a configuration with its command, as a user would, and gives the results to the oracle.
import assert from "node:assert/strict";
import type { RunReport } from "../../../automation/report/run-report";
import type { Configuration } from "./features";
import { runOptions } from "./files";
import { assertExitCode, assertNoSecretWritten, assertNothingLeft, checkReport } from "./oracle";
import { Trial } from "./trial";

export async function tryConfiguration(chosen: Configuration): Promise<void> {
  await using trial = new Trial(chosen);
  const kept = await commands[chosen.command](trial);
  assertNoSecretWritten(trial);
  for (const cluster of new Set(kept))
    for (const command of ["status", "down"]) assertExitCode(await trial.cli(command, cluster), 0);
  if (chosen.command === "reuse") assertExitCode(await trial.cli("down", "--warm"), 0);
  await assertNothingLeft(trial);
}

/** Each returns the clusters that it has kept running on purpose. */
const commands: Record<Configuration["command"], (trial: Trial) => Promise<string[]>> = {
  run: async (trial) => keptBy(await run(trial)),

  async reuse(trial) {
    const first = await run(trial);
    const second = await run(trial);
    // A kept cluster belongs to the user, and is no longer warm.
    if (keptBy(first).length === 0) assert.equal(second.cells[0]?.reused, true, "the cluster was not reused");
    return keptBy(first, second);
  },

  async shards(trial) {
    const shards = [await run(trial, "--shard", "1/2"), await run(trial, "--shard", "2/2")];
    checkReport(trial, await trial.cli("merge", ...shards.map(({ out }) => out), "--out", "merged"), 2);
    return keptBy(...shards);
  },

  async up(trial) {
    const keep = trial.chosen.keep === "always" ? ["--keep"] : [];
    const ended = await trial.runTest([
      "mesos-matrix",
      "up",
      "config.yaml",
      ...keep,
      "--",
      "./node",
      "test.js",
    ]);
    assertExitCode(ended, { passes: 0, fails: 1, flaky: 1, interrupted: 130 }[trial.chosen.ending]);
    if (ended.code === 1) assert.match(ended.stderr, /failing on purpose/);
    return keep.length === 0 ? [] : trial.notes().map(({ cluster }) => cluster);
  },

  async lend(trial) {
    const { ending } = trial.chosen;
    const lender = trial.start(["mesos-matrix", "lend", "config.yaml", "--evidence", "evidence"]);
    const line = await lender.prints(/^(\{.*\})\n/);
    const { env } = JSON.parse(line) as { env?: Record<string, string> };
    const test = await trial.runTest(["./node", "test.js"], { lender, env: env ?? assert.fail(line) });
    assertExitCode(test, { passes: 0, fails: 1, flaky: 1, interrupted: null }[ending]);
    if (test.code === 1) assert.match(test.stderr, /failing on purpose/);
    if (ending !== "interrupted") lender.child.stdin.end(ending === "passes" ? "passed\n" : "failed\n");
    // Its stdout hands the secrets to the test.
    assertExitCode(
      trial.remember({ ...(await lender.ended), stdout: "" }),
      ending === "interrupted" ? 130 : 0,
    );
    const hasEvidence = trial.texts("evidence").some(([file]) => file.endsWith("master-1.log"));
    assert.equal(hasEvidence, ending === "fails", "only a failed test leaves evidence");
    return [];
  },
};

async function run(trial: Trial, ...options: string[]): Promise<RunReport> {
  const argv = ["mesos-matrix", "run", "config.yaml", ...runOptions(trial.chosen), ...options];
  return checkReport(trial, await trial.runTest(argv), 1);
}

function keptBy(...reports: RunReport[]): string[] {
  return reports.flatMap(({ cells }) =>
    cells.filter(({ kept }) => kept).map(({ name, cluster = name }) => cluster),
  );
}
