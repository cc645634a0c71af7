import type { UpFailure } from "../../../core/model/cluster-change";
import { count } from "../../../core/base/text";
import { executorRemedy } from "../../../core/mesos/agent-recovery";
import { drillProblem } from "../../drills/problem";
import { failedClaims } from "../../report/claims";
import { faultLabel, lostText } from "../../report/fault-moment";
import type { CellTests } from "../../report/run-report";
import { caseLine } from "../../report/summary";
import { oneLine } from "../../report/text";
import type {
  AttemptFacts,
  DrillOutcome,
  EngineStop,
  OwnCrash,
  TestOutcome,
  UpgradeOutcome,
} from "../../observation/evidence/facts";
import type { CellOutcome, Cleanup, VerdictPolicy } from "../../worker/protocol";
import { acceptLine, judgeContact, judgeMissing } from "../results/verdicts";
import { type Doubt, doubtsAbout } from "./doubts";
import { otherContents } from "./other-contents";
import { testFailure } from "./test-failure";
import { ranOwnMaster } from "../../observation/evidence/causes/other-master";
import { isPass, type Judged } from "../../report/judged-cell";
import { testLabels } from "../../report/reason-labels";

/** Decides the verdict of one attempt at a cell, before its cluster is touched. */
export function judgeAttempt(facts: AttemptFacts, policy: VerdictPolicy): Judged {
  if (facts.interrupted) return interrupted;
  const own = { ...judgeWork(facts, policy), contact: facts.test?.contact };
  const { contact: _, ...compared } = judgeContact(own, facts.frameworkSeen === true, policy.untested);
  const judged = facts.ownCrash ? judgeOwnCrash(facts.ownCrash) : withMoment(compared, facts.drill);
  // An engine that stopped explains any failure.
  if (isPass(judged) || facts.engineStop === undefined) return judged;
  return judgeMissing(engineReasons[facts.engineStop.kind]);
}

/** Returns the outcome of an attempt that has no cluster to collect evidence from or to remove. */
export function outcomeOf(facts: AttemptFacts, policy: VerdictPolicy): CellOutcome {
  const judged = judgeAttempt(facts, policy);
  return { facts, judged, builds: [], evidence: undefined, warnings: [], kept: false, left: [] };
}

/** Adds what went wrong while the cluster was removed. The user has to act on leftovers, so they spoil a pass. */
export function withCleanup(judged: Judged, { left, engineStop, interrupted: stopped }: Cleanup): Judged {
  const ended = stopped === true ? interrupted : judged;
  if (left.length === 0) return ended;
  const stop =
    isPass(ended) && engineStop !== undefined ? judgeMissing(engineReasons[engineStop.kind]) : ended;
  const reason = lines(stop.reason, `could not be removed: ${left.join(", ")}`);
  return isPass(stop) ? { verdict: "error", reason, exitCode: 1 } : { ...stop, reason };
}

const interrupted: Judged = { verdict: "interrupted", reason: "interrupted", exitCode: 130 };

const engineReasons: Readonly<Record<EngineStop["kind"], string>> = {
  stopped: "the Docker engine stopped while the cell ran",
  restarted: "the Docker engine restarted while the cell ran",
  host: "the Docker engine on a host became unreachable while the cell ran",
};

/** The framework met something that Mesos would not have done, so neither a pass nor a failure says anything about it. */
function judgeOwnCrash({ program, error }: OwnCrash): Judged {
  const reason = lines(
    `mesos-matrix's own ${program} crashed: ${oneLine(error, 200)}`,
    "this is our bug and not your framework's; please report it with the logs in the cell's folder",
  );
  return { verdict: "error", reason, exitCode: 1 };
}

/** Says what a fault at a message lost, and how to repeat the failure that followed it. */
function withMoment(judged: Judged, drill: DrillOutcome | undefined): Judged {
  if (isPass(judged) || drill?.when === undefined || drill.result === undefined) return judged;
  const { moment } = drill.result;
  const lost = moment === undefined || judged.reason.includes(`\n${faultLabel}`) ? "" : lostText(moment);
  return {
    ...judged,
    reason: lines(
      judged.reason,
      lost && `the fault lost ${lost}`,
      `to repeat ${drill.name} here, write when: ${drill.when}`,
    ),
  };
}

function judgeWork(facts: AttemptFacts, policy: VerdictPolicy): Judged {
  const { up, test, upgrade, drill } = facts;
  if (up.kind !== "ready") return judgeFailure(up);
  if (upgrade?.failure !== undefined) return judgeStoppedUpgrade(upgrade);
  // A test that exits with 0 after its timeout has not passed.
  const failure = test?.code === 0 && !test.timedOut ? "" : testFailure(test, policy.timeout);
  const ofDrill = drill && judgeDrill(drill, failure, test?.timedOut === true);
  if (ofDrill !== undefined) return withOtherContents(ofDrill, facts);
  if (test === undefined || failure !== "")
    return withOtherContents(failed(failure, lastStep(upgrade)), facts);
  if (upgrade?.over === false) {
    const remedy = 'keep it running until the file "upgraded" appears in MESOS_MATRIX_OUT';
    return failed(`${testLabels.tooEarly} to ${upgrade.to} finished`, remedy, lastStep(upgrade));
  }
  return judgeSuccess(test, facts, policy);
}

/** A failure on other files or images than the run's says nothing about the version. */
function withOtherContents(judged: Judged, facts: AttemptFacts): Judged {
  const doubts = judged.verdict === "failed" ? otherContents(facts).flat() : [];
  return doubts.length === 0
    ? judged
    : { ...judged, reason: lines(judged.reason, ...doubts), unverified: true };
}

function judgeStoppedUpgrade({ to, failure = "", byOwnExecutors }: UpgradeOutcome): Judged {
  if (byOwnExecutors === true)
    return failed(
      `the framework's own executor did not survive the upgrade to ${to}`,
      failure,
      executorRemedy,
    );
  return { verdict: "not-ready", reason: `the upgrade to ${to} stopped: ${failure}`, exitCode: 4 };
}

function judgeFailure({ kind, message: reason }: UpFailure): Judged {
  if (kind === "not-ready") return { verdict: "not-ready", reason, exitCode: 4 };
  return { verdict: "error", reason, exitCode: kind === "precondition" || kind === "locked" ? 3 : 1 };
}

/** Judges a test that exited with 0. It passes only if we saw it work, and saw nothing against it. */
function judgeSuccess(test: TestOutcome, facts: AttemptFacts, policy: VerdictPolicy): Judged {
  const doubts = doubtsAbout(test, facts, policy);
  const flakes = flakyCases(test.tests);
  const { names = [] } = test.otherMasters ?? {};
  const reason = lines(
    ...doubts.flatMap((doubt) => doubt.lines),
    test.contact === "framework" && names.length > 0 ? ranOwnMaster(names) : "",
    flakes,
    upgradeNote(facts.upgrade),
  );
  const has = (wanted: Doubt["kind"]): boolean => doubts.some(({ kind }) => kind === wanted);
  if (has("against")) return failed(reason);
  const mark = has("untested")
    ? { untested: true as const }
    : has("unverified") && { unverified: true as const };
  const [open, another] =
    policy.untested === "warn" ? [] : doubts.filter(({ isAccepted }) => isAccepted !== true);
  if (open !== undefined)
    return { ...failed(reason, acceptLine(another === undefined ? open.acceptedBy : undefined)), ...mark };
  if (flakes !== "") return { verdict: "flaky", reason, exitCode: policy.strict ? 5 : 0, ...mark };
  return { verdict: "passed", reason, exitCode: 0, ...mark };
}

function flakyCases(tests: CellTests | undefined): string {
  if (tests?.flaky === undefined) return "";
  const [first] = tests.cases.filter(({ flaky }) => flaky);
  const summary = `${count(tests.flaky, "test case")} passed only on a rerun`;
  return first === undefined ? summary : `${summary}\n${caseLine(first)}`;
}

/**
 * Decides the verdict of a cell whose drill did not pass. Returns undefined if it passed.
 * @param ofTest why the test failed, or an empty string
 */
function judgeDrill(drill: DrillOutcome, ofTest: string, timedOut: boolean): Judged | undefined {
  const problem = drillProblem(drill);
  if (problem === undefined && drill.cutShort !== true) return undefined;
  if (problem?.of === "drill") return { verdict: "error", reason: problem.reason, exitCode: 3 };
  if (problem?.of === "cluster") return { verdict: "not-ready", reason: problem.reason, exitCode: 4 };
  const ofDrill = problem?.reason ?? "";
  const early = [
    `the test ended before the drill ${drill.name} was over`,
    ofTest === "" ? 'keep it running until the file "drilled" appears in MESOS_MATRIX_OUT' : "",
  ];
  const causes = isTestFirst(drill, timedOut) ? [ofTest, ofDrill] : [ofDrill, ofTest];
  return failed(...causes, ...(drill.cutShort === true ? early : []));
}

/**
 * Decides whether the test's failure is the likelier root cause. A broken claim about recovery usually makes the test
 * fail. But a test that has failed may keep the drill from beginning, leave it early, or differ from its baselines.
 */
function isTestFirst({ missed, cutShort, result }: DrillOutcome, timedOut: boolean): boolean {
  if (missed !== undefined) return true;
  const isOnlyCompared = result !== undefined && failedClaims(result).every(({ id }) => id === "outcome");
  return !timedOut && (cutShort === true || isOnlyCompared);
}

function upgradeNote(upgrade: UpgradeOutcome | undefined): string {
  if (upgrade === undefined) return "";
  return upgrade.steps.length > 1
    ? `also while its cluster changed to ${upgrade.to}`
    : `its cluster ran Mesos ${upgrade.to} from the start`;
}

/** Describes which step of the upgrade was in progress. */
function lastStep(upgrade: UpgradeOutcome | undefined): string {
  if (upgrade === undefined) return "";
  const last = upgrade.steps.at(-1);
  return last === undefined
    ? "the upgrade had not begun"
    : `the last step of the upgrade: ${last.text} (step ${upgrade.steps.length})`;
}

function failed(...reasons: readonly string[]): Judged {
  return { verdict: "failed", reason: lines(...reasons), exitCode: 5 };
}

function lines(...texts: readonly string[]): string {
  return texts.filter((text) => text !== "").join("\n");
}
