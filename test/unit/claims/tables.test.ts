// The corners of each claim, a row for each. claims.test.ts has the usual drills.
import assert from "node:assert/strict";
import { noHistory, withNoResponse, withObservation } from "../../../automation/drills/claims/history";
import { awaitedClaim, judgeClaims, judgeOutcome } from "../../../automation/drills/claims/judge";
import { Ledger } from "../../../automation/drills/claims/ledger";
import type { Claim } from "../../../automation/report/run-report";
import { at, framework, scene, type Step, task, verdict } from "./scene";
import {
  acknowledge,
  call,
  event,
  exchangeOf,
  request,
  response,
  type Sent,
  subscribe,
  update,
} from "./wire";

type Row = [
  what: string,
  drill: Parameters<typeof scene>[0],
  steps: Step[],
  options: Parameters<typeof scene>[2],
  expected: string | RegExp,
];

function table(id: Claim["id"], rows: readonly Row[]): void {
  describe(`the claim "${id}"`, () => {
    for (const [what, drill, steps, options, expected] of rows)
      it(what, () => {
        if (typeof expected === "string") assert.equal(verdict(id, drill, steps, options), expected);
        else assert.match(verdict(id, drill, steps, options), expected);
      });
  });
}

const web = framework();
const away = framework({}, { connected: false });
const back = framework({}, { reregistered_time: { nanoseconds: 2 } });
const db = framework({ id: "f2", name: "db" });
const successor = framework({ id: "f3" });
const ofDb = { framework_id: { value: "f2" } };
const before: Step = { second: -1, frameworks: [web], tasks: [task("a.1")] };
const after = (step: Partial<Step>, second = 6): Step => ({ ...before, second, ...step });
const gone = after({ frameworks: [], removed: [web], tasks: [] }, 7);
const missing = "packets were lost";
const stay = "keep it running until the drill is over";
const because = (reason: string, source = "SOURCE_MASTER") => ({
  statuses: [{ reason: "OLD" }, {}, { reason, source }],
});

table("leader", [
  [
    "blames the cluster if its leader never answered",
    "leader-dies",
    [],
    {},
    /^failed: master-1 leads, but has not answered/,
  ],
  ["needs no state from an old master", "leader-dies", [], { version: "1.1.0" }, "passed: master-1 leads"],
  [
    "holds if no master had answered before the fault",
    "leader-dies",
    [after({})],
    {},
    /^passed: master-1 took over 6\.0 s/,
  ],
]);

table("whole", [["holds if nothing is missing", "leader-dies", [before], {}, "passed: every node is ready"]]);

table("subscription", [
  [
    "does not apply to a framework that came later",
    "leader-dies",
    [after({})],
    {},
    "skipped: no framework of the test was subscribed when the fault began",
  ],
  ["does not apply if no scheduler could be killed", "scheduler-dies", [], {}, /^skipped/],
  [
    "needs only one scheduler to be hit",
    "scheduler-dies",
    [{ ...before, frameworks: [web, db] }, after({ frameworks: [back, db] })],
    {},
    /^passed: web subscribed again/,
  ],
  [
    "fails for a framework that ended, without a record",
    "agent-restarts",
    [before, gone],
    { missing },
    `failed: web ended during the drill; ${stay}`,
  ],
  [
    "holds without a record if it subscribed again",
    "agent-restarts",
    [before, after({ frameworks: [back] })],
    { missing },
    /^passed: web subscribed again/,
  ],
  [
    "holds without a record if it stayed",
    "agent-restarts",
    [before, after({})],
    { missing },
    "passed: web stayed subscribed",
  ],
  [
    "names a successor of a removed framework",
    "agent-restarts",
    [before, { ...gone, frameworks: [successor] }],
    {},
    /^failed: Mesos removed web, and a framework of that name .*subscribe with the old id$/,
  ],
  [
    "names a teardown, even with a successor",
    "agent-restarts",
    [before, { ...gone, frameworks: [successor] }],
    { wire: [call(6, "TEARDOWN")] },
    `failed: web was torn down during the drill; ${stay}`,
  ],
  [
    "allows a second framework of the same name",
    "agent-restarts",
    [before, after({ frameworks: [web, successor] })],
    {},
    "passed: web stayed subscribed",
  ],
  [
    "takes no other name for a successor",
    "connection-cut",
    [before, after({ frameworks: [away, db] })],
    {},
    /^failed: web did not subscribe again; when/,
  ],
  [
    "expects a lost message to disconnect a framework",
    "message-lost",
    [before, after({ frameworks: [away] })],
    {},
    /^failed: web did not subscribe again; when/,
  ],
  [
    "cannot be checked without a leader",
    "leader-dies",
    [before, after({ frameworks: [away] })],
    { after: { leader: undefined } },
    /: there is no leader to subscribe to$/,
  ],
  [
    "advises a new driver after a lost message",
    "message-lost",
    [before, after({ frameworks: [away] }), gone],
    { drivers: ["f1"] },
    /disconnected; start a new driver/,
  ],
  [
    "advises an HTTP framework a longer timeout",
    "message-lost",
    [before, after({ frameworks: [away] }), gone],
    {},
    /disconnected; set a failover_timeout/,
  ],
  [
    "advises a driver that too after another fault",
    "connection-cut",
    [before, after({ frameworks: [away] }), gone],
    { drivers: ["f1"] },
    /disconnected; set a failover_timeout/,
  ],
]);

const lost = after({ tasks: [], completed: [task("a.1", "LOST", 1, because("REASON_X"))] });
const killed = (reason: string): Step[] => [
  before,
  after({ frameworks: [away] }),
  { ...gone, completed: [task("a.1", "KILLED", 1, because(reason))] },
];
const onAgent = (...tasks: ReturnType<typeof task>[]) => ({
  after: {
    agentTasks: new Map([
      ["agent-1", tasks],
      ["agent-2", []],
    ]),
  },
});
const unaware = { frameworks: [framework({ aware: false })] };

table("tasks", [
  [
    "counts the tasks",
    "leader-dies",
    [{ ...before, tasks: [task("a.1"), task("a.2")] }],
    {},
    "passed: 0 of 2 running tasks lost",
  ],
  [
    "gives the last reason of a loss",
    "leader-dies",
    [before, lost],
    {},
    "failed: task a.1 became TASK_LOST (REASON_X); see the log of agent-1 and the task's sandbox",
  ],
  [
    "excuses a framework that is not partition-aware only in a partition",
    "agent-restarts",
    [
      { ...before, ...unaware },
      { ...lost, ...unaware },
    ],
    {},
    /^failed/,
  ],
  [
    "does not forget a loss if the task runs again",
    "leader-dies",
    [before, lost, after({}, 7)],
    {},
    /^failed: task a\.1 became TASK_LOST/,
  ],
  [
    "fails for a task on an unknown agent",
    "agent-lost",
    [{ ...before, tasks: [task("a.1", "RUNNING", 9)] }, after({ tasks: [task("a.1", "LOST", 9)] })],
    {},
    /^failed: .* TASK_LOST; see the log of its agent/,
  ],
  [
    "blames a failover timeout",
    "leader-dies",
    killed("REASON_FRAMEWORK_REMOVED"),
    {},
    "failed: Mesos killed task a.1 when it removed web; set a failover_timeout longer than 60 s",
  ],
  [
    "does not blame the test for Marathon's timeout",
    "leader-dies",
    killed("REASON_FRAMEWORK_REMOVED"),
    { earlier: { frameworks: ["f1"], tasks: [] } },
    /removed web; see the log of the leading master$/,
  ],
  ["holds if the task had been killed for another reason", "leader-dies", killed("REASON_X"), {}, /^passed/],
  [
    "looks for the very task on its agent",
    "leader-dies",
    [before, after({ tasks: [] })],
    onAgent(task("b.1")),
    /^failed: task a\.1 vanished/,
  ],
  [
    "believes an agent that has lost it",
    "leader-dies",
    [before, after({ tasks: [] })],
    onAgent(task("a.1", "GONE", 1, because("REASON_X"))),
    /^failed: task a\.1 became TASK_GONE \(REASON_X\)/,
  ],
  [
    "needs no reason from that agent",
    "leader-dies",
    [before, after({ tasks: [] })],
    onAgent(task("a.1", "GONE")),
    /became TASK_GONE; see/,
  ],
  [
    "blames the framework's own executor",
    "agent-restarts",
    [
      {
        ...before,
        tasks: [task("a.1", "RUNNING", 1, { executor_id: { value: "e" } })],
        executors: [{ executor_info: { executor_id: { value: "e" }, framework_id: { value: "f1" } } }],
      },
      after({ tasks: [task("a.1", "LOST", 1, because("REASON_EXECUTOR_TERMINATED"))] }),
    ],
    {},
    /because its executor e did not survive; an executor must keep running/,
  ],
]);

const unreachable = (second: number): Step =>
  after({ tasks: [], unreachable: [task("a.1", "UNREACHABLE")] }, second);
const fine = (tasks: string) =>
  `passed: the agents run ${tasks} of the test, and none is orphaned or already replaced`;

table("strays", [
  [
    "counts only running tasks",
    "leader-dies",
    [before, after({ tasks: [task("a.1"), task("a.2", "STAGING")] })],
    {},
    fine("1 task"),
  ],
  [
    "cannot judge a task or framework that no master listed",
    "leader-dies",
    [before],
    onAgent(task("x.1"), task("y.1", "RUNNING", 1, ofDb)),
    fine("2 tasks"),
  ],
  [
    "blames the cluster for a task of a removed framework",
    "leader-dies",
    [before, after({ frameworks: [away] }), gone],
    onAgent(task("a.1")),
    /although Mesos removed its framework/,
  ],
  [
    "ignores a loss from before the fault",
    "leader-dies",
    [{ ...before, second: -3 }, unreachable(-2), before, after({ tasks: [task("a.1"), task("a.2")] })],
    {},
    fine("2 tasks"),
  ],
  [
    "takes no other framework's task for a replacement",
    "agent-partitioned",
    [
      before,
      unreachable(2),
      after({ frameworks: [web, db], tasks: [task("a.1"), task("a.2", "RUNNING", 2, ofDb)] }),
    ],
    {},
    fine("2 tasks"),
  ],
  [
    "finds a replacement that came with the loss",
    "agent-partitioned",
    [
      before,
      { ...unreachable(2), tasks: [task("a.2", "RUNNING", 2)] },
      after({ tasks: [task("a.1"), task("a.2", "RUNNING", 2)] }),
    ],
    {},
    /^failed: .*next to the later task a\.2 of the same name/,
  ],
]);

const sent = update(6, "a.1", "RUNNING");
const anonymous = { ...sent, framework: undefined } as unknown as Sent;
const twins = (agent: number, frameworks = [web, db]): Step[] => [
  before,
  after({ frameworks, tasks: [task("a.1"), task("a.1", "RUNNING", agent, ofDb)] }, 9),
];
const nothingDue = "passed: no acknowledgement fell due during the drill";
const dbAway = { ...db, connected: false };

table("updates", [
  [
    "does not apply without a subscriber",
    "leader-dies",
    [before, after({ frameworks: [away] }, 9)],
    { wire: [sent] },
    "skipped: no framework of the test is subscribed, so none receives updates",
  ],
  [
    "ignores an update for a disconnected framework",
    "leader-dies",
    twins(2, [web, dbAway]),
    { wire: [{ ...sent, framework: "f2" }], after: { at: at(20) } },
    nothingDue,
  ],
  [
    "counts the acknowledgements of any framework",
    "leader-dies",
    twins(2),
    { wire: [sent, acknowledge(6, "a.1", "RUNNING")] },
    /^passed: no missing/,
  ],
  [
    "finds an update's framework by its task and agent",
    "leader-dies",
    twins(2),
    { wire: [anonymous], after: { at: at(20) } },
    /^failed: Mesos still waits for web/,
  ],
  [
    "blames neither of two that have such a task",
    "leader-dies",
    twins(1, [web, dbAway]),
    { wire: [anonymous], after: { at: at(20) } },
    /^skipped: .*it is not known which framework got TASK_RUNNING of task a\.1$/,
  ],
  [
    "believes the record about an update's framework",
    "leader-dies",
    twins(1),
    { wire: [sent], after: { at: at(20) } },
    /^failed: Mesos still waits for web/,
  ],
  [
    "needs a leader for its counters",
    "leader-dies",
    [before],
    { missing, after: { leader: undefined, unacknowledged: 0 } },
    `skipped: could not be checked: ${missing}`,
  ],
]);

describe("the judge of claims", () => {
  const facts = scene("leader-dies", [before]);

  it("has a title for each claim", () => {
    const claims = [...judgeClaims(facts), judgeOutcome({ outcome: "passed", message: "" }, facts)];
    assert.equal(claims.map(({ id }) => id).join(), "leader,subscription,tasks,updates,strays,whole,outcome");
    for (const { id, title } of claims) assert.match(title, /^\w+ \w+ \w+/, id);
  });

  for (const [finding, message] of [
    [{ outcome: "passed", message: "m" }, "waived; it held: m"],
    [{ outcome: "failed", message: "m", blame: "cluster" }, "waived; it did not hold: m"],
    [{ outcome: "skipped", message: "m", unverified: true }, "waived; it was not checked: m"],
  ] as const)
    it(`turns a claim that has ${finding.outcome} into a mere note if it is waived`, () => {
      const { title: _, ...claim } = judgeOutcome(finding, { ...facts, waive: ["outcome"] });
      assert.deepEqual(claim, { id: "outcome", outcome: "skipped", waived: true, message });
    });

  const disconnected = [before, after({ frameworks: [away], tasks: [task("a.1", "FINISHED")] })];
  for (const [what, steps, options, during, afterwards] of [
    [
      "a leader, even if that is waived",
      [before],
      { waive: ["leader"], after: { leader: undefined } },
      "leader",
      "leader",
    ],
    ["a subscription, but only during the test", disconnected, {}, "subscription", undefined],
    ["no waived subscription", disconnected, { waive: ["subscription"] }, undefined, undefined],
    ["no lost task", [before, lost], {}, undefined, undefined],
  ] as const)
    it(`waits for ${what}`, () => {
      const seen = scene("leader-dies", steps, options);
      assert.deepEqual(
        [false, true].map((hasEnded) => awaitedClaim(seen, hasEnded)?.id),
        [during, afterwards],
      );
    });

  it("reports the most serious finding, and counts those with its outcome", () => {
    const strays = (...tasks: ReturnType<typeof task>[]): string => {
      const later = { ...gone, frameworks: [dbAway] };
      const agentTasks = new Map([["agent-1", tasks]]);
      return verdict("strays", "leader-dies", [{ ...before, frameworks: [web, db] }, later], {
        after: { agentTasks },
      });
    };
    const unowned = task("b.1", "RUNNING", 1, ofDb);
    assert.match(
      strays(unowned, task("a.1")),
      /^failed: task a\.1 .* removed its framework; .* \(and 1 more\)$/,
    );
    assert.match(strays(unowned), /^failed: task b\.1 .* down$/);
    assert.match(strays(), /^skipped: .* agent-2 did not answer GET_STATE$/);
  });

  for (const [role, version, expected] of [
    ["master", "1.1.0", "skipped"],
    ["master", "my-build", "passed"],
    ["master", undefined, "passed"],
    ["agent", "1.1.0", "passed"],
  ] as const)
    it(`has ${expected} the claim "tasks" with the ${role} ${version}`, () => {
      const nodes = facts.nodes.map((node) => (node.key === `${role}-2` ? { ...node, version } : node));
      assert.equal(judgeClaims({ ...facts, nodes }).find(({ id }) => id === "tasks")?.outcome, expected);
    });
});

describe("the history of a drill", () => {
  const seconds = (time: number): number => (time - at(0)) / 1000;
  const silence = (master: string): Step => ({ second: 1, master, silent: true });
  const elected = after({ master: "master-2" });

  for (const [what, steps, leaders, changes] of [
    ["repeats nothing", [after({})], "master-1 -1", "subscribed -1"],
    ["ignores a silent standby", [silence("master-2"), after({})], "master-1 -1", "subscribed -1"],
    [
      "keeps a subscription through a leader's silence",
      [silence("master-1"), after({})],
      "master-1 -1, none 1, master-1 6",
      "subscribed -1",
    ],
    [
      "ends it at the silence if another takes over",
      [silence("master-1"), elected],
      "master-1 -1, none 1, master-2 6",
      "subscribed -1, disconnected 1, subscribed 6",
    ],
    [
      "ends it at the election without a silence",
      [elected],
      "master-1 -1, master-2 6",
      "subscribed -1, disconnected 6, subscribed 6",
    ],
    [
      "leaves a removed framework removed",
      [gone, { second: 8, master: "master-2" }],
      "master-1 -1, master-2 8",
      "subscribed -1, removed 7",
    ],
    [
      "sees a new registration",
      [after({ frameworks: [framework({}, { registered_time: { nanoseconds: 5 } })] })],
      "master-1 -1",
      "subscribed -1, subscribed 6",
    ],
    [
      "adds a last subscription that it missed",
      [{ ...gone, removed: [back, db] }],
      "master-1 -1",
      "subscribed -1, subscribed 7, removed 7",
    ],
    [
      "invents none for a framework that never subscribed to this leader",
      [{ ...gone, removed: [{ framework_info: web.framework_info }] }],
      "master-1 -1",
      "subscribed -1, removed 7",
    ],
  ] as const)
    it(what, () => {
      const { history } = scene("leader-dies", [before, ...steps]);
      assert.equal(
        history.leaders.map((one) => `${one.master ?? "none"} ${seconds(one.at)}`).join(", "),
        leaders,
      );
      const all = [...history.frameworks.values()].flatMap((one) => one.changes);
      assert.equal(all.map((one) => `${one.state} ${seconds(one.at)}`).join(", "), changes);
    });

  it("has each state of a task once, and no task that had ended before it was seen", () => {
    const killing = after({ tasks: [task("a.1", "KILLING")], completed: [task("old.1", "LOST")] });
    const { history } = scene("leader-dies", [before, after({}, 1), killing, killing, gone, gone]);
    const states = [...history.tasks.values()].map(({ changes }) => changes.map(({ state }) => state).join());
    assert.deepEqual(states, ["TASK_RUNNING,TASK_KILLING,unknown"]);
  });

  it("accepts the fields that Mesos leaves out", () => {
    const observe = (state: object) => withObservation(noHistory, { at: 1, master: "m", term: "t", state });
    assert.deepEqual(observe({}), { ...noHistory, leaders: [{ at: 1, master: "m", term: "t" }] });
    assert.equal(withNoResponse(noHistory, "m", 1), noHistory);
    const infos = [
      { name: "a" },
      { name: "b", id: { value: "b" }, capabilities: [{ type: "GPU_RESOURCES" }] },
    ];
    const { frameworks, tasks, agents } = observe({
      get_agents: { agents: [{ agent_info: {} }] },
      get_frameworks: { frameworks: infos.map((info) => ({ framework_info: info, connected: true })) },
      get_tasks: { tasks: [{ task_id: { value: "t" }, framework_id: { value: "b" }, statuses: [] }] },
    });
    assert.deepEqual(
      [...frameworks].map(([id, one]) => [id, one.partitionAware]),
      [
        ["", false],
        ["b", false],
      ],
    );
    assert.partialDeepStrictEqual([...tasks.values()], [{ name: "", agent: "" }]);
    assert.deepEqual([...agents], [["", ""]]);
  });
});

describe("the ledger of acknowledgements", () => {
  function duties(wire: readonly Sent[]) {
    const ledger = new Ledger();
    for (const message of exchangeOf(at(0), wire).messages) ledger.add(message);
    return ledger.duties();
  }
  const answer = acknowledge(6, "a.1", "RUNNING");
  const reply = (status: number) => response(6, "ACKNOWLEDGE", status);
  const ids = { task_id: { value: "a.1" }, uuid: btoa("a.1 RUNNING") };

  for (const [what, wire, open, acknowledged] of [
    ["counts a repetition", [sent, { ...sent, second: 9 }], "since 6, 2 times", 0],
    [
      "starts again with a new leader",
      [sent, { ...sent, second: 9, master: "master-2" }],
      "since 9, 1 times",
      0,
    ],
    [
      "keeps an update through other messages",
      [sent, event(7, "HEARTBEAT"), call(7, "SUBSCRIBED")],
      "since 6, 1 times",
      0,
    ],
    [
      "keeps it if another framework subscribes",
      [sent, ...subscribe(7, "db", { framework: "f2" })],
      "since 6, 1 times",
      0,
    ],
    ["drops it if it may be that framework's", [anonymous, ...subscribe(7)], "", 0],
    [
      "counts each acknowledgement",
      [sent, answer, reply(202), update(7, "b", "RUNNING"), acknowledge(7, "b", "RUNNING")],
      "",
      2,
    ],
    ["takes one without an agent", [sent, call(6, "ACKNOWLEDGE", ids)], "", 1],
    [
      "takes any agent for an update without one",
      [update(6, "a.1", "RUNNING", { agent_id: undefined }), answer],
      "",
      1,
    ],
    ["reopens an update after a 400", [sent, answer, reply(400)], "since 6, 1 times, refused with 400", 0],
    ["does not reopen it after a 500", [sent, answer, reply(500)], "", 1],
    ["ignores the refusal of an unknown one", [answer, reply(400)], "", 0],
    ["expects no response for a driver", [sent, { ...answer, protocol: "libmesos" }, reply(400)], "", 1],
    [
      "reopens an update that comes again after two seconds",
      [sent, answer, { ...sent, second: 8 }],
      "since 8, 1 times",
      1,
    ],
  ] as const)
    it(what, () => {
      const found = duties(wire);
      const texts = found.open.map(
        ({ since, timesSent, refusal }) =>
          `since ${(since - at(0)) / 1000}, ${timesSent} times${refusal ? `, refused with ${refusal}` : ""}`,
      );
      assert.deepEqual([texts.join(), found.acknowledged.get("f1") ?? 0], [open, acknowledged]);
    });

  for (const [what, wire, expected] of [
    ["a call", [call(1, "TEARDOWN")], ["f1"]],
    ["an operator's form", request(1, "POST /teardown", 200, "frameworkId=f2"), ["f2"]],
    [
      "an operator's call",
      request(1, "TEARDOWN", 200, { teardown: { framework_id: { value: "f3" } } }),
      ["f3"],
    ],
    [
      "no other message",
      [call(1, "KILL"), response(1, "TEARDOWN", 202), ...request(1, "GET /teardown/help", 200)],
      [],
    ],
  ] as const)
    it(`sees a teardown in ${what}`, () => assert.deepEqual([...duties(wire).tornDown], expected));
});
