import { executorRemedy } from "../../../core/drills/wording";
import type { UpFailure } from "../../../core/pulumi/up-outcome";
import { clip, count, plural } from "../../../core/base/text";
import { drillDoubt, drillProblem } from "../../drills/problem";
import { otherAgentRule } from "../../../core/config/compatibility/observed";
import { strayTasksText, taskTotal } from "../../report/agents";
import { failedClaims } from "../../report/claims";
import { faultLabel, lostText } from "../../report/fault-moment";
import type { CellTests } from "../../report/run-report";
import { badTests, caseLine, unrunCases } from "../../report/summary";
import { oneLine } from "../../report/text";
import type {
  AttemptFacts,
  ContainersAfterTest,
  DrillOutcome,
  EngineStop,
  OwnCrash,
  TestOutcome,
  TroubledContainer,
  UpgradeOutcome,
} from "../../observation/evidence/facts";
import type { CellOutcome, Cleanup, VerdictPolicy } from "../../worker/protocol";
import { failsUntested, judgeContact, judgeMissing } from "../results/verdicts";
import { testFailure } from "./test-failure";
import { otherMasterLines, ranOwnMaster } from "../../observation/evidence/causes/other-master";
import { isPass, type Judged } from "../../report/judged-cell";

/** Decides the verdict of one attempt at a cell, before its cluster is touched. */
export function judgeAttempt(facts: AttemptFacts, policy: VerdictPolicy): Judged {
  if (facts.interrupted) return interrupted;
  const own = { ...judgeWork(facts, policy), contact: facts.test?.contact };
  const { contact: _, ...compared } = judgeContact(own, facts.frameworkSeen === true, failsUntested(policy));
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

function judgeWork(
  { up, test, upgrade, drill, containers, agents }: AttemptFacts,
  policy: VerdictPolicy,
): Judged {
  if (up.kind !== "ready") return judgeFailure(up);
  if (upgrade?.failure !== undefined) return judgeStoppedUpgrade(upgrade);
  // A test that exits with 0 after its timeout has not passed.
  const failure = test?.code === 0 && !test.timedOut ? "" : testFailure(test, policy.timeout);
  const ofDrill = drill && judgeDrill(drill, failure, test?.timedOut === true);
  if (ofDrill !== undefined) return ofDrill;
  if (test === undefined || failure !== "") return failed(failure, lastStep(upgrade));
  if (upgrade?.over === false) {
    const remedy = 'keep it running until the file "upgraded" appears in MESOS_MATRIX_OUT';
    return failed(`the test ended before the upgrade to ${upgrade.to} finished`, remedy, lastStep(upgrade));
  }
  return judgeSuccess(test, { drill, containers, agents }, policy, upgradeNote(upgrade));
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

/** A reason not to take a test's exit code of 0 at its word. */
interface Doubt {
  /** `untested`: the facts show that the test did not run. `unverified`: some facts are missing. */
  readonly mark?: "untested" | "unverified";
  readonly text: string;
  readonly fails: boolean;
}

/** Judges a test that exited with 0. Missing facts have the effect that the worst of their values could have. */
function judgeSuccess(
  test: TestOutcome,
  { drill, containers, agents }: Pick<AttemptFacts, "drill" | "containers" | "agents">,
  policy: VerdictPolicy,
  note: string,
): Judged {
  const doubts = [
    ...failedCases(test, policy),
    ...crashedContainers(containers, policy),
    ...unverifiedClaims(drill, policy),
    ...missingFaults(drill, policy),
    ...otherMesos(test, policy),
    ...otherAgents(agents, policy),
    ...missingCases(test, policy),
    ...missingRequests(test, policy, containers),
    ...missingResults(test, policy),
  ];
  const has = (wanted: Doubt["mark"]): boolean => doubts.some(({ mark }) => mark === wanted);
  const mark = has("untested")
    ? { untested: true as const }
    : has("unverified") && { unverified: true as const };
  const flakes = flakyCases(test.tests);
  const reason = lines(...doubts.map(({ text }) => text), flakes, note);
  if (doubts.some(({ fails }) => fails)) return { ...failed(reason), ...mark };
  if (flakes !== "") return { verdict: "flaky", reason, exitCode: policy.strict ? 5 : 0, ...mark };
  return { verdict: "passed", reason, exitCode: 0, ...mark };
}

/** Maven's `testFailureIgnore`, for example, hides failed test cases from the exit code. */
function failedCases(test: TestOutcome, { strict }: VerdictPolicy): Doubt[] {
  const ignored = ignoredFailures(test);
  return strict && ignored !== undefined
    ? [{ text: lines(ignored, ...badTests(test).slice(0, 1)), fails: true }]
    : [];
}

/** A claim that could not be checked may hide a failure. One that does not apply, or is waived, cannot. */
function unverifiedClaims(drill: DrillOutcome | undefined, { strict }: VerdictPolicy): Doubt[] {
  const text = drillDoubt(drill?.result);
  return text === undefined ? [] : [{ mark: "unverified", text, fails: strict }];
}

/** A sweep shows nothing about a moment at which it caused no fault. */
function missingFaults(drill: DrillOutcome | undefined, { strict }: VerdictPolicy): Doubt[] {
  const { absent, coverage } = drill ?? {};
  const fails = strict && coverage !== "waived";
  if (absent !== undefined) {
    const remedy =
      "have the test cause the same messages in every run, or write waive: [coverage] in the drill";
    const text = lines(`this step had no fault, because ${absent}`, fails ? remedy : "");
    return [{ mark: "unverified", text, fails }];
  }
  const text = "the sweep leaves out launches or kills, which --strict counts as a failure";
  return fails && coverage === "partial" ? [{ mark: "unverified", text, fails }] : [];
}

/** A test need not notice that the scheduler or its database has crashed. */
function crashedContainers(containers: ContainersAfterTest | undefined, { strict }: VerdictPolicy): Doubt[] {
  if (containers === undefined) return [];
  if ("gap" in containers) {
    const what = "could not observe your containers after the test";
    return [{ mark: "unverified", text: lines(what, containers.gap), fails: strict }];
  }
  // If the cell fails for this, no evidence is missing, so it gets no mark.
  return containers.troubled.map((one) => ({
    ...(strict ? {} : { mark: "unverified" }),
    text: crashText(one),
    fails: strict,
  }));
}

function crashText({ key, trouble, lastLines }: TroubledContainer): string {
  const what = `your container ${key} ${trouble}, although the test passed`;
  return lines(what, ...lastLines.map((line) => `| ${clip(line, 200)}`));
}

/** Describes the failed test cases of a test that exited with 0, if it has any. */
export function ignoredFailures({ code, tests }: Pick<TestOutcome, "code" | "tests">): string | undefined {
  const bad = (tests?.failures ?? 0) + (tests?.errors ?? 0);
  if (code !== 0 || bad === 0) return undefined;
  return `the test exited with code 0, but its JUnit files report ${bad} that did not pass`;
}

/** Beside another master, a request to ours may be a mere health check. Only a framework shows which Mesos was tested. */
function otherMesos({ otherMasters, contact }: TestOutcome, policy: VerdictPolicy): Doubt[] {
  const { names = [], gap } = otherMasters ?? {};
  if (contact === "framework") return names.length === 0 ? [] : [{ text: ranOwnMaster(names), fails: false }];
  const fails = policy.framework === false ? policy.strict : failsUntested(policy);
  if (names.length === 0) {
    const what = "could not observe whether one of your containers is a Mesos master";
    return gap === undefined ? [] : [{ mark: "unverified", text: lines(what, gap), fails }];
  }
  const text = lines(...otherMasterLines(names, contact, policy.service?.name));
  return [{ mark: contact === "none" ? "untested" : "unverified", text, fails }];
}

/** A task on an agent of another version shows nothing about the version that the cell names. */
function otherAgents(agents: AttemptFacts["agents"] = [], policy: VerdictPolicy): Doubt[] {
  const text = strayTasksText(agents);
  if (text === undefined || policy.allow?.includes(otherAgentRule.id) === true) return [];
  const isAll = taskTotal(agents.filter(({ otherVersion }) => otherVersion)) === taskTotal(agents);
  const remedy = `if a Compose service is that agent, list it under containers.agents, so that ours replace it; to test with it, write allow: [${otherAgentRule.id}]`;
  return [
    { mark: isAll ? "untested" : "unverified", text: lines(text, remedy), fails: failsUntested(policy) },
  ];
}

/** A build tool that skips every test also exits with 0, so a pass needs a test case that ran. */
function missingCases({ tests, unread }: TestOutcome, policy: VerdictPolicy): Doubt[] {
  if (policy.framework === false || (tests?.total ?? 0) !== unrunCases(tests)) return [];
  const fails = failsUntested(policy);
  if (unread.length > 0)
    return [{ mark: "unverified", text: "could not tell whether any test case ran", fails }];
  if (tests === undefined) return [];
  const why =
    tests.total === 0 ? "its JUnit files list none" : `${tests.total} of ${tests.total} were skipped`;
  return [{ mark: "untested", text: `no test case ran: ${why}`, fails }];
}

/** A cached test also exits with 0, so a pass needs a request to the cluster. */
function missingRequests(
  test: TestOutcome,
  policy: VerdictPolicy,
  containers: ContainersAfterTest | undefined,
): Doubt[] {
  if (policy.framework === false) return [];
  const { reach } = test;
  const { reached = [], clients = [] } = reach.containers ?? {};
  // A scheduler in a container subscribes whatever the command does, and may do so after the command has begun.
  const contact = clients.length > 0 ? undefined : (test.commandContact ?? test.contact);
  if (reach.seen || contact === "framework") return [];
  const ofContact: Pick<Doubt, "mark" | "text"> =
    reach.gap === undefined
      ? {
          mark: "untested",
          text: lines(noContact(reached), policy.service ? "" : serviceRemedy(clients, containers)),
        }
      : { mark: "unverified", text: `could not observe whether the test reached its cluster\n${reach.gap}` };
  // With `record: false`, the user has chosen not to have this observed.
  return [{ ...ofContact, fails: failsUntested(policy) && policy.record !== false }];
}

/** A command may only wait for a container that has the real test. */
function serviceRemedy(clients: readonly string[], containers: ContainersAfterTest | undefined): string {
  const finished = containers !== undefined && "finished" in containers ? containers.finished : [];
  const key = clients.find((one) => finished.includes(one));
  if (key === undefined) return "";
  return `requests from your container ${key} do not count; if it is the test, write test: { service: ${key} }`;
}

/** @param reached the keys of the user's containers that the test did reach */
function noContact(reached: readonly string[]): string {
  if (reached.length === 0) return "the test reached no node of its cluster";
  const which = `${plural(reached.length, "container")} ${reached.join(", ")}`;
  return `the test reached only your ${which}, which did not contact Mesos`;
}

/** Results that are missing may hide a failure. If all are, they may also hide that no test case ran. */
function missingResults({ tests, unread }: TestOutcome, policy: VerdictPolicy): Doubt[] {
  const { junit, framework, strict } = policy;
  if (unread.length === 0) {
    if (junit === undefined || tests !== undefined) return [];
    const fails = framework === false ? strict : failsUntested(policy);
    return [{ mark: "unverified", text: `no JUnit file matches ${policy.service?.junit ?? junit}`, fails }];
  }
  const text = lines(
    "some JUnit results are missing",
    ...unread.map(({ file, reason }) => `${file} ${reason}`),
  );
  return [{ mark: "unverified", text, fails: strict }];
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
