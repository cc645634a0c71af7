// The worker's side of one attempt at a cell. ../attempt/attempt.ts has planned its cluster, and reports its outcome.
import { mkdirSync } from "node:fs";
import type { TestEvidence } from "../../observation/evidence/evidence";
import type { AttemptFacts, KeptEvidence } from "../../observation/evidence/facts";
import { warningsWith } from "../../report/warnings";
import type { CellJob, CellOutcome, Judgement } from "../../worker/protocol";
import type { JobContext } from "../../worker/serve";
import { redactFolder, judgeAndWord } from "../results/redact-results";
import { runTest } from "../test/test";
import { hasUserContainers, stopContainersOf } from "../test/user-containers";
import { asFailure, type Cell, faultsSoFar, type TestFacts } from "./cell";
import { CellFilter } from "./redact-cell";
import { cleanUp, chooseCleanup } from "./cleanup";
import { getCluster } from "./cluster";
import { type Companions, companionsOf } from "./companions/companions";
import { CellRecorder } from "./companions/recorder";
import { judgeAttempt, outcomeOf } from "./judge";
import { isPass, type Judged } from "../../report/judged-cell";
import { findEngineStop } from "../machines/engine-stop";
import { TestLines } from "../test/test-lines";

/** Runs one attempt at a cell. If it throws, the runner saves the evidence and removes the cluster. */
export async function runCell(job: CellJob, worker: JobContext): Promise<CellOutcome> {
  mkdirSync(job.out, { recursive: true });
  using hiding = new CellFilter(job, worker);
  await using recorder = new CellRecorder(job, hiding.filter, worker.signal);
  await using copies = job.copies?.[0] && new (await import("./companions/copies.js")).CellCopies(job);

  // A cell that has started ahead also waits for its turn here.
  const cell = await getCluster(job, hiding, recorder, copies);
  // Another process is working on this stack, so leave it alone.
  if (cell.up.kind === "locked") return outcomeOf({ up: cell.up, interrupted: false }, job.policy);

  await using companions = await companionsOf(cell, recorder, copies?.companion(cell));
  const { transcript, ...tested } = await testCluster(cell, companions);
  const { builds, warnings, ...facts } = await companions.end(tested);

  const judgement = await judge(cell, facts);
  if (!cell.isUnused) cell.announce(judgement.judged);

  const evidence = await saveEvidence(cell, judgement, transcript && { ...transcript, outcome: facts.test });
  const unfiltered = warningsWith("unfiltered-file", redactFolder(job.out, cell.secrets, job.test.junit));
  // An engine that stopped explains the companions' warnings already.
  const ofCompanions = judgement.facts.engineStop === undefined ? warnings : [];
  const attempt = { ...judgement, builds, evidence, warnings: [...ofCompanions, ...unfiltered] };

  return { ...attempt, ...(await cleanUp(cell, attempt, companions)) };
}

interface Tested extends Pick<TestFacts, "up" | "test"> {
  /** The test's command, times and output. Absent if it was not reached. */
  readonly transcript?: Omit<TestEvidence, "outcome">;
}

/** Starts the companions, and then runs the test's command. Never rejects. */
async function testCluster(cell: Cell, companions: Companions): Promise<Tested> {
  const { job, up } = cell;
  if (!cell.isTestable) return { up };
  const failure = await companions.start().catch(asFailure);
  if (failure !== undefined) return { up: failure };

  const started = new Date().toISOString();
  const output = new TestLines();
  const ran = await runTest(cell, {
    onStart: () => companions.onCommand(),
    onEnd: () => companions.afterCommand(),
    onLine: (line) => output.add(line),
  }).then(
    (test) => ({ up, test }),
    (error: unknown) => ({ up: asFailure(error) }),
  );
  const ended = new Date().toISOString();
  return { ...ran, transcript: { command: job.test.command, started, ended, lines: output.lines() } };
}

/** Adds the facts from outside this cell's test, and has judge.ts decide. */
async function judge(cell: Cell, ofTest: TestFacts): Promise<Judgement> {
  const { job, plan, signal, frameworkSeen, secrets } = cell;
  // This signal cancels nothing: it informs the run's other cells.
  if (ofTest.test?.contact === "framework") frameworkSeen.abort();
  const facts = (): AttemptFacts => ({
    ...ofTest,
    keptWriter: job.keptWriter,
    frameworkSeen: frameworkSeen.signal.aborted,
    interrupted: signal.aborted,
  });
  // Check the engine only after a failure. A busy engine can seem to have stopped, which says nothing about a pass.
  const suspectsEngine = !signal.aborted && needsEvidence(cell, judgeAttempt(facts(), job.policy));
  const engineStop = suspectsEngine ? await findEngineStop(plan) : undefined;
  return judgeAndWord({ ...facts(), engineStop }, job.policy, secrets);
}

function needsEvidence({ up, isUnused }: Cell, judged: Judged): boolean {
  return !isPass(judged) && up.kind !== "precondition" && !isUnused;
}

/**
 * Saves the logs and states that may explain a failure. Whatever the verdict, it also stops the user's containers,
 * unless the cluster is kept. That happens after their state is saved, and before their logs are.
 */
async function saveEvidence(
  cell: Cell,
  judgement: Judgement,
  test: TestEvidence | undefined,
): Promise<KeptEvidence | undefined> {
  const { job, plan, secrets } = cell;
  const { up, engineStop, drill, upgrade } = judgement.facts;
  const stops =
    hasUserContainers(plan) && engineStop === undefined && chooseCleanup(cell, judgement) !== "keep";
  const stopContainers = stops ? () => stopContainersOf(plan) : undefined;
  if (!needsEvidence(cell, judgement.judged)) return stopContainers?.().then(() => undefined);

  const { keepEvidence } = await import("../../observation/evidence/keep.js");
  const source = { plan, out: job.out, engineStop, stopContainers };
  const withFaults = test && {
    ...test,
    drill: drill?.result,
    killedTasks: drill?.crash?.tasks,
    faults: faultsSoFar(cell),
  };
  return keepEvidence(source, up, withFaults, secrets, (drill ?? upgrade)?.steps, drill?.result?.claims);
}
