import assert from "node:assert/strict";
import { awaitedClaim, judgeClaims } from "../../../automation/drills/claims/judge";
import { drillResult } from "../../../automation/drills/claims/result";
import { effectiveSeconds } from "../../../automation/drills/effects";
import { drillProblem } from "../../../automation/drills/problem";
import { at, framework, scene, type Step, task, verdict } from "./scene";
import { update } from "./wire";

const web = framework();
const away = { ...web, connected: false };
const baseline: Step = { second: -1, frameworks: [web], tasks: [task("a.1")] };

/** Returns who is blamed for a simulated drill, or undefined if it passes. */
function blamed(...args: Parameters<typeof scene>): string | undefined {
  return drillProblem({ name: args[0], result: drillResult(scene(...args)) })?.of;
}

describe("the claims in a cluster that had a framework before the test", () => {
  const marathon = framework({ id: "m", name: "marathon" });
  const app = (id: string, state = "RUNNING") => task(id, state, 1, { framework_id: { value: "m" } });
  const earlier = {
    frameworks: ["m"],
    tasks: [
      { framework: "m", id: "old.1" },
      { framework: "m", id: "old.2" },
    ],
  };
  const both: Step = {
    second: -1,
    frameworks: [marathon, web],
    tasks: [app("old.1"), app("old.2"), task("a.1")],
  };

  it("do not hold on the strength of that framework", () => {
    const alone = { second: -1, frameworks: [marathon], tasks: [app("old.1")] };
    const claims = judgeClaims(scene("agent-restarts", [alone, { ...alone, second: 9 }], { earlier }));
    assert.deepEqual(
      claims.filter(({ outcome }) => outcome === "skipped").map(({ id }) => id),
      ["subscription", "tasks", "updates"],
    );
  });

  it("do not fail for that framework or its tasks", () => {
    const ends: Step[] = [
      { ...both, frameworks: [{ ...marathon, connected: false }, web] },
      { ...both, tasks: [app("old.2"), task("a.1")], completed: [app("old.1", "LOST")] },
      { ...both, tasks: [app("old.1", "FINISHED"), app("old.2"), task("a.1")] },
    ];
    for (const end of ends) {
      const steps = [both, { ...end, second: 2 }, { ...end, second: 19 }];
      const wire = end === ends[2] ? [{ ...update(2, "old.1", "FINISHED"), framework: "m" }] : [];
      assert.notEqual(blamed("agent-restarts", steps, { wire }), undefined);
      assert.equal(blamed("agent-restarts", steps, { earlier, wire }), undefined);
    }
  });

  it("cover a task that the test launched through that framework", () => {
    const start = { second: -1, frameworks: [marathon], tasks: [app("old.1"), app("new.1")] };
    const end = { ...start, second: 3, tasks: [app("old.1")], completed: [app("new.1", "LOST")] };
    assert.match(
      verdict("tasks", "agent-restarts", [start, end], { earlier }),
      /^failed: task new\.1 became TASK_LOST/,
    );
  });

  it("leave that framework and its tasks out of the timeline", () => {
    const { lanes } = drillResult(scene("agent-restarts", [both], { earlier }));
    assert.deepEqual(
      lanes.map(({ name }) => name),
      ["leading master", "web", "a.1 on agent-1"],
    );
  });
});

describe("what a framework could not prevent", () => {
  const lost: Step = { second: 3, frameworks: [web], completed: [task("a.1", "LOST")] };

  it("is blamed on the cluster if a task is lost, even if the framework then gives up", () => {
    assert.equal(blamed("agent-restarts", [baseline, lost]), "cluster");
    assert.equal(blamed("agent-restarts", [baseline, lost, { second: 4, removed: [web] }]), "cluster");
    assert.equal(
      blamed("leader-dies", [baseline, { second: 3, master: "master-2", frameworks: [web] }]),
      "cluster",
    );
  });

  it("is blamed on the cluster if Mesos fails to kill a task", () => {
    const frameworks = [framework({ aware: false })];
    const steps = [
      { ...baseline, frameworks },
      { ...lost, frameworks },
      { ...baseline, second: 9, frameworks },
    ];
    assert.equal(blamed("agent-partitioned", steps, { version: "1.4.3" }), "cluster");
    const after = { agentTasks: new Map([["agent-1", [task("a.1")]]]) };
    assert.match(
      verdict("strays", "agent-partitioned", [baseline, { second: 3, removed: [web] }], { after }),
      /although Mesos removed its framework/,
    );
  });

  it("does not include the end of its own executor", () => {
    const executor_id = { value: "own" };
    const blamedFor = (type: string, state: string, reason: string): string | undefined => {
      const executors = [{ executor_info: { executor_id, framework_id: { value: "f1" }, type } }];
      const ended = task("a.1", state, 1, { executor_id, statuses: [{ source: "SOURCE_AGENT", reason }] });
      return blamed("agent-restarts", [
        { ...baseline, tasks: [task("a.1", "RUNNING", 1, { executor_id })], executors },
        { ...lost, completed: [ended] },
      ]);
    };
    assert.equal(blamedFor("CUSTOM", "FAILED", "REASON_EXECUTOR_TERMINATED"), "framework");
    assert.equal(blamedFor("UNKNOWN", "GONE", "REASON_EXECUTOR_REREGISTRATION_TIMEOUT"), "framework");
    assert.equal(blamedFor("DEFAULT", "FAILED", "REASON_EXECUTOR_TERMINATED"), "cluster");
    assert.equal(blamedFor("CUSTOM", "LOST", "REASON_AGENT_REMOVED"), "cluster");
  });

  it("does not include a failover timeout that was too short", () => {
    const killed = task("a.1", "KILLED", 1, { statuses: [{ reason: "REASON_FRAMEWORK_REMOVED" }] });
    const gone = { ...baseline, second: 1, frameworks: [away] };
    for (const completed of [[killed], []])
      assert.equal(
        blamed("connection-cut", [baseline, gone, { second: 61, removed: [web], completed }]),
        "framework",
      );
  });

  it("includes an update that waited while the fault lasted or the framework was disconnected", () => {
    const waiting = { ...baseline, second: 1, tasks: [task("a.1", "FINISHED")] };
    const wire = [update(1, "a.1", "FINISHED")];
    const updates = (steps: Step[], seconds: number, now: number) =>
      verdict("updates", "connection-cut", [baseline, ...steps], { seconds, after: { at: at(now) }, wire });
    assert.match(updates([waiting], 30, 69), /^passed/);
    assert.match(updates([waiting], 30, 70), /^failed/);
    const late = [
      { ...waiting, frameworks: [away] },
      { ...waiting, second: 40 },
    ];
    assert.match(updates(late, 30, 49), /^passed/);
    assert.match(updates(late, 30, 50), /^failed/);
  });

  it("includes the time that it took to cut and restore its connection", () => {
    assert.equal(blamed("connection-cut", [baseline], { seconds: 84, effectiveSeconds: 75 }), undefined);
    assert.equal(effectiveSeconds([{ kind: "drop-packets" }], 90), 90);
    assert.equal(effectiveSeconds([{ kind: "deafen-sockets" }], 90), 75);
  });
});

describe("a claim without evidence", () => {
  it("does not pass on the state of a former leader", () => {
    const steps = [baseline, { second: 0, silent: true } as const];
    const after = { leader: "master-2" };
    assert.match(
      verdict("leader", "leader-dies", steps, { after }),
      /^failed: master-2 leads, but has not answered/,
    );
  });

  it("does not count a task as surviving if neither the master nor its agent reports it", () => {
    const steps = [baseline, { second: 3, master: "master-2", frameworks: [web] }];
    assert.match(
      verdict("tasks", "leader-dies", steps, { after: { agentTasks: new Map() } }),
      /^skipped: could not be checked: the master does not list task a\.1/,
    );
  });
});

describe("a waived claim", () => {
  const steps = [baseline, { ...baseline, second: 3, frameworks: [away] }];

  it("cannot fail the drill, but other claims still can", () => {
    assert.equal(blamed("connection-cut", steps, { waive: ["subscription"] }), "framework");
    assert.equal(blamed("connection-cut", steps, { waive: ["subscription", "strays"] }), undefined);
  });

  it("is waited for only if it is about the cluster's readiness", () => {
    const awaited = (options: Parameters<typeof scene>[2]) =>
      awaitedClaim(scene("connection-cut", steps, options), false)?.id;
    assert.equal(awaited({}), "subscription");
    assert.equal(awaited({ waive: ["subscription", "strays"] }), undefined);
    assert.equal(awaited({ waive: ["subscription", "strays", "whole"], after: { missing: ["x"] } }), "whole");
  });
});
