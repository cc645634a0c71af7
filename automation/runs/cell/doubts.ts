// The reasons not to take a test's exit code of 0 at its word.
import { clip, plural } from "../../../core/base/text";
import { otherAgentRule } from "../../../core/config/compatibility/rules";
import { drillDoubt } from "../../drills/problem";
import { otherMasterLines } from "../../observation/evidence/causes/other-master";
import type {
  AttemptFacts,
  ContainersAfterTest,
  DrillOutcome,
  TestOutcome,
} from "../../observation/evidence/facts";
import { strayTasksText, taskTotal } from "../../report/agents";
import { badTests, caseLine, skippedCases, unrunCases } from "../../report/summary";
import { oneLine } from "../../report/text";
import { otherContents } from "./other-contents";
import type { VerdictPolicy } from "../../worker/protocol";

export interface Doubt {
  /**
   * `against`: we saw something fail, and no setting accepts that. `untested`: the facts show that the test did not
   * run. `unverified`: some facts are missing.
   */
  readonly kind: "against" | "untested" | "unverified";
  readonly lines: readonly string[];
  /** A narrower setting than `untested: warn` that accepts this doubt, and where to write it. */
  readonly acceptedBy?: string;
  /** Set if the file has that setting, but the cell keeps its mark. */
  readonly isAccepted?: boolean;
}

/** Lists the doubts about a test that exited with 0, the most serious first. */
export function doubtsAbout(test: TestOutcome, facts: AttemptFacts, policy: VerdictPolicy): Doubt[] {
  const { drill, containers, agents } = facts;
  return [
    ...failedCases(test),
    ...crashedContainers(containers),
    ...otherContents(facts).map((lines): Doubt => ({ kind: "unverified", lines })),
    ...unverifiedClaims(drill),
    ...missingFaults(drill),
    ...otherMesos(test, policy),
    ...otherAgents(agents, policy),
    ...(policy.framework === false
      ? []
      : [...missingCases(test), ...missingRequests(test, policy, containers)]),
    ...missingResults(test, policy),
  ];
}

/** Maven's `testFailureIgnore`, for example, hides failed test cases from the exit code. */
function failedCases({ tests }: TestOutcome): Doubt[] {
  const bad = (tests?.failures ?? 0) + (tests?.errors ?? 0);
  if (bad === 0) return [];
  const what = `the test exited with code 0, but its JUnit files report ${bad} that did not pass`;
  return [{ kind: "against", lines: [what, ...badTests({ tests }).slice(0, 1)] }];
}

/** A test need not notice that the scheduler or its database has crashed. */
function crashedContainers(containers: ContainersAfterTest | undefined): Doubt[] {
  if (containers === undefined) return [];
  if ("gap" in containers)
    return [
      { kind: "unverified", lines: ["could not observe your containers after the test", containers.gap] },
    ];
  return containers.troubled.map(({ key, trouble, lastLines }) => ({
    kind: "against",
    lines: [
      `your container ${key} ${trouble}, although the test passed`,
      ...lastLines.map((line) => `| ${clip(line, 200)}`),
    ],
  }));
}

/** A claim that could not be checked may hide a failure. One that does not apply, or is waived, cannot. */
function unverifiedClaims(drill: DrillOutcome | undefined): Doubt[] {
  const doubt = drillDoubt(drill?.result);
  if (doubt === undefined) return [];
  return [{ kind: "unverified", lines: [doubt.text], acceptedBy: waiver(doubt.claims) }];
}

/** A sweep shows nothing about a moment at which it caused no fault. */
function missingFaults(drill: DrillOutcome | undefined): Doubt[] {
  const { absent, coverage } = drill ?? {};
  const doubt = {
    kind: "unverified",
    acceptedBy: waiver(["coverage"]),
    isAccepted: coverage === "waived",
  } as const;
  if (absent !== undefined) {
    const remedy = doubt.isAccepted ? [] : ["have the test cause the same messages in every run"];
    return [{ ...doubt, lines: [`this step had no fault, because ${absent}`, ...remedy] }];
  }
  return coverage === "partial" ? [{ ...doubt, lines: ["the sweep leaves out launches or kills"] }] : [];
}

function waiver(ids: readonly string[]): string {
  return `waive: [${ids.join(", ")}] in the drill`;
}

/** Beside another master, a request to ours may be a mere health check. Only a framework shows which Mesos was tested. */
function otherMesos({ otherMasters, contact }: TestOutcome, { service }: VerdictPolicy): Doubt[] {
  const { names = [], gap } = otherMasters ?? {};
  if (contact === "framework") return [];
  if (names.length > 0)
    return [
      {
        kind: contact === "none" ? "untested" : "unverified",
        lines: otherMasterLines(names, contact, service?.name),
      },
    ];
  const what = "could not observe whether one of your containers is a Mesos master";
  return gap === undefined ? [] : [{ kind: "unverified", lines: [what, gap] }];
}

/** A task on an agent of another version shows nothing about the version that the cell names. */
function otherAgents(agents: AttemptFacts["agents"] = [], { allow = [] }: VerdictPolicy): Doubt[] {
  const text = strayTasksText(agents);
  if (text === undefined || allow.includes(otherAgentRule.id)) return [];
  const isAll = taskTotal(agents.filter(({ otherVersion }) => otherVersion)) === taskTotal(agents);
  return [
    {
      kind: isAll ? "untested" : "unverified",
      lines: [
        text,
        "if a Compose service is that agent, list it under containers.agents, so that ours replace it",
      ],
      acceptedBy: `allow: [${otherAgentRule.id}] under cluster`,
    },
  ];
}

/** A build tool that skips every test also exits with 0, so a pass needs a test case that ran. */
function missingCases({ tests, unread }: TestOutcome): Doubt[] {
  if ((tests?.total ?? 0) !== unrunCases(tests)) return [];
  if (unread.length > 0) return [{ kind: "unverified", lines: ["could not tell whether any test case ran"] }];
  if (tests === undefined) return [];
  const why =
    tests.total === 0 ? "its JUnit files list none" : `${tests.total} of ${tests.total} were skipped`;
  return [{ kind: "untested", lines: [`no test case ran: ${why}`, ...skipReason(tests)] }];
}

/** A cached test also exits with 0, so a pass needs a request to the cluster. */
function missingRequests(
  test: TestOutcome,
  { service }: VerdictPolicy,
  containers: ContainersAfterTest | undefined,
): Doubt[] {
  const { reach, tests } = test;
  const { reached = [], clients = [] } = reach.containers ?? {};
  // A scheduler in a container subscribes whatever the command does, and may do so after the command has begun.
  const contact = clients.length > 0 ? undefined : (test.commandContact ?? test.contact);
  if (reach.seen || contact === "framework") return [];
  if (reach.gap !== undefined)
    return [
      { kind: "unverified", lines: ["could not observe whether the test reached its cluster", reach.gap] },
    ];
  // If every case was skipped, `missingCases` has quoted the reason.
  const skipped = tests?.total === unrunCases(tests) ? [] : skipReason(tests);
  return [
    {
      kind: "untested",
      lines: [noContact(reached), ...skipped, ...(service ? [] : serviceRemedy(clients, containers))],
    },
  ];
}

function skipReason(tests: TestOutcome["tests"]): string[] {
  const explained = skippedCases(tests ?? null).find(({ message, detail }) => message + detail !== "");
  return explained === undefined ? [] : [`it skipped ${oneLine(caseLine(explained), 200)}`];
}

/** A command may only wait for a container that has the real test. */
function serviceRemedy(clients: readonly string[], containers: ContainersAfterTest | undefined): string[] {
  const finished = containers !== undefined && "finished" in containers ? containers.finished : [];
  const key = clients.find((one) => finished.includes(one));
  if (key === undefined) return [];
  return [
    `requests from your container ${key} do not count; if it is the test, write test: { service: ${key} }`,
  ];
}

/** @param reached the keys of the user's containers that the test did reach */
function noContact(reached: readonly string[]): string {
  if (reached.length === 0) return "the test reached no node of its cluster";
  const which = `${plural(reached.length, "container")} ${reached.join(", ")}`;
  return `the test reached only your ${which}, which did not contact Mesos`;
}

/** Results that are missing may hide a failure. */
function missingResults({ tests, unread }: TestOutcome, { junit, service }: VerdictPolicy): Doubt[] {
  if (unread.length > 0) {
    const files = unread.map(({ file, reason }) => `${file} ${reason}`);
    return [{ kind: "unverified", lines: ["some JUnit results are missing", ...files] }];
  }
  if (junit === undefined || tests !== undefined) return [];
  return [{ kind: "unverified", lines: [`no JUnit file matches ${service?.junit ?? junit}`] }];
}
