import assert from "node:assert/strict";
import { outcomeClaim, type OutcomeFacts } from "../../../automation/observation/claims/outcome";
import { TaskBook } from "../../../automation/observation/claims/task-book";
import type { OperatorTask } from "../../../readiness/operator-state";
import { call, exchangeOf, launch, response, type Sent, subscribe, update } from "./wire";

function bookOf(wire: readonly Sent[]): TaskBook {
  const book = new TaskBook();
  for (const message of exchangeOf(0, wire).messages) book.add(message);
  return book;
}

const task = (id: string, state = "RUNNING", reason?: string, framework = "f1"): OperatorTask => ({
  ...{ task_id: { value: id }, name: id, framework_id: { value: framework }, state: `TASK_${state}` },
  statuses: reason === undefined ? [] : [{ reason }],
});
const runs = (id: string): Sent[] => [launch(0, id), update(0, id, "RUNNING")];
const finishes = (id: string): Sent[] => [...runs(id), update(0, id, "FINISHED")];
const kill = (id: string): Sent => call(0, "KILL", { task_id: { value: id } });
const reconcile = (id: string): Sent => call(0, "RECONCILE", { tasks: [{ task_id: { value: id } }] });
const plain = [...subscribe(0), ...runs("web-1")];

function judged(
  without: readonly Sent[],
  wire: readonly Sent[],
  tasks: OperatorTask[],
  stage: OutcomeFacts["stage"] = "ended",
  until = 0,
): string {
  const { outcome, message } = outcomeClaim({
    expected: { tally: bookOf(without).tally() },
    state: {
      get_tasks: {
        tasks: tasks.filter(({ state }) => state === "TASK_RUNNING"),
        completed_tasks: tasks.filter(({ state }) => state !== "TASK_RUNNING"),
      },
    },
    testimony: { open: [], acknowledged: new Map(), tornDown: new Set(), until, book: bookOf(wire) },
    stage,
  });
  return `${outcome}: ${message}`;
}

describe("the claim about the outcome", () => {
  it("holds for a replacement that has another number", () => {
    const wire = [...subscribe(0), launch(0, "web-1"), update(0, "web-1", "LOST"), ...runs("web-2")];
    assert.equal(judged(plain, wire, [task("web-2")]), "passed: 1 live task, as without the fault");
  });

  it("fails if a task runs twice", () => {
    assert.match(
      judged(plain, [...plain, ...runs("web-2")], [task("web-1"), task("web-2")]),
      /^failed: Mesos runs 2 tasks named like web-# \(web-1, web-2\), but 1 without the fault; save a task before/,
    );
  });

  it("fails if Mesos never got a launch that the framework believes in", () => {
    assert.match(
      judged(plain, [...subscribe(0), launch(0, "web-1")], []),
      /^failed: Mesos runs 0 tasks named like web-#, but 1 without the fault; reconcile/,
    );
  });

  it("does not take one kind of task for another", () => {
    const without = [...plain, ...runs("db-1")];
    assert.match(judged(without, [...plain, ...runs("web-2")], [task("web-1"), task("web-2")]), /and 1 more/);
  });

  it("holds if a task has finished that still ran at the end of the shorter run", () => {
    assert.match(judged(plain, [...subscribe(0), ...finishes("web-1")], []), /^passed/);
  });

  it("fails if the framework has not heard of a running task since it subscribed again", () => {
    const again = [...plain, ...subscribe(1)];
    assert.match(
      judged(plain, again, [task("web-1")]),
      /^failed: Mesos runs task web-1, but .*send RECONCILE/,
    );
    for (const news of [reconcile("web-1"), update(1, "web-1", "RUNNING")])
      assert.match(judged(plain, [...again, news], [task("web-1")]), /^passed/);
  });

  it("fails if the framework forgot that a task had finished, and ran it again", () => {
    const without = [...subscribe(0), ...finishes("job-1")];
    const forgets = [...without, reconcile("job-1"), update(0, "job-1", "LOST", { uuid: "" })];
    assert.match(judged(without, [...forgets, ...finishes("job-2")], []), /^failed: task job-1 had finished/);
    assert.match(judged(without, forgets, []), /^passed/);
  });

  it("holds for a periodic job that had time to finish more often", () => {
    const without = [...subscribe(0), ...finishes("job-1")];
    assert.match(judged(without, [...without, ...finishes("job-2")], []), /^passed/);
  });

  it("counts a task that was killed along with its framework as live", () => {
    assert.match(
      judged(plain, plain, [task("web-1", "KILLED", "REASON_FRAMEWORK_REMOVED")]),
      /^passed: 1 live/,
    );
    assert.match(judged(plain, plain, [task("web-1", "KILLED")]), /^failed/);
  });

  it("lets a task that the test kills at its end run until then", () => {
    const kills = [...plain, kill("web-1"), response(0, "KILL", 202)];
    assert.match(judged(kills, plain, [task("web-1")], "recovering"), /^passed/);
    assert.match(judged(kills, kills, [task("web-1")]), /^passed: 0 live/);
    assert.match(judged(kills, [...plain, kill("web-1")], [task("web-1")]), /^failed/, "the KILL was lost");
  });

  it("counts a task that runs on long after Mesos accepted its KILL", () => {
    const wire = [...plain, ...runs("web-2"), kill("web-2"), response(0, "KILL", 202)];
    const after = (milliseconds: number) =>
      judged(plain, wire, [task("web-1"), task("web-2")], "ended", milliseconds);
    assert.match(after(1000), /^passed/);
    assert.match(after(20_000), /^failed: Mesos runs 2 tasks/);
  });

  it("misses a task that never started, although the test kills its tasks at the end", () => {
    const kills = [kill("web-1"), response(0, "KILL", 202)];
    const wire = [...subscribe(0), launch(0, "web-1"), ...kills, update(0, "web-1", "LOST")];
    assert.match(
      judged([...plain, ...kills], wire, []),
      /^failed: Mesos runs 0 tasks named like web-#, but 1/,
    );
  });

  it("fails an unfinished test only for more tasks than it ever has without the fault", () => {
    const without = [...plain, ...finishes("web-2")];
    const overdue = (...ids: string[]) =>
      judged(
        without,
        [...subscribe(0), ...ids.flatMap(runs)],
        ids.map((id) => task(id)),
        "overdue",
      );
    assert.match(overdue(), /^passed/);
    assert.match(overdue("web-1", "web-2"), /^passed/);
    assert.match(overdue("web-1", "web-2", "web-3"), /^failed/);
  });

  it("does not count the tasks that went with a framework whose successor has the same name", () => {
    const again = [...subscribe(1), ...runs("web-1")].map((one) => ({ ...one, framework: "f2" }));
    const tasks = [
      task("web-1", "KILLED", "REASON_FRAMEWORK_REMOVED"),
      task("web-1", "RUNNING", undefined, "f2"),
    ];
    assert.match(judged(plain, [...plain, ...again], tasks), /^passed: 1 live/);
  });

  it("ignores the tasks of Marathon", () => {
    const marathon = subscribe(0, "marathon", { protocol: "libmesos", framework: "f0", peer: "marathon-1" });
    const tasks = [task("web-1"), task("web-9", "RUNNING", undefined, "f0")];
    assert.match(judged(plain, [...marathon, ...plain], tasks), /^passed/);
  });

  it("is skipped if the result without the fault, the record or Mesos' state is not known", () => {
    const testimony = { missing: "some packets were lost" };
    const facts = { expected: { tally: {} }, state: {}, testimony, stage: "ended" as const };
    const book = {
      open: [],
      acknowledged: new Map(),
      tornDown: new Set<string>(),
      until: 0,
      book: bookOf([]),
    };
    assert.deepEqual(
      [
        { ...facts, expected: { unknown: "they differ" } },
        facts,
        { ...facts, testimony: book, state: undefined },
      ].map(outcomeClaim),
      [
        { outcome: "skipped", message: "could not be checked: they differ", unverified: true },
        { outcome: "skipped", message: "could not be checked: some packets were lost", unverified: true },
        {
          outcome: "skipped",
          message: "could not be checked: no leading master answered GET_STATE",
          unverified: true,
        },
      ],
    );
  });
});
