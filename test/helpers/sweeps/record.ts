// Records the judge's input from real sweeps. test/fixtures/sweeps/README.md says how to run it.
import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { homedir, hostname } from "node:os";
import * as path from "node:path";
import { parseArgs } from "node:util";
import { deserialize } from "node:v8";
import { momentText } from "../../../core/drills/message-moment";
import { cli, reportOf, root, type Scratch } from "../harness";
import { RunFolder } from "../sweep-example";
import { type RecordedScheduler, recordedSchedulers } from "./recorded-schedulers";
import { type RecordedRun, type RecordedStep, type RecordedSweep, writeRecording } from "./recording";
import { judgeRecorded } from "./replay";
import type { TappedCell } from "./tap";

const runsFolder = path.join(root, ".mesos-matrix/recorded-sweeps");

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({
    options: { "convert-only": { type: "boolean" } },
    allowPositionals: true,
  });
  const names = recordedSchedulers.map(({ name }) => name);
  const queue = (positionals.length > 0 ? positionals : names).map(
    (name) =>
      recordedSchedulers.find((one) => one.name === name) ??
      assert.fail(`there is no scheduler ${name}; choose from ${names.join(", ")}`),
  );
  const work = async (): Promise<void> => {
    await using warm = new RunFolder();
    for (let scheduler; (scheduler = queue.shift()) !== undefined;) {
      const folder = path.join(runsFolder, scheduler.name);
      try {
        if (values["convert-only"] !== true) await sweep(scheduler, folder, warm.scratch);
        await convert(scheduler, folder);
      } catch (error) {
        process.stderr.write(`${scheduler.name} was not recorded: ${String(error)}\n`);
        process.exitCode = 1;
      }
    }
  };
  // Each loop runs one cell at a time, so that a single warm cluster serves one scheduler after another.
  await Promise.all([work(), work()]);
}

async function sweep(
  { name, steps, matrixFile }: RecordedScheduler,
  folder: string,
  project: Scratch,
): Promise<void> {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  project.file("matrix.yaml", matrixFile([...new Set(steps.map(({ drill }) => drill))]));
  const only = steps.flatMap(({ drill, when }) => ["--only", `drill=${drill} when=${when}`]);
  const env = { NODE_OPTIONS: `--require "${path.join(__dirname, "tap.js")}"`, MM_TAP_FOLDER: folder };
  const { stdout, stderr } = await cli(
    [
      "run",
      "matrix.yaml",
      "--json",
      "--strict",
      "--reuse",
      "--concurrency",
      "1",
      "--out",
      path.join(folder, "runs"),
      ...only,
    ],
    { cwd: project.path, env, seconds: 1800 },
  );
  assert.notEqual(stdout, "", stderr);
  for (const { displayName, verdict, reason } of reportOf(stdout).cells)
    process.stdout.write(`${name} ${displayName}: ${verdict} ${reason.split("\n")[0]}\n`);
}

/** Saves the input of a run's cells, provided that replaying it gives the results of the real run. */
async function convert(scheduler: RecordedScheduler, folder: string): Promise<void> {
  const cells = readdirSync(folder)
    .filter((file) => file.endsWith(".tap"))
    .sort()
    .map((file) => deserialize(readFileSync(path.join(folder, file))) as TappedCell);
  const baselines = cells.filter(({ isBaseline }) => isBaseline);
  const steps = cells.filter(({ isBaseline }) => !isBaseline);
  const text = JSON.stringify({ baselines: baselines.map(runOf), steps: steps.map(stepOf) });
  for (const local of [root, `${homedir()}/`, `"${hostname()}"`])
    assert.ok(!text.includes(local), `the recording contains ${local}`);
  const recording = JSON.parse(text) as RecordedSweep;
  for (const step of scheduler.steps) {
    const { claims, judged } = await judgeRecorded(scheduler, recording, step);
    const index = recording.steps.findIndex(({ drill, when }) => drill === step.drill && when === step.when);
    const real = steps[index]?.outcome;
    assert.deepEqual([claims, judged], [real?.facts.drill?.result?.claims, real?.judged]);
  }
  writeRecording(scheduler.name, recording);
}

function runOf({ lines, checkpoints, outcome }: TappedCell): RecordedRun {
  // The drill's facts include the judged claims, which must not become input.
  const { drill: _, ...attempt } = outcome!.facts;
  return { attempt, lines, checkpoints };
}

function stepOf(cell: TappedCell): RecordedStep {
  const { facts, fault, monitored, polls, counts, outcome } = cell;
  assert.ok(facts && fault && monitored, `a step had no fault: ${outcome?.judged.reason}`);
  const { testimony, after } = facts;
  assert.ok("until" in testimony, "the record of the exchange has a gap");
  const { cutShort = false, ineffective } = outcome!.facts.drill!;
  return {
    drill: fault.name,
    when: momentText(fault.when),
    ...runOf(cell),
    fault,
    performed: facts.drill,
    course: { cutShort, ...(ineffective !== undefined && { ineffective }) },
    nodes: facts.nodes,
    earlier: monitored.earlier,
    unsaved: monitored.unsaved ?? [],
    drivers: [...facts.drivers],
    pollsBefore: polls.slice(0, counts.get(facts.before)),
    pollsAfter: polls.slice(counts.get(facts.before), counts.get(facts.history)),
    witnessed: { until: testimony.until, lineCount: counts.get(testimony)! },
    after: { ...after, agentTasks: [...after.agentTasks] },
  };
}

void main();
