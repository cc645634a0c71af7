import assert from "node:assert/strict";
import { withLaterFailures } from "../../../automation/drills/claims/after-drill";
import { judgeClaims } from "../../../automation/drills/claims/judge";
import { at, framework, scene, type Step, task } from "./scene";
import { acknowledge, call, event, type Sent, subscribe, update } from "./wire";

const web = framework();
const running = (second: number, ...tasks: ReturnType<typeof task>[]): Step => ({
  second,
  frameworks: [web],
  tasks,
});
const old = task("a.1");
const replacement = task("a.2", "RUNNING", 2);
const cutOff: Step[] = [running(-1, old), { ...running(2), unreachable: [task("a.1", "UNREACHABLE")] }];
const offer = (second: number, id: string): Sent =>
  event(second, "OFFERS", { offers: [{ id: { value: id } }] });
const decline = (second: number, id: string): Sent => call(second, "DECLINE", { offer_ids: [{ value: id }] });
const declines = [...subscribe(-30), offer(-10, "1"), decline(-10, "1")];

describe("the time after a drill", () => {
  const drilled = [...cutOff, running(9, old)];

  /**
   * The drill's claims hold at second 10, and the test ends at second 60 unless `until` says otherwise.
   * @param others the frameworks that are subscribed all along
   */
  function failures(
    others: readonly (typeof web)[],
    later: readonly Step[],
    { wire = [] as readonly Sent[], until = 60, waive = [] as "strays"[], ...record },
  ): string {
    const steps = [...drilled, ...later].map((step) => ({
      ...step,
      frameworks: [...(step.frameworks ?? []), ...others],
    }));
    const judged = scene("agent-partitioned", steps.slice(0, drilled.length), {
      wire: wire.filter(({ second }) => second < 10),
      waive,
    });
    const { history, testimony } = scene("agent-partitioned", steps, { wire, ...record });
    const claims = judgeClaims(judged);
    assert.ok(claims.every(({ outcome }) => outcome !== "failed"));
    return withLaterFailures(claims, judged, { history, testimony, until: at(until) })
      .flatMap(({ id, outcome, message }) => (outcome === "failed" ? `${id}: ${message}` : []))
      .join("\n");
  }

  const left = (second: number, ...tasks: ReturnType<typeof task>[]): Step => ({
    second,
    frameworks: [framework({}, { connected: false })],
    tasks,
  });
  const killed = (second: number, ...tasks: ReturnType<typeof task>[]): Step => ({
    ...running(second, ...tasks),
    completed: [task("a.1", "KILLED")],
  });
  const lost = (second: number, reason: string, executor: boolean): Step[] => {
    const own = executor ? { executor_id: { value: "mine" } } : {};
    const info = { executor_id: { value: "mine" }, framework_id: { value: "f1" } };
    const statuses = [{ reason, source: "SOURCE_AGENT" }] as never;
    return [
      { ...running(11, task("a.1", "RUNNING", 1, own)), executors: [{ executor_info: info }] as never },
      { ...running(second), completed: [task("a.1", "FAILED", 1, { ...own, statuses })] },
    ];
  };
  const twice =
    /^strays: after the drill, task a\.1 still runs on agent-1 after TASK_UNREACHABLE, next to the later task a\.2 /;
  const again = framework({}, { reregistered_time: { nanoseconds: 2 } });
  const aborted = (second: number): Step => ({
    ...running(second, old),
    frameworks: [{ ...web, active: false }],
  });
  const kill = (second: number, value = "a.1"): Sent => call(second, "KILL", { task_id: { value } });
  const exits = lost(30, "REASON_EXECUTOR_TERMINATED", true);
  const open = update(20, "a.1", "RUNNING");

  for (const [what, steps, options, expected] of [
    ["nothing happens", [], {}, /^$/],
    ["the scheduler exits, and leaves its task", [left(11, old)], {}, /^$/],
    ["the framework is torn down", [{ second: 11, removed: [web] }], {}, /^$/],
    ["the returned task is replaced late", [running(58, old, replacement)], {}, twice],
    ["that shows only as the scheduler exits", [left(20, old, replacement)], {}, twice],
    ["the two run together until the clean-up", [running(20, old, replacement), killed(50)], {}, twice],
    ["strays is waived", [running(20, old, replacement)], { waive: ["strays" as const] }, /^$/],
    ["the old task is killed at once", [running(20, old, replacement), killed(22, replacement)], {}, /^$/],
    ["the record has a gap by then", [running(58, old, replacement)], { missing: "a gap" }, twice],
    ["only another task gets a KILL", [running(58, old, replacement)], { wire: [kill(59, "b.1")] }, twice],
    ["the old task has two successors", [killed(20, replacement, task("a.3"))], {}, /^$/],
    ["its KILL is on the way", [running(58, old, replacement)], { wire: [kill(59)] }, /^$/],
    [
      "the old task takes its time to end after a KILL",
      [running(20, old, replacement), killed(40, replacement)],
      { wire: [kill(21)] },
      /^$/,
    ],
    [
      "the KILL comes only with the clean-up",
      [running(20, old, replacement), killed(50)],
      { wire: [kill(49)] },
      twice,
    ],
    [
      "the scheduler restarts, and then replaces the task",
      [left(12, old), { ...running(30, old, replacement), frameworks: [again] }],
      {},
      twice,
    ],
    [
      "it restarts just before the end",
      [left(45, old), { ...running(55, old), frameworks: [again] }],
      {},
      /^$/,
    ],
    [
      "its driver aborts long before the end",
      [aborted(15), left(59, old)],
      {},
      /^subscription: .* driver has aborted/,
    ],
    ["it does so in the clean-up", [aborted(55), left(59, old)], {}, /^$/],
    ["the executor exits for a KILL", exits, { wire: [kill(29)] }, /^$/],
    ["it exits for a SHUTDOWN", exits, { wire: [call(29, "SHUTDOWN")] }, /^$/],
    ["it exits for a MESSAGE", exits, { wire: [call(29, "MESSAGE")] }, /^$/],
    ["it exits after another call", exits, { wire: [call(29, "REVIVE")] }, /^tasks: /],
    ["it exits after a MESSAGE of its own", exits, { wire: [event(29, "MESSAGE")] }, /^tasks: /],
    ["it exits long after a MESSAGE in the drill", exits, { wire: [call(3, "MESSAGE")] }, /^tasks: /],
    ["the test launches other work", [running(20, old, task("b.1"))], {}, /^$/],
    [
      "the replacement follows a fault of the test's own",
      [running(30, old, replacement)],
      { until: 25 },
      /^$/,
    ],
    ["an update stays open", [], { wire: [open] }, /^updates: after the drill, Mesos still waits for web/],
    [
      "it is acknowledged late",
      [],
      { wire: [open, acknowledge(35, "a.1", "RUNNING")] },
      /^updates: .* for 15 s/,
    ],
    ["it is acknowledged in time", [], { wire: [open, acknowledge(25, "a.1", "RUNNING")] }, /^$/],
    ["the scheduler exits with it open", [left(25, old)], { wire: [open] }, /^$/],
    ["the scheduler exits long after it", [left(45, old)], { wire: [open] }, /^updates: /],
    ["its driver is aborted with it open", [aborted(25)], { wire: [open], until: 34 }, /^$/],
    [
      "the first offer comes late, and gets no answer",
      [],
      { wire: [...declines, offer(30, "2")] },
      /^subscription: .* answered nothing/,
    ],
    ["the framework's executor dies", exits, {}, /^tasks: .* did not survive/],
    ["it dies in the clean-up", lost(55, "REASON_EXECUTOR_TERMINATED", true), {}, /^$/],
    ["the test takes an agent away", lost(30, "REASON_SLAVE_REMOVED", false), {}, /^$/],
  ] as const)
    it(`${expected.test("") ? "changes nothing" : "fails a claim"} if ${what}`, () => {
      for (const others of [[], [framework({ id: "f2", name: "other" })]])
        assert.match(failures(others, steps, options as Parameters<typeof failures>[2]), expected);
    });
});
