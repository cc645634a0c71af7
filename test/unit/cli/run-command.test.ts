import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { mergeCommand } from "../../../automation/cli/matrix/merge";
import { runCommand, type RunCommandOptions } from "../../../automation/cli/matrix/run";
import * as messages from "../../../automation/cli/messages";
import type { CellOutcome } from "../../../automation/worker/protocol";
import { replace } from "../../helpers/replace";
import { failed, fileWith, passed, type Script, useScriptedRun } from "../runs/scripted-run";

describe("run, with the cells 1.10.0 and 1.11.0,", () => {
  const { machines, withWorkers } = useScriptedRun();
  let printed: [string][];
  beforeEach(() => {
    for (const name of ["answer", "info"] as const) replace(messages, name, () => undefined);
    printed = replace(messages, "print", () => undefined);
  });

  /** Returns the versions that were tested, in order and with these outcomes, and then the exit code. */
  async function run(options: Partial<RunCommandOptions>, ...outcomes: CellOutcome[]): Promise<string> {
    const tested: string[] = [];
    const scripts = outcomes.map(
      (outcome): Script =>
        ({ job }) => (tested.push(job.change.after.spec.masters.version), outcome),
    );
    const file = machines.file("matrix.yaml", fileWith({ versions: ["1.10.0", "1.11.0"] }));
    const usual = {
      concurrency: 1,
      lookAhead: "never",
      retry: 0,
      keep: "never",
      out: "out",
      quiet: true,
    } as const;
    const never = new AbortController().signal;
    const interruption = { signal: never, giveUp: never } as never;
    const exitCode = await withWorkers(scripts, () =>
      runCommand(file, { ...usual, ...options }, interruption),
    );
    return [...tested, exitCode].join(" ");
  }

  for (const [what, options, outcomes, expected] of [
    ["goes on after a failure", {}, [failed, passed], "1.10.0 1.11.0 5"],
    ["stops there with --fail-fast", { failFast: true }, [failed], "1.10.0 5"],
    ["passes on a retry", { retry: 1 }, [failed, passed, passed], "1.10.0 1.10.0 1.11.0 0"],
    [
      "does not with --strict",
      { retry: 1, strict: true },
      [failed, passed, passed],
      "1.10.0 1.10.0 1.11.0 5",
    ],
    ["tests only what --only names", { only: ["mesos=1.11.0"] }, [passed], "1.11.0 0"],
    ["tests nothing with --dry-run", { dryRun: true }, [], "0"],
  ] as const)
    it(what, async () => assert.equal(await run(options, ...outcomes), expected));

  it("tests only the failed cell with --rerun failed", async () => {
    await run({}, passed, failed);
    assert.equal(await run({ rerun: "failed" }, passed), "1.11.0 0");
  });

  it("tests one in each shard, which merge judges together, but only into an empty folder", async () => {
    assert.equal(await run({ shard: { index: 1, count: 2 }, out: "1" }, passed), "1.10.0 0");
    assert.equal(await run({ shard: { index: 2, count: 2 }, out: "2" }, failed), "1.11.0 5");
    const shards = ["1", "2"].map((out) => `${out}/${readdirSync(out).find((name) => /^\w{8}$/.test(name))}`);
    assert.equal(mergeCommand(shards, { out: "all" }), 5);
    assert.deepEqual(printed.map(([text]) => /1\.10\.0[^]*1\.11\.0/.test(text)).slice(2), [true]);
    assert.throws(() => mergeCommand(shards, { out: "all" }), /is not empty/);
  });
});
