import assert from "node:assert/strict";
import { clusterNotReady } from "../../../automation/drills/moment";
import { otherMasterLines, ranOwnMaster } from "../../../automation/observation/evidence/causes/other-master";
import { standingOf } from "../../../automation/report/summary";
import { judgeAttempt, outcomeOf, withCleanup } from "../../../automation/runs/cell/judge";
import { casesWith, factsOf, lenient, plain, strict } from "./attempt-facts";

/** The standings by default, with `--strict`, with `untested: warn`, and with both. */
const expectations = {
  passes: "passed 0, passed 0, passed 0, passed 0",
  fails: "failed 5, failed 5, failed 5, failed 5",
  "is untested": "failed 5, failed 5, untested 0, untested 0",
  "is unverified": "failed 5, failed 5, unverified 0, unverified 0",
  "is unverified, but accepted": "unverified 0, unverified 0, unverified 0, unverified 0",
  "is flaky": "flaky 0, flaky 5, flaky 0, flaky 5",
  "is not ready": "not-ready 4, not-ready 4, not-ready 4, not-ready 4",
  "lacks a prerequisite": "error 3, error 3, error 3, error 3",
};

/** The reason is that with `untested: warn`. By default, a cell that fails for lack of evidence adds `accept` to it. */
type Row = [
  what: string,
  facts: object,
  expected: keyof typeof expectations,
  reason: string | RegExp,
  policy?: object,
  accept?: string,
];

function table(title: string, rows: readonly Row[]): void {
  describe(title, () => {
    for (const [what, facts, expected, reason, policy, accept = "untested: warn under test"] of rows)
      it(`${expected} if ${what}`, () => {
        const judged = [plain, strict, lenient, { ...lenient, strict: true }].map((one) =>
          judgeAttempt({ ...factsOf(), ...facts }, { ...one, ...policy }),
        );
        assert.equal(
          judged.map((one) => `${standingOf(one)} ${one.exitCode}`).join(", "),
          expectations[expected],
        );
        const [byDefault, , accepted] = judged.map((one) => one.reason);
        if (typeof reason === "string") assert.equal(accepted, reason);
        else assert.match(accepted!, reason);
        const lacksEvidence = expected === "is untested" || expected === "is unverified";
        assert.equal(byDefault, lacksEvidence ? `${accepted}\nto accept that, write ${accept}` : accepted);
      });
  });
}

const noNode = "the test reached no node of its cluster";
const idle = { reach: { seen: false } };
const unseen = { reach: { seen: false, gap: "test.record is false" } };

table("a cell whose test exited with 0", [
  ["it reached Mesos", {}, "passes", ""],
  ["it reached no node", factsOf(idle), "is untested", noNode],
  ["it only replayed its JUnit files", factsOf({ ...idle, tests: casesWith() }), "is untested", noNode],
  [
    "it need not reach Mesos",
    factsOf({ ...idle, tests: casesWith({ skipped: 3 }) }),
    "passes",
    "",
    { framework: false },
  ],
  [
    "its requests could not be observed",
    factsOf(unseen),
    "is unverified",
    "could not observe whether the test reached its cluster\ntest.record is false",
  ],
  ["only Mesos saw its framework", factsOf({ ...unseen, contact: "framework" }), "passes", ""],
  [
    "it had a framework only in another cell",
    { ...factsOf({ contact: "none" }), frameworkSeen: true },
    "is untested",
    /^may not have been tested\n/,
  ],
]);

const onAgents = (...otherVersion: boolean[]) => ({
  agents: otherVersion.map((other, i) => ({
    name: `agent-${i}`,
    version: other ? "1.4.3" : "1.11.0",
    tasks: 1,
    ...(other && { foreign: true, otherVersion: true }),
  })),
});
const allowing = "allow: [task-on-other-version] under cluster";

table("a cell with agents of another version", [
  ["all tasks ran there", onAgents(true), "is untested", /1\.4\.3/, {}, allowing],
  ["some did", onAgents(true, false), "is unverified", /1\.4\.3/, {}, allowing],
  ["its file allows that", onAgents(true), "passes", "", { allow: ["task-on-other-version"] }],
  ["it has a second doubt", { ...onAgents(true), ...factsOf(idle) }, "is untested", /1\.4\.3[^]*no node/],
]);

const names = ["mesos"];
const beside = (contact: "none" | "unknown", service?: string) =>
  otherMasterLines(names, contact, service).join("\n");
const unobserved = "could not observe whether one of your containers is a Mesos master\nno socket";
const blind = { names: [], gap: "no socket" };

table("a cell whose containers may include a Mesos master", [
  ["none is one", factsOf({ otherMasters: { names: [] }, contact: "none" }), "passes", ""],
  [
    "a framework used ours",
    factsOf({ otherMasters: { names }, contact: "framework" }),
    "passes",
    ranOwnMaster(names),
  ],
  [
    "a framework used ours, so a gap does not matter",
    factsOf({ otherMasters: blind, contact: "framework" }),
    "passes",
    "",
  ],
  [
    "no framework used ours",
    factsOf({ otherMasters: { names }, contact: "none" }),
    "is untested",
    beside("none"),
  ],
  [
    "that is not known",
    factsOf({ otherMasters: { names }, contact: "unknown" }),
    "is unverified",
    beside("unknown"),
  ],
  ["they were not observed", factsOf({ otherMasters: blind, contact: "none" }), "is unverified", unobserved],
  [
    "its test needs no framework",
    factsOf({ otherMasters: blind }),
    "is unverified",
    unobserved,
    { framework: false },
  ],
  [
    "its test is a service",
    factsOf({ otherMasters: { names }, contact: "none" }),
    "is untested",
    beside("none", "it"),
    { service: { name: "it" } },
  ],
]);

const reaching = (reached: string[], clients: string[] = []) =>
  factsOf({ reach: { seen: false, containers: { reached, clients } } });
const finished = { containers: { troubled: [], finished: ["it"] } };

table("a cell with the user's containers", [
  [
    "they could not be observed",
    { containers: { gap: "no socket" } },
    "is unverified",
    "could not observe your containers after the test\nno socket",
  ],
  [
    "one crashed",
    { containers: { troubled: [{ key: "db", trouble: "exited with code 1", lastLines: ["full"] }] } },
    "fails",
    "your container db exited with code 1, although the test passed\n| full",
  ],
  [
    "the test reached only one",
    reaching(["db"]),
    "is untested",
    "the test reached only your container db, which did not contact Mesos",
  ],
  ["the test reached only two", reaching(["a", "b"]), "is untested", /only your containers a, b, which/],
  [
    "only one that still runs reached Mesos",
    { ...reaching([], ["web"]), ...finished },
    "is untested",
    noNode,
  ],
  [
    "only one that has finished reached Mesos",
    { ...reaching([], ["web", "it"]), ...finished },
    "is untested",
    `${noNode}\nrequests from your container it do not count; if it is the test, write test: { service: it }`,
  ],
  [
    "that happens although the test is a service",
    { ...reaching([], ["it"]), ...finished },
    "is untested",
    noNode,
    { service: { name: "web" } },
  ],
]);

const unread = [{ file: "a.xml", reason: "is empty" }];
const rerun = { suite: "", classname: "", seconds: 1, detail: "", outcome: "passed", message: "" } as const;

const failure = "the test exited with code 0, but its JUnit files report 1 that did not pass";
const skip = { ...rerun, name: "launch", outcome: "skipped", message: "no MESOS_URL" } as const;

table("a cell with JUnit files", [
  ["a test case failed", factsOf({ tests: casesWith({ failures: 1 }) }), "fails", failure],
  ["a test case had an error", factsOf({ tests: casesWith({ errors: 1 }) }), "fails", failure],
  [
    "one failed in a test without a framework",
    factsOf({ tests: casesWith({ failures: 1 }) }),
    "fails",
    failure,
    { framework: false },
  ],
  [
    "one failed, and evidence is missing too",
    factsOf({ ...idle, tests: casesWith({ failures: 1 }) }),
    "fails",
    `${failure}\n${noNode}`,
  ],
  ["some test cases were skipped", factsOf({ tests: casesWith({ skipped: 2 }) }), "passes", ""],
  [
    "all were skipped",
    factsOf({ ...idle, tests: casesWith({ skipped: 3, cases: [skip] }) }),
    "is untested",
    `no test case ran: 3 of 3 were skipped\nit skipped launch: no MESOS_URL\n${noNode}`,
  ],
  [
    "those that need Mesos were skipped",
    factsOf({ ...idle, tests: casesWith({ skipped: 1, cases: [skip] }) }),
    "is untested",
    `${noNode}\nit skipped launch: no MESOS_URL`,
  ],
  [
    "one of them could not be read",
    factsOf({ tests: casesWith(), unread }),
    "is unverified",
    "some JUnit results are missing\na.xml is empty",
  ],
  [
    "they list no test case",
    factsOf({ tests: casesWith({ total: 0 }) }),
    "is untested",
    "no test case ran: its JUnit files list none",
  ],
  [
    "none could be read",
    factsOf({ unread }),
    "is unverified",
    "could not tell whether any test case ran\nsome JUnit results are missing\na.xml is empty",
  ],
  ["they match test.junit", factsOf({ tests: casesWith() }), "passes", "", { junit: "*.xml" }],
  ["none was written", {}, "is unverified", "no JUnit file matches *.xml", { junit: "*.xml" }],
  [
    "its service wrote none",
    {},
    "is unverified",
    "no JUnit file matches /in/*.xml",
    { junit: "*.xml", service: { junit: "/in/*.xml" } },
  ],
  [
    "a test without a framework wrote none",
    {},
    "is unverified",
    "no JUnit file matches *.xml",
    { junit: "*.xml", framework: false },
  ],
  [
    "a test case was rerun",
    factsOf({
      tests: casesWith({
        flaky: 1,
        cases: [
          { ...rerun, name: "steady" },
          { ...rerun, name: "shaky", flaky: true },
        ],
      }),
    }),
    "is flaky",
    /^1 test case passed only on a rerun\nshaky/,
  ],
  [
    "the rerun test cases are not listed",
    factsOf({ tests: casesWith({ flaky: 2 }) }),
    "is flaky",
    "2 test cases passed only on a rerun",
  ],
]);

const steps = [{ text: "master-1 changes" }, { text: "agent-1 changes" }, { text: "agent-2 changes" }];
const upgrade = (more: object) => ({ upgrade: { to: "1.9.0", steps, over: true, ...more } });
const exited = "the test ended with exit code 1";

table("a cell with an upgrade", [
  ["it finished", upgrade({}), "passes", "also while its cluster changed to 1.9.0"],
  [
    "it had nothing to change",
    upgrade({ steps: steps.slice(2) }),
    "passes",
    "its cluster ran Mesos 1.9.0 from the start",
  ],
  [
    "the test ended first",
    upgrade({ over: false }),
    "fails",
    /finished\nkeep it running until the file "upgraded" .*\n.*: agent-2 changes \(step 3\)$/,
  ],
  [
    "the test failed before it",
    { ...factsOf({ code: 1 }), ...upgrade({ over: false, steps: [] }) },
    "fails",
    `${exited}\nthe upgrade had not begun`,
  ],
  [
    "it stopped, whatever the test says",
    { ...factsOf({ code: 1 }), ...upgrade({ failure: "no leader" }) },
    "is not ready",
    "the upgrade to 1.9.0 stopped: no leader",
  ],
  [
    "the framework's executor stopped it",
    upgrade({ failure: "t failed", byOwnExecutors: true }),
    "fails",
    /^the framework's own executor did not survive the upgrade to 1\.9\.0\nt failed\nan executor must/,
  ],
]);

const drill = (more: object) => ({ drill: { name: "agent-lost", steps: [], ...more } });
const claims = (...all: object[]) => ({ result: { claims: all } });
const lost = { id: "tasks", outcome: "failed", message: "t is lost" };
const early = "the test ended before the drill agent-lost was over";
const absent = "this step had no fault, because no KILL came";

table("a cell with a drill", [
  [
    "every claim held",
    drill({ ...claims({ id: "tasks", outcome: "passed" }), when: "{ call: KILL }" }),
    "passes",
    "",
  ],
  [
    "a claim did not hold, and the test failed",
    { ...factsOf({ code: 1 }), ...drill(claims(lost)) },
    "fails",
    `t is lost\n${exited}`,
  ],
  [
    "the outcome differs as well",
    { ...factsOf({ code: 1 }), ...drill(claims(lost, { ...lost, id: "outcome" })) },
    "fails",
    /^t is lost\n[^]*code 1$/,
  ],
  [
    "the test left the drill, which broke a claim",
    { ...factsOf({ code: 1 }), ...drill({ ...claims(lost), cutShort: true }) },
    "fails",
    `${exited}\nt is lost\n${early}`,
  ],
  [
    "the test timed out waiting for a claim",
    { ...factsOf({ timedOut: true }), ...drill({ ...claims(lost), cutShort: true }) },
    "fails",
    /^t is lost\nthe test timed out/,
  ],
  [
    "a fault at a message broke a claim",
    drill({ ...claims(lost), when: "{ call: KILL }" }),
    "fails",
    "t is lost\nto repeat agent-lost here, write when: { call: KILL }",
  ],
  [
    "the test failed before the fault",
    { ...factsOf({ code: 1 }), ...drill({ missed: "no task ran", when: "{}" }) },
    "fails",
    `${exited}\nthe drill agent-lost never began: no task ran`,
  ],
  [
    "the test passed too early",
    drill({ cutShort: true }),
    "fails",
    `${early}\nkeep it running until the file "drilled" appears in MESOS_MATRIX_OUT`,
  ],
  [
    "the test failed too early",
    { ...factsOf({ code: 1 }), ...drill({ cutShort: true }) },
    "fails",
    `${exited}\n${early}`,
  ],
  [
    "the cluster broke a claim, whichever files it had",
    { ...drill(claims({ ...lost, blame: "cluster" })), keptWriter: "a" },
    "is not ready",
    "t is lost",
  ],
  ["the cluster had no leader", drill({ missed: clusterNotReady }), "is not ready", /never began/],
  [
    "the fault could not be injected",
    drill({ error: "no iptables" }),
    "lacks a prerequisite",
    /could not be performed: no iptables$/,
  ],
  [
    "a claim could not be checked",
    drill(claims({ id: "tasks", outcome: "skipped", unverified: true, message: "is hidden" })),
    "is unverified",
    "the claim tasks is hidden",
    {},
    "waive: [tasks] in the drill",
  ],
  [
    "its message never came",
    drill({ absent: "no KILL came" }),
    "is unverified",
    `${absent}\nhave the test cause the same messages in every run`,
    {},
    "waive: [coverage] in the drill",
  ],
  [
    "its sweep is partial",
    drill({ coverage: "partial" }),
    "is unverified",
    "the sweep leaves out launches or kills",
    {},
    "waive: [coverage] in the drill",
  ],
  [
    "the user accepts that",
    drill({ absent: "no KILL came", coverage: "waived" }),
    "is unverified, but accepted",
    absent,
  ],
]);

const restarted = { engineStop: { kind: "restarted" } };
table("a cell whose engine stopped", [
  ["its test passed", restarted, "passes", ""],
  [
    "its test failed after a restart",
    { ...factsOf({ code: 1 }), ...restarted },
    "lacks a prerequisite",
    /engine restarted while/,
  ],
  [
    "it is still down",
    { ...factsOf({ code: 1 }), engineStop: { kind: "stopped" } },
    "lacks a prerequisite",
    /engine stopped while/,
  ],
  [
    "it is on a host",
    { ...factsOf({ code: 1 }), engineStop: { kind: "host" } },
    "lacks a prerequisite",
    /on a host became unreachable/,
  ],
]);

describe("a judged cell", () => {
  const passed = judgeAttempt(factsOf(), plain);

  it("counts as interrupted if the user interrupted its removal", () => {
    assert.deepEqual(withCleanup(passed, { kept: false, left: [], interrupted: false }), passed);
    assert.deepEqual(withCleanup(passed, { kept: false, left: [], interrupted: true }), {
      verdict: "interrupted",
      reason: "interrupted",
      exitCode: 130,
    });
  });

  it("names all that its removal left", () => {
    assert.equal(withCleanup(passed, { kept: false, left: ["a", "b"] }).reason, "could not be removed: a, b");
  });

  it("has nothing to keep or report if it had no cluster", () => {
    const facts = factsOf();
    const nothing = { builds: [], evidence: undefined, warnings: [], kept: false, left: [] };
    assert.deepEqual(outcomeOf(facts, plain), { facts, judged: passed, ...nothing });
  });
});

describe("the description of a test's failure", () => {
  const bad = (name: string, message = "", detail = "") =>
    ({ suite: "", classname: "", name, seconds: 1, outcome: "failed", message, detail }) as const;
  const failing = (...cases: ReturnType<typeof bad>[]) => ({ code: 1, tests: casesWith({ cases }) });

  for (const [what, test, expected] of [
    ["says if it did not run", undefined, "the test did not run"],
    [
      "quotes its last words after a timeout",
      { timedOut: true, message: "waiting" },
      "the test timed out after 9 s; it printed: waiting",
    ],
    ["marks a missing exit code", { code: undefined }, "the test ended with exit code ?"],
    ["names a test case that gives no reason", failing(bad("a")), `${exited}: a`],
    [
      "takes the reason from the console if no test case has one",
      { ...failing(bad("a"), bad("b")), message: "oh" },
      `${exited}: a: oh`,
    ],
    [
      "prefers the test cases if any has a message",
      { ...failing(bad("a"), bad("b", "no")), message: "oh" },
      `${exited}: a (and 1 more)`,
    ],
    [
      "prefers them if one has details",
      { ...failing(bad("a", "", "no")), message: "oh" },
      `${exited}: a: no`,
    ],
  ] as const)
    it(what, () => {
      const facts = { ...factsOf(), test: test && factsOf(test).test };
      assert.equal(judgeAttempt(facts, { ...plain, timeout: 9 }).reason, expected);
    });
});
