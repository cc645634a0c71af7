import * as path from "node:path";
import { expectedFailure, failureMessage } from "../../../engine/failure";
import type { SecretFilter } from "../../../plan/hidden/filter";
import { type PollResult, waitFor } from "../../../readiness/wait";
import { secretsToHide } from "../../clusters/security/keys";
import { engineEventsFile, readEngineEvents } from "../../observation/evidence/engine-events";
import type { EngineEvent, TestEvidence } from "../../observation/evidence/evidence";
import { TestLines } from "../../observation/evidence/test-lines";
import type { Recording } from "../../observation/exchange/recording";
import { intendedFaults } from "../../clusters/inventory/fault-log";
import type { Build } from "../../report/run-report";
import { warningsWith, type Warning } from "../../report/warnings";
import type { AttemptFacts, TestOutcome } from "../../observation/evidence/facts";
import type { CellJob } from "../../worker/protocol";
import type { UpOutcome } from "../../clusters/pulumi/up-outcome";
import type { JobContext } from "../../worker/serve";
import { reportedBuilds } from "./builds";
import { learnWhatWasSent } from "./cell-filter";
import { watchCrashLoops } from "./crash-loop-watch";
import type { CellDrill } from "./drill";
import { runTest } from "../test/test";
import { type StartedTest, startTest } from "../test/test-start";
import { upgradeDuringTest } from "./upgrade";
import { hasUserContainers, observeAfterTest } from "./user-containers";

/** Twice the largest `executor_reregistration_timeout` that Mesos accepts. */
const recoverySeconds = 30;

/** The results of a cell's test phase. */
export interface Tested {
  readonly facts: Omit<AttemptFacts, "interrupted" | "engineStop">;
  readonly builds: readonly Build[];
  readonly warnings: readonly Warning[];
  readonly evidence?: TestEvidence;
  /** A drill's gate, which is to stay until the evidence has been collected. */
  readonly gate?: AsyncDisposable | undefined;
}

interface TestContext extends JobContext {
  readonly up: UpOutcome & { readonly kind: "ready" };
  readonly secrets: SecretFilter;
  readonly recording: Recording | undefined;
}

/** Runs the test on a cluster that is ready, with the cell's upgrade or drill alongside it. */
export async function testCluster(job: CellJob, context: TestContext): Promise<Tested> {
  const { up, signal, progress, secrets, recording } = context;
  const { plan } = job.change.after;
  let startsContainers = hasUserContainers(plan);
  const news = (text: string): void => progress("test", text, startsContainers ? { startsContainers } : {});
  let drillStatus = "";
  const learn = (): Promise<string[]> => learnWhatWasSent(plan, recording, secrets, signal);
  news("");
  const [reported] = await Promise.all([reportedBuilds(plan), recording?.begin()]);
  // A drill at a message may strike while the user's containers start.
  const faultsSince = new Date().toISOString();
  let drilling: CellDrill | undefined;
  let withContainers: StartedTest | undefined;
  let failure: UpOutcome | undefined;
  try {
    secrets.declare(await secretsToHide(plan));
    drilling =
      job.drill &&
      (await (
        await import("./drill.js")
      ).drillDuringTest(job, job.drill, {
        signal,
        say: (text) => news((drillStatus = text)),
        recording,
        learn,
      }));
    const observesContact = job.test.framework !== false;
    const how = { isFresh: true, observesContact, signal, say: news, afterFault: drilling?.afterFault };
    if (startsContainers) withContainers = await startTest(plan, how);
    failure = withContainers?.failure;
  } catch (error) {
    failure = failed(error);
  }
  using _withContainers = withContainers;
  if (failure !== undefined)
    return { facts: { up: failure, drill: await drilling?.end() }, ...reported, gate: drilling?.gate };
  if (startsContainers) {
    startsContainers = false;
    // The progress line must not go on saying that a container is awaited.
    news(drillStatus);
  }
  const started = new Date().toISOString();
  const output = new TestLines();
  const upgrading = job.upgrade && upgradeDuringTest({ ...job, upgrade: job.upgrade }, signal, news);
  let ran: Pick<AttemptFacts, "up" | "test">;
  try {
    using _loops = watchCrashLoops(recording, plan, (text) => context.warn("test", text));
    const test = await runTest(job, {
      signal,
      onStart: drilling?.begin,
      secrets,
      recording,
      started: withContainers,
      leader: up.leader,
      onLine: (line) => output.add(line),
      onLines: (batch) => progress("test", batch.lines.at(-1) ?? "", { output: batch }),
    });
    ran = { up, test };
  } catch (error) {
    ran = { up: failed(error) };
  }
  const ended = new Date().toISOString();
  const upgrade = await upgrading?.end();
  const drill = await drilling?.end();
  // The drill or the upgrade may have had a node down when the test ended.
  if ((drill ?? upgrade) !== undefined && ran.test !== undefined)
    ran = {
      ...ran,
      test: await askingAgain(ran.test, upgrade === undefined ? learn : patiently(learn, news)),
    };
  const upgraded = upgrade?.over === true ? await reportedBuilds(plan, job.upgrade?.images) : undefined;
  const { command } = job.test;
  const faults = intendedFaults(plan.cluster, faultsSince);
  // The evidence of a test that failed covers the containers.
  const mayPass = ran.test?.code === 0 && !signal.aborted;
  const events = (): EngineEvent[] =>
    readEngineEvents(path.join(job.out, engineEventsFile)).filter(({ at }) => at >= faultsSince);
  const after =
    withContainers && !signal.aborted ? await observeAfterTest(plan, faults, events()) : undefined;
  return {
    facts: { ...ran, upgrade, drill, ...(after && mayPass ? { containers: after.containers } : {}) },
    builds: [...reported.builds, ...(upgraded?.builds ?? [])],
    warnings: [
      ...reported.warnings,
      ...(upgraded?.warnings ?? []),
      ...warningsWith("restarted-container", after?.restarts),
    ],
    gate: drilling?.gate,
    evidence: {
      command,
      started,
      ended,
      outcome: ran.test,
      drill: drill?.result,
      faults,
      lines: output.lines(),
    },
  };
}

/** Asks the nodes for their tasks' values once more, if one of them did not answer. */
async function askingAgain(test: TestOutcome, learn: () => Promise<string[]>): Promise<TestOutcome> {
  const others = test.warnings.filter(({ id }) => id !== "unanswered-node");
  if (others.length === test.warnings.length) return test;
  return { ...test, warnings: [...warningsWith("unanswered-node", await learn()), ...others] };
}

/** Unlike a drill, an upgrade that is cut short does not wait for its node. An agent gives no state while it recovers. */
function patiently(learn: () => Promise<string[]>, say: (text: string) => void): () => Promise<string[]> {
  const ask = async (): Promise<PollResult<string[]>> => {
    const value = await learn();
    if (value.length > 0) say("waiting for the node that the upgrade has restarted");
    return { state: value.length > 0 ? "waiting" : "ready", value };
  };
  return async () => (await waitFor(ask, { timeoutSeconds: recoverySeconds, pauseMilliseconds: 1000 })).value;
}

function failed(error: unknown): UpOutcome {
  const kind = expectedFailure(error)?.kind === "precondition" ? "precondition" : "error";
  return { kind, message: failureMessage(error) };
}
