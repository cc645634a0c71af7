// Runs a cell's test: gets access to the cluster, starts the command, and collects the facts for judge.ts.
import * as path from "node:path";
import { apiVariable } from "../../../core/engine/docker";
import { type ClusterAccess, localCommand, withAccess } from "../../clusters/access/access";
import { recordEarlier } from "../../drills/earlier";
import { located } from "../../../core/records/host-record";
import { warningsWith } from "../../report/warnings";
import { runChild } from "../../../core/system/child-process";
import { Newest } from "../../../core/base/collections";
import type { CellJob } from "../../worker/protocol";
import type { TestOutcome } from "../../observation/evidence/facts";
import type { Cell } from "../cell/cell";
import { learnWhatWasSent } from "../cell/redact-cell";
import { collectTests } from "../junit/junit-collect";
import { trackProjectJunit } from "../junit/junit-project";
import { PacedLines } from "./line-batches";
import { linesForMessage, ownMessage } from "./own-message";
import { createTestContainer } from "./test-container";
import { testNodeIn } from "../../../core/model/user-dependencies";
import { observeContact } from "./contact";
import { hasUserContainers, onTheirHost } from "./user-containers";
import type { TestProcess } from "./test-process";
import { serviceProcess } from "./test-service";

interface TestListener {
  /** Called just before the command starts. */
  readonly onStart: () => void;
  /** Called as soon as it has ended. */
  readonly onEnd: () => Promise<void>;
  /** Receives every line as it arrives. */
  readonly onLine: (line: string) => void;
}

/** Milliseconds between progress reports from a test. */
const pause = 200;

/**
 * How many milliseconds the recorder may need to see a value that the test has sent. A line on the terminal cannot be
 * taken back, so it waits that long. The messages of several masters wait to be put in order.
 */
const recorderLag = { oneMaster: 1500, several: 3000 };

/**
 * Runs a cell's test command against its cluster, on this machine or in a container. Its output goes to
 * `test.log` in the cell's folder. Any processes that it started are killed when it exits.
 */
export async function runTest(cell: Cell, listener: TestListener): Promise<TestOutcome> {
  const { job, up, signal, recording } = cell;
  const { spec, plan } = job.change.after;
  const leader = up.kind === "ready" ? up.leader : undefined;
  // With containers, this was done before they started.
  using _earlier = hasUserContainers(plan) ? undefined : await recordEarlier(plan, { isFresh: true, signal });
  const test = {
    ...{ out: job.out, cell: job.names.at(-1), drill: job.drill?.name },
    ...{ env: job.test.env, image: job.testImage, libmesos: job.libmesos },
  };
  const noLeader = (): Error => new Error(`${spec.name} lost its leading master before the test began`);
  const run = async (command: TestProcess): Promise<TestOutcome> => {
    const lag = spec.masters.count > 1 ? recorderLag.several : recorderLag.oneMaster;
    const progress = new PacedLines(pause, recording === undefined ? 0 : lag, (output) =>
      cell.progress("test", output.lines.at(-1) ?? "", { output }),
    );
    try {
      return await runAndObserve(cell, command, progress, listener);
    } finally {
      progress.flush();
      await command.remove?.();
    }
  };
  const container = testNodeIn(plan.readiness.nodes)?.container;
  if (container !== undefined)
    return await onTheirHost(plan, async (_, engine) =>
      run(await serviceProcess(job, { container, engine }, signal)),
    );
  return await withAccess(plan, { ...test, leader, noLeader, signal }, async (access) =>
    run(await testProcess(job, access, signal)),
  );
}

async function testProcess(job: CellJob, access: ClusterAccess, signal: AbortSignal): Promise<TestProcess> {
  const { test, testImage: image, out } = job;
  const local = localCommand(test.command, access);
  if (image === undefined) return local;
  const container = await createTestContainer(
    {
      plan: job.change.after.plan,
      image,
      command: local.argv,
      env: access.env,
      secret: access.secretNames,
      folders: { source: process.cwd(), out },
      mounts: [...(test.mounts ?? []), ...access.mounts],
      remote: job.copies && {
        copies: job.copies,
        temporary: access.mounts.filter((mount) => mount !== job.libmesos?.mount),
      },
    },
    signal,
  );
  return {
    argv: ["docker", "start", "--attach", container.name],
    env: apiVariable(),
    collectFiles: () => container.collectFiles(),
    remove: () => container.remove(),
  };
}

async function runAndObserve(
  cell: Cell,
  { argv, env, confirm, collectFiles, copyResults }: TestProcess,
  progress: PacedLines,
  listener: TestListener,
): Promise<TestOutcome> {
  const { plan, recording, secrets, signal } = cell;
  const { test, out, copies = [] } = cell.job;

  // Note what exists before the command, so that only its own work counts.
  const copyJunit = copyResults ?? trackProjectJunit(test, { project: process.cwd(), out });
  const contactSoFar = test.framework === false ? undefined : await observeContact(located(plan).readiness);

  const newest = new Newest<string>(linesForMessage);
  const onLine = (line: string): void => {
    newest.add(line);
    listener.onLine(line);
    progress.add(line);
  };
  const log = path.join(out, "test.log");
  listener.onStart();
  const exit = await runChild({ argv, env, timeout: test.timeout, signal, log, secrets, onLine });
  const end = (await confirm?.(exit)) ?? exit;

  const [contact] = await Promise.all([signal.aborted ? undefined : contactSoFar?.(), listener.onEnd()]);
  const reach = (await recording?.reach()) ?? { seen: false, gap: "test.record is false" };

  // The filter must know every value that the test sent before any of the test's text is read.
  const unasked = await learnWhatWasSent(cell);
  const lastLines = newest.items().map((line) => secrets.text(line));
  const fileWarnings = await collectFiles?.();
  if (copies.length > 0 && copyResults === undefined && !signal.aborted)
    await (await import("./test-copies.js")).fetchResults(copies, test, signal);
  const uncopied = await copyJunit();
  const { tests, unread, warnings } =
    test.junit === undefined
      ? { tests: undefined, unread: [], warnings: [] }
      : collectTests(out, test.junit, end.code === 0);

  return {
    code: end.code,
    signal: end.signal,
    timedOut: end.timedOut,
    message: ownMessage(lastLines),
    complaint: ownMessage(lastLines, false),
    tests,
    unread: [...uncopied, ...unread],
    contact,
    reach,
    warnings: [
      warningsWith("incomplete-log", end.incomplete && `test.log is incomplete: ${end.incomplete}`),
      warningsWith("unanswered-node", unasked),
      warningsWith("test-files", fileWarnings),
      warningsWith("no-junit", warnings),
    ].flat(),
  };
}
