import assert from "node:assert/strict";
import { judgeClaims } from "../../../automation/drills/claims/judge";
import { tasksOfAgent } from "../../../automation/drills/claims/queries";
import { drillResult } from "../../../automation/drills/claims/result";
import { framework, scene, type Step, task, verdict } from "./scene";
import { call, type Sent } from "./wire";

const web = framework();
const away = framework({}, { connected: false, registered_time: { nanoseconds: 0 } });
const baseline: Step = { second: -1, frameworks: [web], tasks: [task("a.1")] };
const elected = (rest: Partial<Step>): Step[] => [
  baseline,
  { second: 0, silent: true },
  { second: 2.5, master: "master-2" },
  { second: 4, master: "master-2", tasks: [task("a.1")], ...rest },
];

describe("the cluster health check after a drill", () => {
  it("reports which master became the new leader, and when", () => {
    assert.equal(
      verdict("leader", "leader-dies", elected({})),
      "passed: master-2 took over 2.5 s after the fault began",
    );
  });

  it("does not mistake a slow response for an election", () => {
    const steps = [baseline, { second: 1, silent: true } as const, { ...baseline, second: 2 }];
    assert.equal(verdict("leader", "leader-freezes", steps), "passed: master-1 remained the leader");
    assert.equal(verdict("subscription", "leader-freezes", steps), "passed: web stayed subscribed");
  });

  it("ignores stale state from a former leader that was paused and then resumed", () => {
    const steps = [...elected({ frameworks: [away] }), { ...baseline, second: 5 }];
    assert.match(verdict("subscription", "leader-freezes", steps), /^failed: web did not subscribe again/);
  });

  it("blames the cluster, not the framework, if the leader or a node is missing", () => {
    const after = { leader: undefined, missing: ["agent-2 is registered"] };
    const steps = elected({ frameworks: [away] });
    assert.match(
      verdict("leader", "leader-dies", steps, { after }),
      /^failed: no master .* leader 6\.0 s after/,
    );
    assert.match(
      verdict("whole", "leader-dies", steps, { after }),
      /^failed: .* until agent-2 is registered/,
    );
    assert.match(verdict("subscription", "leader-dies", steps, { after }), /^skipped/);
  });

  it("skips the framework checks on Mesos versions before 1.2", () => {
    const outcomes = (...args: Parameters<typeof scene>) =>
      judgeClaims(scene(...args))
        .map((c) => c.outcome)
        .join(" ");
    const some = "passed skipped skipped skipped skipped passed";
    const steps = elected({ frameworks: [web] });
    assert.equal(outcomes("leader-dies", steps, { version: "1.1.3" }), some);
    assert.equal(outcomes("leader-dies", steps, { version: "1.2.0" }), some.replaceAll("skipped", "passed"));
  });
});

describe("the framework subscription check after a drill", () => {
  const after = (rest: Partial<Step>, drivers: string[] = []) =>
    verdict("subscription", "leader-dies", elected(rest), { drivers });
  const cut = (rest: Partial<Step>, seconds: number, drivers: string[] = []) =>
    verdict("subscription", "connection-cut", [baseline, { ...baseline, second: 20, ...rest }], {
      seconds,
      drivers,
    });

  it("reports how long the framework took to resubscribe", () => {
    assert.equal(
      after({ frameworks: [web] }),
      "passed: web subscribed again with its old id 4.0 s after the fault began",
    );
  });

  it("passes if the framework resubscribed and finished between two polls", () => {
    const wire = [call(4, "TEARDOWN")];
    assert.match(
      verdict("subscription", "leader-dies", elected({ removed: [web] }), { wire }),
      /^passed: web subscribed again/,
    );
  });

  it("suggests a different remedy for HTTP frameworks and driver-based frameworks", () => {
    assert.match(
      after({ frameworks: [away] }),
      /^failed: web did not subscribe again; .* send SUBSCRIBE with the old id$/,
    );
    assert.match(
      after({}, ["f1"]),
      /^failed: web did not subscribe again; keep its driver running with the zk:\/\/ address/,
    );
  });

  it("fails if the framework resubscribes with a new id", () => {
    assert.match(
      after({ frameworks: [away, framework({ id: "f2" })] }),
      /^failed: a framework named web subscribed with a new id/,
    );
    assert.match(after({ frameworks: [web, framework({ id: "f2" })] }), /^passed/);
    assert.match(
      cut({ frameworks: [web, framework({ id: "f2" })] }, 20),
      /^failed: a framework named web subscribed with a new id/,
    );
  });

  it("mentions the failover timeout if it has expired", () => {
    const steps = [
      baseline,
      { ...baseline, second: 1, frameworks: [{ ...web, connected: false }] },
      { second: 61, removed: [web] },
    ];
    assert.equal(
      verdict("subscription", "connection-cut", steps),
      "failed: Mesos removed web while it was disconnected; set a failover_timeout longer than its 60 s",
    );
    assert.match(verdict("subscription", "message-lost", steps, { drivers: ["f1"] }), /; start a new driver/);
  });

  it("fails if the framework exits during the drill, even if Mesos removes it immediately", () => {
    const ending = (failover: number, wire: Sent[] = []) => {
      const one = framework({ failover });
      return verdict(
        "subscription",
        "agent-lost",
        [
          { second: -1, frameworks: [one] },
          { second: 3, removed: [one] },
        ],
        { wire },
      );
    };
    assert.match(
      ending(0),
      /^failed: Mesos removed web during the drill; .* set a failover_timeout longer than its 0 s$/,
    );
    assert.match(
      ending(60, [call(3, "TEARDOWN")]),
      /^failed: web was torn down during the drill; keep it running/,
    );
  });

  it("reports that the framework disconnected if its scheduler exits", () => {
    const gone = { second: 6, frameworks: [{ ...web, connected: false }] };
    const steps = [...elected({ frameworks: [web] }), { ...gone, master: "master-2" }];
    assert.match(
      verdict("subscription", "leader-dies", steps),
      /^failed: web subscribed again, but then disconnected/,
    );
    assert.match(
      verdict("subscription", "agent-lost", [baseline, gone]),
      /^failed: web disconnected although/,
    );
  });

  it("expects an HTTP framework to subscribe again after five missed heartbeats", () => {
    assert.match(
      cut({}, 79),
      /^passed: web stayed subscribed; it need not subscribe again after a cut of 79 s/,
    );
    assert.match(
      cut({}, 80),
      /^failed: web did not subscribe again after its connection was cut for 80 s; .* no heartbeat arrives for 75 s$/,
    );
    assert.match(cut({}, 80, ["f1"]), /^passed: .* driver gets no heartbeats/);
    assert.match(
      cut({ frameworks: [{ ...web, reregistered_time: { nanoseconds: 2 } }] }, 80),
      /^passed: web subscribed again/,
    );
  });
});

describe("the lost task check after a drill", () => {
  const losing = (settings: Parameters<typeof framework>[0], state: string, agent = 1): Step[] => [
    { second: -1, frameworks: [framework(settings)], tasks: [task("a.1", "RUNNING", agent)] },
    { second: 3, frameworks: [framework(settings)], completed: [task("a.1", state, agent)] },
  ];

  it("expects tasks to survive an agent restart only if the framework checkpoints", () => {
    assert.match(
      verdict("tasks", "agent-restarts", losing({}, "LOST")),
      /^failed: task a\.1 became TASK_LOST; see the log of agent-1 /,
    );
    assert.match(
      verdict("tasks", "agent-restarts", losing({ checkpoint: false }, "LOST")),
      /^passed: 1 of 1 .* web does not checkpoint/,
    );
  });

  it("expects tasks to survive a partition only if the framework is PARTITION_AWARE", () => {
    assert.match(verdict("tasks", "agent-partitioned", losing({}, "UNREACHABLE")), /^failed/);
    assert.match(
      verdict("tasks", "agent-partitioned", losing({ aware: false }, "LOST")),
      /^passed: .* not PARTITION_AWARE/,
    );
    const back = [...losing({}, "UNREACHABLE"), { ...baseline, second: 9 }];
    assert.equal(verdict("tasks", "agent-partitioned", back), "passed: 0 of 1 running task lost");
  });

  it("tolerates lost tasks only on the agent that the drill removed", () => {
    assert.match(
      verdict("tasks", "agent-lost", losing({}, "UNREACHABLE")),
      /^passed: .* agent-1 was lost for good/,
    );
    assert.match(verdict("tasks", "agent-lost", losing({}, "UNREACHABLE", 2)), /^failed/);
  });

  it("does not count tasks that finished, failed or were deliberately killed", () => {
    for (const state of ["FINISHED", "FAILED", "KILLED"])
      assert.match(verdict("tasks", "agent-restarts", losing({}, state)), /^passed/);
  });

  it("ignores a task that was still staging when the fault began", () => {
    const steps = [
      { ...baseline, tasks: [task("a.1", "STAGING")] },
      { second: 3, master: "master-2" },
    ];
    assert.equal(
      verdict("tasks", "leader-dies", steps),
      "skipped: no task of the test was running when the fault began",
    );
  });

  it("uses the task state reported by the agent if the new leader has no record of the task", () => {
    const steps = elected({ frameworks: [web], tasks: [] });
    assert.match(verdict("tasks", "leader-dies", steps), /^failed: task a\.1 vanished/);
    const agentTasks = new Map([["agent-1", [task("a.1", "FINISHED")]]]);
    assert.match(verdict("tasks", "leader-dies", steps, { after: { agentTasks } }), /^passed/);
  });

  it("suggests a longer failover_timeout if tasks were killed along with their framework", () => {
    const killed = task("a.1", "KILLED", 1, { statuses: [{ reason: "REASON_FRAMEWORK_REMOVED" }] });
    const end = { second: 61, removed: [web], completed: [killed] };
    const gone = { ...baseline, second: 1, frameworks: [{ ...web, connected: false }] };
    assert.match(
      verdict("tasks", "connection-cut", [baseline, gone, end]),
      /^failed: .* failover_timeout longer than 60 s$/,
    );
    assert.match(verdict("tasks", "connection-cut", [baseline, end]), /^passed/);
  });
});

describe("the orphaned task check after a drill", () => {
  const partition = (aware: boolean, tasks: ReturnType<typeof task>[], version = "1.11.0") => {
    const frameworks = [framework({ aware })];
    const steps = [
      { second: -1, frameworks, tasks: [task("a.1"), task("a.0", "RUNNING", 2)] },
      { second: 4, frameworks, unreachable: [task("a.1", aware ? "UNREACHABLE" : "LOST")] },
      { second: 9, frameworks, tasks: [task("a.0", "RUNNING", 2), ...tasks] },
    ];
    return verdict("strays", "agent-partitioned", steps, { version });
  };

  it("fails if both a task and its replacement are running after a network partition ends", () => {
    assert.match(partition(true, [task("a.1")]), /^passed/);
    assert.match(partition(true, [task("a.2", "RUNNING", 2)]), /^passed/);
    assert.match(
      partition(true, [task("a.1"), task("a.2", "RUNNING", 2)]),
      /^failed: task a\.1 still runs on agent-1 after TASK_UNREACHABLE, next to the later task a\.2 of the same name; kill one/,
    );
  });

  it("tells a task from its replacement if their long ids differ only at the end", () => {
    const id = (end: string): string => `${"document-store_node_".repeat(8)}.${end}`;
    const frameworks = [framework({ aware: true })];
    const steps = [
      { second: -1, frameworks, tasks: [task(id("1"))] },
      { second: 4, frameworks, unreachable: [task(id("1"), "UNREACHABLE")] },
      { second: 9, frameworks, tasks: [task(id("1")), task(id("2"), "RUNNING", 2)] },
    ];
    assert.match(verdict("strays", "agent-partitioned", steps), /_\.1 still runs .* later task \S+_\.2 of/);
  });

  it("lets a framework take back a lost task that it has not replaced (Mesos 1.5+)", () => {
    assert.match(partition(false, [task("a.1")], "1.5.0"), /^passed/);
    assert.match(
      partition(false, [task("a.1"), task("a.2", "RUNNING", 2)], "1.5.0"),
      /^failed: .* kill one of the two/,
    );
    assert.match(partition(false, [task("a.1")], "1.4.3"), /^failed: .* Mesos before 1\.5 should kill it/);
  });

  it("counts a replacement that is still starting, but not one that has ended or is being killed", () => {
    assert.match(partition(false, [task("a.1"), task("a.2", "STAGING", 2)]), /^failed/);
    for (const state of ["KILLING", "KILLED", "FINISHED"])
      assert.match(partition(false, [task("a.1"), task("a.2", state, 2)]), /^passed/);
  });

  it("recognizes a replacement that reuses the task's id on another agent", () => {
    assert.match(
      partition(true, [task("a.1"), task("a.1", "RUNNING", 2, { name: "b" })]),
      /^failed: .* of the same id;/,
    );
  });

  it("does not guess whether a later task with another name is a replacement", () => {
    assert.match(
      partition(false, [task("a.1"), task("b.1", "RUNNING", 2)]),
      /^skipped: could not be checked: .* b\.1, which has another name/,
    );
  });

  it("lets a framework choose which of several equal tasks to kill", () => {
    const both = [task("a.1"), task("a.2")];
    const ending = (...tasks: ReturnType<typeof task>[]) =>
      verdict("strays", "agent-partitioned", [
        { ...baseline, tasks: both },
        {
          second: 4,
          frameworks: [web],
          unreachable: both.map((one) => ({ ...one, state: "TASK_UNREACHABLE" })),
        },
        { ...baseline, second: 9, tasks: [...tasks, task("a.3", "RUNNING", 2)] },
      ]);
    assert.match(ending(task("a.2")), /^passed/);
    assert.match(ending(...both), /^failed: .* \(and 1 more\)$/);
  });

  it("ignores a framework's tasks if the agent has shut that framework down", () => {
    const old = task("old", "RUNNING", 1, { framework_id: { value: "f0" } });
    const running = task("a.1");
    const finished = task("a.2", "FINISHED");
    const get_tasks = { launched_tasks: [old, running], completed_tasks: [old, finished] };
    assert.deepEqual(tasksOfAgent({ get_tasks, get_frameworks: { frameworks: [web] } }), [running, finished]);
  });

  it("is skipped if an agent does not list its tasks", () => {
    const after = { agentTasks: new Map([["agent-1", []]]) };
    assert.equal(
      verdict("strays", "leader-dies", [baseline], { after }),
      "skipped: could not be checked: agent-2 did not answer GET_STATE",
    );
  });

  it("fails if tasks still run under a framework id that was abandoned during the drill", () => {
    assert.match(
      verdict("strays", "leader-dies", elected({ frameworks: [away] })),
      /^failed: .* no scheduler is subscribed/,
    );
    assert.match(verdict("strays", "leader-dies", [{ ...baseline, frameworks: [away] }]), /^passed/);
  });
});

describe("drillResult", () => {
  it("returns a timeline row for the leader, the framework and each task", () => {
    const { lanes } = drillResult(scene("leader-dies", elected({ frameworks: [web] })));
    assert.deepEqual(
      lanes.map(
        ({ name, changes }) =>
          `${name}: ${changes.map(({ at, state }) => `${at.slice(17, 21)} ${state}`).join(", ")}`,
      ),
      [
        "leading master: 09.0 master-1, 10.0 none, 12.5 master-2",
        "web: 09.0 subscribed, 10.0 disconnected, 14.0 subscribed",
        "a.1 on agent-1: 09.0 TASK_RUNNING, 12.5 unknown, 14.0 TASK_RUNNING",
      ],
    );
  });

  it("keeps the rows for lost tasks when it has to shorten the timeline", () => {
    const tasks = Array.from({ length: 100 }, (_, i) => task(`t${i}`));
    const end = { ...baseline, second: 3, tasks: tasks.slice(0, 99), completed: [task("t99", "LOST")] };
    const { lanes, omittedLanes } = drillResult(scene("agent-lost", [{ ...baseline, tasks }, end]));
    assert.deepEqual([lanes.length, omittedLanes, lanes.at(-1)?.name], [14, 88, "t99 on agent-1"]);
  });
});

describe("the subscription after scheduler-dies", () => {
  it("fails if no framework noticed, because something else was killed", () => {
    const steps = [baseline, { ...baseline, second: 6 }];
    assert.match(
      verdict("subscription", "scheduler-dies", steps),
      /^failed: web stayed subscribed, so what was killed/,
    );
  });

  it("says to save the id if the scheduler does not come back", () => {
    const steps = [baseline, { second: 1, frameworks: [away] }];
    assert.match(
      verdict("subscription", "scheduler-dies", steps),
      /^failed: web did not subscribe again; save the id/,
    );
  });
});
