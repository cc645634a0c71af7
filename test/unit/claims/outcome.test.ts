import assert from "node:assert/strict";
import * as fc from "fast-check";
import {
  isOutcomePending,
  outcomeClaim,
  type StepFacts,
  type FailedWhen,
} from "../../../automation/drills/claims/outcome/claim";
import { activityOf } from "../../../automation/drills/claims/outcome/rest";
import { failureOf, StepOutcome } from "../../../automation/drills/claims/outcome/step-outcome";
import type { Message } from "../../../automation/observation/exchange/message";
import { outcomeWord } from "../../../automation/report/claims";
import { observed, type Run } from "./footprints";
import { acknowledge, call, event, exchangeOf, response, type Sent, subscribe, update } from "./wire";

/** A task's name is the part of its id before the dot. */
const launch = (second: number, id: string, command = "work", more = {}): Sent => {
  const task = { name: id.split(".")[0]!, task_id: { value: id }, command: { value: command }, ...more };
  return call(second, "ACCEPT", { operations: [{ type: "LAUNCH", launch: { task_infos: [task] } }] });
};
const told = (second: number, id: string, state: string) => [
  update(second, id, state),
  acknowledge(second, id, state),
];
const runs = (second: number, id: string, command?: string) => [
  launch(second, id, command),
  ...told(second, id, "RUNNING"),
];
const finishes = (second: number, id: string, command?: string) => [
  ...runs(second, id, command),
  ...told(second, id, "FINISHED"),
];
const kill = (second: number, id: string) => call(second, "KILL", { task_id: { value: id } });
const kills = (second: number, id: string) => [kill(second, id), ...told(second, id, "KILLED")];
const calledLost = (second: number, id: string) => [
  call(second, "RECONCILE", { tasks: [{ task_id: { value: id } }] }),
  update(second, id, "LOST", { uuid: "" }),
];
const offer = (second: number, id: string) => event(second, "OFFERS", { offers: [{ id: { value: id } }] });
const decline = (second: number, id: string, refuse_seconds = 1) =>
  call(second, "DECLINE", { offer_ids: [{ value: id }], filters: { refuse_seconds } });

type Given = Run | Sent[];
interface Options extends Pick<StepFacts, "guarantee" | "work" | "waivedDifferences" | "waivesCoverage"> {
  /** The second baseline, if it differs from the first. */
  readonly other?: Given;
  readonly name?: StepFacts["fault"]["name"];
  /** The second at which a killed scheduler subscribes again. */
  readonly back?: number;
  readonly delivery?: "before" | "after";
}

/** The fault comes at second 2, just before the last earlier message reaches Mesos. */
function factsOf(
  baseline: Given,
  step: Given,
  { other = baseline, name = "scheduler-dies", back = 3, delivery = "before", ...drill }: Options,
) {
  const faultIn = (messages: readonly Message[]): StepFacts["fault"] => {
    const message = messages.findLast(({ at }) => Date.parse(at) < 2000)!;
    const when = { kind: "call", type: message.type, occurrence: 1, delivery } as const;
    return { name, when, message, lost: delivery === "before" ? [message] : [], started: 2000, ended: 2000 };
  };
  const of = (given: Given, more?: Sent[]) => {
    const run = Array.isArray(given) ? { wire: given } : given;
    return observed({ ...run, wire: [...subscribe(0), ...(more ?? []), ...run.wire] }, more && faultIn);
  };
  const a = of(baseline);
  const b = of(other);
  const { messages, drilled, ended } = of(step, name === "scheduler-dies" ? subscribe(back) : []);
  const facts: StepFacts = {
    ...drill,
    recovery: 60,
    expected: { drilled: [a.drilled, b.drilled], ended: [a.ended, b.ended] },
    fault: faultIn(messages),
    messages,
  };
  return { facts, drilled, ended };
}

function judged(baseline: Given, step: Given, options: Options = {}): string {
  const { facts, drilled, ended } = factsOf(baseline, step, options);
  const finding = outcomeClaim(facts, drilled, ended);
  return `${outcomeWord(finding)}: ${finding.message}`;
}

const holds = (...given: Parameters<typeof judged>) => assert.match(judged(...given), /^passed/);
const service = runs(1, "web.1");
const job = finishes(1, "load.1");

describe("the claim about the outcome", () => {
  it("holds if a launch that was lost is replaced", () => {
    assert.equal(
      judged(service, [launch(1, "web.1"), ...calledLost(4, "web.1"), ...runs(5, "web.2")]),
      "passed: nothing differs from the baselines: 1 task launched, 1 running",
    );
  });

  it("says what differs, what happened, which mistake the record shows, and what to write", () => {
    assert.deepEqual(
      judged(job, [...job, ...calledLost(4, "load.1"), ...finishes(5, "load.2")]).split("\n"),
      [
        'failed: "load" finished twice, but once without the fault',
        'the fault: a crash before ACKNOWLEDGE for "load.1" reached Mesos',
        'then: SUBSCRIBE, RECONCILE for "load.1", Mesos sent TASK_LOST for "load.1", ACCEPT for "load.2", Mesos sent TASK_FINISHED for "load.2"',
        'the framework asked about "load.1" after acknowledging its end; save an update before acknowledging it',
        "if that is intended, write guarantee: at-least-once in the drill",
      ],
    );
  });

  it("gives no advice for a mistake that the record does not show", () => {
    for (const step of [
      [...job, ...finishes(5, "load.2")],
      [launch(1, "load.1"), ...calledLost(4, "load.1")],
      [launch(1, "load.1"), update(4, "load.1", "ERROR", { uuid: "" })],
      [...job, update(4, "load.1", "LOST", { uuid: "" }), ...finishes(5, "load.2")],
    ])
      assert.match(judged(job, step), /^failed: .*\nthe fault: .*\nthen: .*\nif that is intended.*$/);
  });

  const disk = (value: number, more = {}) => ({
    name: "disk",
    scalar: { value },
    reservations: [{ type: "DYNAMIC" }],
    ...more,
  });
  const volume = (id: string) => disk(50, { disk: { persistence: { id } } });
  const onVolume = [launch(1, "db.1", "work", { resources: [volume("a")] }), ...told(1, "db.1", "RUNNING")];
  const destroy = call(5, "ACCEPT", {
    operations: [{ type: "DESTROY", destroy: { volumes: [volume("a")] } }],
  });
  const upgrade = [...runs(1, "old.1"), ...runs(1, "new.1")];
  const declined = [offer(1, "o1"), decline(1, "o1")];
  const cancelled = [...service, ...kills(1, "web.1")];
  const omissions: Options = { waivedDifferences: ["omissions"] };
  const differences: [string, Given, Given, RegExp, Options][] = [
    [
      "a job that runs twice",
      job,
      [...job, ...finishes(5, "load.2")],
      /finished twice/,
      { guarantee: "at-least-once" },
    ],
    [
      "a job that never runs",
      job,
      [launch(1, "load.1")],
      /"load" never ran, but ran once[^]*never asked about "load.1"/,
      { guarantee: "at-most-once" },
    ],
    [
      "a task that the framework never hears of",
      service,
      { wire: [launch(1, "web.1"), ...runs(5, "web.2")], tasks: { "web.1": "RUNNING" } },
      /"web" has 2 running tasks, but 1 without/,
      { waivedDifferences: ["leftovers"] },
    ],
    [
      "a healthy task that is replaced",
      service,
      [...service, ...kills(4, "web.1"), ...runs(5, "web.2")],
      /"web" was killed once, but never without/,
      { waivedDifferences: ["kills"] },
    ],
    [
      "a doubtful launch that is killed and replaced",
      service,
      [launch(1, "web.1"), update(4, "web.1", "RUNNING"), ...kills(4, "web.1"), ...runs(5, "web.2")],
      /was killed once/,
      { guarantee: "at-least-once" },
    ],
    [
      "a service that Mesos has forgotten",
      service,
      { wire: service, tasks: { "web.1": null } },
      /has 0 running/,
      omissions,
    ],
    [
      "a service that Mesos removed with its framework",
      service,
      { wire: service, tasks: { "web.1": "KILLED REASON_FRAMEWORK_REMOVED" } },
      /was killed once/,
      { waivedDifferences: ["kills", "omissions"] },
    ],
    [
      "a slow rollout that stops early",
      [...service, ...runs(9, "web.2"), ...runs(17, "web.3")],
      [...service, ...runs(9, "web.2")],
      /has 2 running tasks, but 3/,
      omissions,
    ],
    [
      "a service that ends early beside a later job of the same name",
      [...service, ...finishes(15, "web.2")],
      [...service, ...told(10, "web.1", "FINISHED"), ...finishes(15, "web.2")],
      /has 0 running tasks/,
      omissions,
    ],
    [
      "a cancelled job that fails",
      cancelled,
      [...service, kill(1, "web.1"), ...told(15, "web.1", "FAILED")],
      /ran to its end/,
      { waivedDifferences: ["leftovers"] },
    ],
    ["a service that is never launched", service, [], /has 0 running tasks/, omissions],
    [
      "a service that stays down",
      service,
      [launch(1, "web.1"), ...calledLost(4, "web.1")],
      /has 0 running tasks/,
      omissions,
    ],
    [
      "a service that ends early",
      service,
      [...service, ...told(5, "web.1", "FINISHED")],
      /has 0 running tasks/,
      omissions,
    ],
    [
      "a job that should have failed, but still runs",
      [...job.slice(0, 3), ...told(1, "load.1", "FAILED")],
      job.slice(0, 3),
      /"load" never failed, but failed once/,
      omissions,
    ],
    [
      "a cancelled job that finishes",
      [...service, ...kills(1, "web.1")],
      [...service, kill(1, "web.1"), ...told(15, "web.1", "FINISHED")],
      /ran to its end, but was killed once[^]*was not repeated/,
      { waivedDifferences: ["leftovers"] },
    ],
    [
      "an unreachable job that finishes as well as its replacement",
      job,
      [
        ...runs(1, "load.1"),
        update(4, "load.1", "UNREACHABLE", { uuid: "" }),
        ...finishes(5, "load.2"),
        ...told(6, "load.1", "FINISHED"),
      ],
      /finished twice/,
      { guarantee: "at-least-once" },
    ],
    [
      "a lost KILL",
      [...upgrade, ...kills(1, "old.1")],
      [...upgrade, kill(1, "old.1")],
      /"old" has 1 running task, but none[^]*KILL for "old.1" was not repeated/,
      { waivedDifferences: ["leftovers"] },
    ],
    [
      "work that the baselines lack",
      service,
      [...service, ...runs(5, "repair.1")],
      /"repair" has 1 running task, but none/,
      { waivedDifferences: ["leftovers"] },
    ],
    [
      "a leaked reservation",
      { wire: [], resources: [disk(100)] },
      { wire: [], resources: [disk(100), disk(100)] },
      /reserved amount of disk is 200, but 100/,
      { waivedDifferences: ["reservations"] },
    ],
    [
      "a second volume",
      { wire: [], resources: [volume("a"), disk(50)] },
      { wire: [], resources: [volume("b"), volume("c")] },
      /persistent volumes is 2, but 1/,
      { waivedDifferences: ["volumes"] },
    ],
    [
      "a volume that loses its data",
      onVolume,
      [...onVolume, destroy],
      /destroyed after use is 1, but 0[^]*ACCEPT with DESTROY/,
      { waivedDifferences: ["volumes"] },
    ],
    [
      "an offer whose answer was lost",
      declined,
      { wire: declined, offers: ["o1"] },
      /1 offer stayed open for 19 s[^]*decline the offer again/,
      { waivedDifferences: ["offers"] },
    ],
    [
      "an offer that is ignored",
      declined,
      { wire: [offer(4, "o2")], offers: ["o2"] },
      /1 offer stayed open for 16 s/,
      { waivedDifferences: ["offers"] },
    ],
  ];
  for (const [what, baseline, step, text, allowing] of differences)
    it(`fails for ${what}, unless the drill allows it`, () => {
      const { guarantee } = allowing;
      const message = judged(baseline, step);
      assert.match(message, text);
      assert.match(message, /^failed/);
      assert.equal(/write (.*) in the drill/.exec(message)?.[1], guarantee && `guarantee: ${guarantee}`);
      assert.match(judged(baseline, step, allowing), /^passed: allowed by the drill/);
      for (const other of ["at-least-once", "at-most-once"] as const)
        if (other !== guarantee) assert.match(judged(baseline, step, { guarantee: other }), /^failed/);
    });

  it("counts each use of a task id, but not a repeated update or a refused launch", () => {
    const again = [launch(5, "load.1"), update(5, "load.1", "FINISHED", { uuid: "again" })];
    assert.match(judged(job, [...job, ...again]), /finished twice/);
    holds(job, [...job, ...told(5, "load.1", "FINISHED")]);
    holds(job, [...job, launch(5, "load.1")]);
    const refused = [...service, launch(5, "web.1"), update(5, "web.1", "ERROR", { uuid: "" })];
    assert.match(judged(service, refused), /^passed: nothing differs/);
    const reused = [
      ...calledLost(4, "web.1"),
      launch(5, "web.1"),
      update(5, "web.1", "RUNNING", { uuid: "again" }),
    ];
    assert.match(judged(service, [...service, ...reused]), /^passed: excused: the cluster lost "web.1"/);
  });

  it("takes a task's end from Mesos' state or from its update, whichever has it", () => {
    holds([...service, ...kills(1, "web.1")], {
      wire: [...service, kill(1, "web.1")],
      tasks: { "web.1": "KILLED" },
    });
    holds(job, { wire: job, tasks: { "load.1": null } });
  });

  it("excuses what the fault had to cause, and lists it", () => {
    const givenUp = (id: string) => update(4, id, "UNREACHABLE", { uuid: "" });
    const excuses = (why: string, ...given: Parameters<typeof judged>) =>
      assert.match(judged(...given), new RegExp(`^passed: excused: .*${why}`));
    excuses("came back", service, [...service, givenUp("web.1"), ...runs(5, "web.2"), ...kills(6, "web.1")]);
    excuses('lost "load.1"', job, [
      ...runs(1, "load.1"),
      ...told(4, "load.1", "LOST"),
      ...finishes(5, "load.2"),
    ]);
    excuses("was erased", { wire: [], resources: [disk(100)] }, [], { name: "agent-lost" });
    excuses("would have been killed", cancelled, [launch(1, "web.1")]);
    excuses("would have been killed", cancelled, [
      ...service,
      call(1, "REVIVE"),
      ...told(4, "web.1", "LOST"),
    ]);
    const finished = update(15, "web.1", "FINISHED", { timestamp: 8 });
    excuses("not back in time", cancelled, [...service, kill(1, "web.1"), finished], { back: 10 });
    assert.match(
      judged(service, [...service, givenUp("web.1"), ...runs(5, "web.2")]),
      /^failed: "web" has 2 running tasks/,
    );
  });

  it("gives a restarted scheduler as long to cancel a task as the baselines took", () => {
    const endsAt = (second: number) => ({
      wire: [...service, ...told(second, "web.1", "FINISHED")],
      drilled: 25,
    });
    const baseline = [...service, ...kills(9, "web.1")];
    holds(baseline, endsAt(20), { back: 10 });
    assert.match(judged(baseline, endsAt(22), { back: 10 }), /^failed: .*to its end/);
    const job2 = [...runs(1, "web.2"), ...told(18, "web.2", "FINISHED")];
    assert.match(judged([...cancelled, ...job2], [...endsAt(17).wire, ...job2], { back: 10 }), /^failed/);
  });

  it("does not excuse a lost KILL with another task that ended while the scheduler was down", () => {
    const both = [...service, ...runs(1, "web.2")];
    const baseline = [...both, ...kills(1, "web.1"), ...told(8, "web.2", "FINISHED")];
    const ends = [update(15, "web.2", "FINISHED", { timestamp: 8 }), ...told(19, "web.1", "FINISHED")];
    assert.match(
      judged(baseline, [...both, kill(1, "web.1"), ...ends], { back: 10 }),
      /^failed: .*to its end/,
    );
    holds(baseline, [...both, ...ends], { back: 10 });
  });

  it("names what a crash lost besides its message, and nothing that Mesos sent to the dead process", () => {
    const wire = [call(1, "REQUEST"), launch(1, "web.1"), event(2.5, "ERROR")];
    const { facts, drilled, ended } = factsOf(service, wire, {});
    const lost = facts.messages.filter(({ type }) => type === "REQUEST" || type === "ACCEPT");
    const fault = { ...facts.fault, when: { ...facts.fault.when, type: "REQUEST" }, message: lost[0], lost };
    assert.deepEqual(
      outcomeClaim({ ...facts, fault }, drilled, ended)
        .message.split("\n")
        .slice(1, 3),
      [
        'the fault: a crash before REQUEST reached Mesos, which also lost ACCEPT for "web.1"',
        "then: SUBSCRIBE",
      ],
    );
    assert.match(judged(service, wire, { name: "message-lost" }), /\nthen: Mesos sent ERROR\n/);
  });

  it("compares a step whose test failed only as far as it got", () => {
    const word = (baseline: Given, step: Given, failure?: FailedWhen): string => {
      const { facts, drilled, ended } = factsOf(baseline, step, { delivery: "after" });
      return outcomeWord(outcomeClaim(facts, drilled, ended, failure));
    };
    const cleanedUp = [...service, ...kills(21, "web.1")];
    assert.equal(word(cleanedUp, service), "failed");
    assert.equal(word(cleanedUp, service, "after the drill"), "passed");
    assert.equal(word(service, [...service, ...runs(5, "web.2")], "after the drill"), "failed");
    const twoJobs = [...job, ...finishes(15, "index.1", "other")];
    assert.equal(word(twoJobs, { wire: job, drilled: 8 }), "failed");
    assert.equal(word(twoJobs, { wire: job, drilled: 17 }, "during the drill"), "passed");
    assert.equal(word(twoJobs, { wire: job, drilled: 30 }, "during the drill"), "failed");
    assert.equal(word(job, { wire: [launch(1, "load.1")], drilled: 4 }, "during the drill"), "failed");
    assert.equal(word(job, [...job, ...finishes(5, "load.2")], "during the drill"), "failed");
    assert.equal(word(job, { wire: runs(1, "load.1"), drilled: 30 }, "during the drill"), "passed");
    assert.equal(word(service, [...service, ...runs(5, "web.2")], "during the drill"), "passed");
    const returned = [...runs(1, "load.1"), update(4, "load.1", "UNREACHABLE", { uuid: "" })];
    assert.equal(word(job, [...returned, ...runs(5, "load.2")], "during the drill"), "passed");
    const reserves = (value: number) => ({ wire: [], resources: [disk(value)] });
    assert.equal(word(reserves(1), reserves(2), "during the drill"), "passed");
    assert.equal(word(cancelled, [...service, kill(5, "web.1")], "during the drill"), "failed");
  });

  it("names every call that was lost behind the chosen one", () => {
    const wire = [offer(1, "o1"), call(1, "REVIVE"), call(1, "MESSAGE"), decline(1, "o1")];
    const { facts, drilled, ended } = factsOf(wire, { wire, offers: ["o1"] }, { name: "message-lost" });
    const faultLine = (lost: Message[]) => {
      const [message] = lost;
      const fault = { ...facts.fault, when: { ...facts.fault.when, type: message!.type }, message, lost };
      return outcomeClaim({ ...facts, fault }, drilled, ended).message.split("\n")[1];
    };
    const calls = facts.messages.filter(({ kind }) => kind === "call");
    assert.equal(faultLine(calls.slice(-3)), "the fault: REVIVE was lost, and with it MESSAGE, DECLINE");
    assert.equal(faultLine(calls.slice(-1)), "the fault: DECLINE was lost");
    assert.equal(faultLine([calls[0]!, { ...calls[0]! }]), "the fault: SUBSCRIBE was lost");
  });

  it("does not take a call that was lost behind the chosen one for its repetition", () => {
    const wire = [...upgrade, kill(1, "old.1"), kill(2.5, "old.1")];
    const baseline = [...upgrade, ...kills(1, "old.1")];
    const { facts, drilled, ended } = factsOf(baseline, wire, { name: "message-lost" });
    const fault = { ...facts.fault, lost: facts.messages.filter(({ type }) => type === "KILL") };
    assert.match(
      outcomeClaim({ ...facts, fault }, drilled, ended).message,
      /\nthen: the framework sent nothing about it\nthe KILL for "old.1" was not repeated/,
    );
  });

  it("lets a scheduler keep offers if it does so without the fault", () => {
    const hoards = { wire: [offer(1, "o1")], offers: ["o1"] };
    holds(hoards, hoards);
    assert.match(judged(hoards, { wire: declined, offers: ["o1"] }), /^failed: 1 offer/);
  });

  it("is unverified for what comes later than the baselines lasted, and names the setting", () => {
    const after = (later: Sent[]) => judged(service, { wire: [...service, ...later], drilled: 30 });
    assert.match(after(told(24, "web.1", "FINISHED")), /^passed: excused: .*ended before the task did$/);
    for (const later of [runs(27, "cache.1"), runs(27, "web.2"), kills(27, "web.1")])
      assert.match(after(later), /^unverified: .*later than the baselines lasted\n.*write work: 40s/);
  });

  it("does not count the scheduler's downtime", () => {
    const step = { wire: [...job, ...finishes(35, "load.2")], drilled: 40 };
    assert.match(judged(job, step, { back: 33 }), /^failed: "load" finished twice[^]*work: 50s/);
  });

  it("offers no guarantee for work that the fault did not touch", () => {
    for (const step of [[call(1, "REVIVE")], [...job, ...declined, ...finishes(5, "load.2")]])
      assert.match(judged(job, step), /^failed: .*\nthe fault: .*\nthen: .*$/);
    assert.match(judged(cancelled, [launch(1, "web.1"), call(1, "REVIVE")]), /^failed: (?![^]*guarantee)/);
  });

  it("does not excuse a repeat with the refusal of a second ACCEPT", () => {
    const refusal = update(4, "load.1", "LOST", { uuid: "", reason: "REASON_INVALID_OFFERS" });
    const retried = [launch(1, "load.1"), launch(4, "load.1"), refusal, ...told(6, "load.1", "FINISHED")];
    holds(job, retried);
    assert.match(
      judged(job, [...retried, ...finishes(5, "load.2")]),
      /^failed: "load" finished twice[^]*refused a second ACCEPT.*$/,
    );
  });

  it("names the setting if a job may have outlasted the baselines", () => {
    const next = [...service, ...told(33, "web.1", "FINISHED"), ...finishes(34, "load.1")];
    assert.match(judged(service, { wire: next, drilled: 40 }, { back: 32 }), /^unverified: [^]*work: 50s/);
    assert.match(
      judged(service, [launch(1, "web.1")], { guarantee: "at-most-once" }),
      /^failed: [^]*long job.*work:/,
    );
  });

  it("does not take two jobs with a long pause for recurring work", () => {
    const two = [...finishes(1, "job-1.1"), ...finishes(15, "job-2.2")];
    assert.match(judged(two, [...two, ...finishes(5, "job-1.3")]), /^failed: "job-1" finished twice/);
  });

  it("is unverified for work on which the baselines disagree, unless the drill accepts that", () => {
    for (const second of [5, 22]) {
      const other = [...service, ...finishes(second, "smoke.1")];
      assert.match(
        judged(service, other, { other }),
        /^unverified: .*differ in "smoke".*\n.*waive: \[coverage]/,
      );
      assert.match(judged(service, other, { other, waivesCoverage: true }), /^passed: not compared: "smoke"/);
    }
    const reserves = (value: number) => ({ wire: service, resources: [disk(value)] });
    assert.match(judged(reserves(1), reserves(1), { other: reserves(2) }), /^unverified: .*amount of disk/);
  });

  it("compares rare work for as long as both baselines lasted", () => {
    const other = { wire: [...job, ...finishes(30, "load.2")], drilled: 35 };
    holds(job, job, { other });
    const sooner = { ...other, wire: [...job, ...finishes(19, "load.2")] };
    holds({ wire: job, ended: 20 }, job, { other: sooner });
    holds(service, service, { other: { ...other, wire: [...service, ...kills(30, "web.1")] } });
    assert.match(judged(job, [], { other }), /^failed: "load" never ran/);
    assert.match(
      judged(job, job, { other: { ...other, wire: [...job, ...finishes(9, "load.2")] } }),
      /^unverified/,
    );
  });

  it("only doubts a difference in a batch whose end just one baseline saw", () => {
    const batch = (...jobs: number[]) => ({
      wire: jobs.flatMap((number, i) => finishes(1 + 5 * i, `job-${number}.${i}`)),
      drilled: 60,
    });
    const cutShort = { ...batch(1, 2, 3, 4), drilled: 17, ended: 18 };
    const whole = batch(1, 2, 3, 4, 5, 6);
    holds(cutShort, whole, { other: whole });
    holds(whole, whole, { other: cutShort });
    const after = (...jobs: number[]) => judged(cutShort, batch(...jobs), { other: whole });
    assert.match(after(1, 2, 3, 4, 5), /^unverified: .*did not both see that work end/);
    assert.match(after(1, 1, 2, 3, 4, 5, 6), /^unverified: .*"job-1" ran more than once/);
  });

  it("compares work after the test, if the baselines agree on it only then", () => {
    const early = finishes(19, "load.1");
    const late = finishes(21, "load.1");
    holds(early, early, { other: late });
    assert.match(judged(early, [], { other: late }), /^failed: "load" never ran/);
  });

  it("does not count the kill of a task that never started", () => {
    const stuck = (id: string) => [launch(1, id), ...told(1, id, "STARTING"), ...kills(4, id)];
    const replaced = [...stuck("load.1"), ...finishes(5, "load.2")];
    assert.equal(judged(job, replaced), 'passed: excused: "load.1" was killed before it had started');
    holds(job, job, { other: replaced });
    holds(replaced, job);
    assert.match(judged(job, stuck("load.1")), /^failed: "load" never ran/);
    assert.match(judged(job, [...replaced, ...finishes(6, "load.3")]), /^failed: "load" finished twice/);
  });

  it("does not care whether a cancelled task had started", () => {
    const quick = [launch(1, "web.1"), ...kills(1, "web.1")];
    const slow = [...service, ...kills(5, "web.1")];
    for (const other of [quick, slow]) for (const step of [quick, slow]) holds(quick, step, { other });
    holds(slow, quick);
    const withIdle = [...slow, launch(6, "web.2"), ...kills(6, "web.2")];
    assert.match(judged(withIdle, [], { other: slow }), /^failed: "web" never ran/);
    assert.match(
      judged(quick, [...service, ...told(15, "web.1", "FINISHED")]),
      /^failed: "web" ran to its end/,
    );
  });

  it("counts a KILL only if Mesos got it", () => {
    const after = (calls: Sent[], options: Options = {}) =>
      judged(
        [...service, ...kills(1, "web.1")],
        [...service, ...calls, ...told(12, "web.1", "FINISHED")],
        options,
      );
    const twice = [kill(1, "web.1"), kill(9, "web.1")];
    const ofDriver = twice.map((one): Sent => ({ ...one, protocol: "libmesos" }));
    for (const calls of [twice, [...twice, response(9, "KILL", 403)], ofDriver.slice(0, 1)])
      assert.match(after(calls), /^failed/);
    for (const calls of [[...twice, response(9, "KILL", 202)], ofDriver])
      assert.match(after(calls), /^passed: nothing differs/);
    assert.match(after(twice.slice(0, 1), { delivery: "after" }), /^passed: nothing differs/);
  });

  it("does not tell work apart by its port, its host, or which replica is killed", () => {
    const placed = (...places: number[]) =>
      places.flatMap((place, i) => {
        const agent_id = { value: `S${place}` };
        const resources = [
          { name: "ports", ranges: { range: [{ begin: 31000 + place, end: 31000 + place }] } },
        ];
        return [
          event(1, "OFFERS", { offers: [{ agent_id, hostname: `agent-${place}` }] }),
          launch(1, `web.${i}`, `serve agent-${place}:${31000 + place}`, { agent_id, resources }),
          ...told(1, `web.${i}`, "FINISHED"),
        ];
      });
    holds(placed(1, 2), placed(1, 1));
    const replicas = [...runs(1, "web-1"), ...runs(1, "web-2")];
    holds([...replicas, ...kills(1, "web-2")], [...replicas, ...kills(5, "web-1")]);
  });

  const ports = [{ name: "ports", ranges: { range: [{ begin: 31000, end: 31000 }] } }];
  const marks: Record<string, (value: string) => object> = {
    data: (value) => ({ data: btoa(value) }),
    arguments: (value) => ({ command: { arguments: [value] }, resources: ports }),
    "numbers above its ports": (value) => ({ command: { arguments: [`4000${value}`] }, resources: ports }),
    variables: (value) => ({ command: { environment: { variables: [{ value }] } } }),
    labels: (value) => ({ labels: { labels: [{ value }] } }),
    image: (image) => ({ container: { docker: { image } } }),
    executor: (value) => ({ executor: { command: { value } } }),
  };
  for (const [mark, fields] of Object.entries(marks))
    it(`tells work apart by its ${mark}, and offers no guarantee for both a repeat and an omission`, () => {
      const jobs = (...all: string[]) =>
        all.flatMap((value, i) => [
          launch(1, `job.${i}`, "work", fields(value)),
          ...told(1, `job.${i}`, "FINISHED"),
        ]);
      const [a, b] = /arguments|numbers/.test(mark) ? (["1", "2"] as const) : (["a", "b"] as const);
      assert.match(judged(jobs(a, b), jobs(a, a)), /^failed: .*twice.*\n.*never ran(?![^]*guarantee)/);
    });

  it("takes a task that finishes on request for killed", () => {
    const asked = [...service, kill(1, "web.1")];
    assert.match(
      judged([...asked, ...told(1, "web.1", "FINISHED")], asked),
      /^failed: "web" has 1 running task, but none/,
    );
  });

  it("does not take a task for killed if the KILL came too soon or too late, or has not stopped it", () => {
    const options = { delivery: "after" } as const;
    holds(job, [launch(1, "load.1"), kill(1, "load.1"), ...told(4, "load.1", "FINISHED")], options);
    const delayed = update(6, "load.1", "FINISHED", { timestamp: 0.5 });
    holds(job, [...runs(0, "load.1"), kill(1, "load.1"), delayed], options);
    assert.match(judged(cancelled, [...service, kill(1, "web.1")], options), /^failed: "web" has 1 running/);
  });

  // Each row has the messages of the five seconds before a launch.
  const pauses: [string, (at: number) => Sent[], boolean][] = [
    ["left an offer unused", (at) => [offer(at - 2, "o")], true],
    [
      "left it unused while a task started",
      (at) => [offer(at - 2, "o"), update(at, `${at}`, "RUNNING")],
      true,
    ],
    ["left it unused while it reconciled", (at) => [offer(at - 2, "o"), ...calledLost(at, `${at}`)], true],
    ["wanted no offers", (at) => [call(at - 4, "SUPPRESS"), call(at, "REVIVE")], true],
    [
      "had no offer",
      (at) => [call(at - 4.5, "SUPPRESS"), call(at - 4.5, "REVIVE"), call(at, "REVIVE")],
      false,
    ],
    ["waited for a task's end", (at) => [offer(at - 2, "o"), update(at, `${at}`, "FINISHED")], false],
    [
      "wanted no offers until a task's end",
      (at) => [call(at - 4, "SUPPRESS"), update(at, `${at}`, "FINISHED"), call(at, "REVIVE")],
      false,
    ],
  ];
  for (const [what, before, isPeriodic] of pauses)
    it(`${isPeriodic ? "accepts" : "doubts"} a missed turn of work if the scheduler ${what}`, () => {
      const turns = (...numbers: number[]): Run => ({
        wire: numbers.flatMap((number, i) => {
          const at = 6 + 5 * i;
          return [...before(at), offer(at, "used"), ...finishes(at, `tick-${number}`)];
        }),
        drilled: 5 + 5 * numbers.length,
      });
      const message = judged(turns(1, 2, 3), turns(1, 3, 4), { other: turns(1, 2, 3, 4, 5, 6) });
      assert.match(message, isPeriodic ? /^passed/ : /^unverified: .*"tick-2" was passed over/);
    });

  it("asks of recurring work only that it goes on, and still compares the rest", () => {
    const ticks = (...seconds: number[]) =>
      seconds.flatMap((second, i) => finishes(second, `tick-${i}`, "true"));
    const baseline = [...service, ...ticks(1, 6, 11, 16)];
    holds(baseline, [...service, ...ticks(1, 4, 8, 12, 16)]);
    holds(baseline, [...service, ...ticks(1, 9)]);
    const overlapping = [1, 6, 11, 16].flatMap((at) => [
      ...runs(at, `tick.${at}`),
      ...told(at + 6, `tick.${at}`, "FINISHED"),
    ]);
    holds(overlapping, overlapping.slice(0, 10));
    assert.match(
      judged(baseline, [...service, ...ticks(1)]),
      /^failed: .*has not been launched since the fault/,
    );
    assert.match(judged(baseline, [...baseline, ...runs(5, "web.2")]), /^failed: "web" has 2/);
  });

  it("compares what the baselines agree on, and is unverified if that is nothing", () => {
    const twice = [...job, ...finishes(1, "load.2")];
    const other = [...service, ...twice];
    holds([...service, ...job], other, { other, waivesCoverage: true });
    const burst = (...seconds: number[]) => seconds.flatMap((second) => finishes(second, `load.${second}`));
    assert.match(judged(burst(8, 9, 10), burst(7, 8, 9, 10), { other: burst(7, 8, 9, 10) }), /^unverified/);
    assert.match(judged([...service, ...job], job, { other }), /^failed: "web" has 0 running tasks/);
    assert.match(
      judged(job, job, { other: twice }),
      /^unverified: .*"load", which ran twice in one baseline, but once in the other/,
    );
  });

  it("does not take one replica for another if their numbers are fixed", () => {
    const shards = (...ids: string[]) => ids.flatMap((id) => runs(1, id));
    assert.match(
      judged(shards("part-1.1", "part-2.2"), shards("part-1.1", "part-1.2")),
      /"part-1" has 2 .*\n"part-2" has 0/,
    );
  });

  describe("at the end of the test", () => {
    const shutsDown = [...service, ...kills(21, "web.1")];

    it("does not depend on how far the shutdown has got", () => {
      holds(shutsDown, [...service, kill(21, "web.1")]);
      holds(shutsDown, [...service, kill(21, "web.1"), update(21, "web.1", "KILLED", { timestamp: 19.5 })]);
      holds(shutsDown, service, { other: [...service, kill(21, "web.1")] });
      const removed = { wire: service, atEnd: { tasks: { "web.1": "KILLED REASON_FRAMEWORK_REMOVED" } } };
      holds(service, removed);
      holds(removed, service);
    });

    it("still fails for what the shutdown has cleared away", () => {
      assert.match(
        judged(shutsDown, [...shutsDown, ...runs(5, "web.2"), ...kills(21, "web.2")]),
        /^failed: "web" has 2 running/,
      );
      assert.match(
        judged(shutsDown, [launch(1, "web.1"), kill(21, "web.1")]),
        /^failed: "web" has 0 running/,
      );
    });

    it("fails for a task that the shutdown has forgotten", () => {
      assert.match(judged(shutsDown, service), /^failed: "web" has 1 running task, but none/);
    });

    it("is unverified if the step never launched what the baselines did after the drill", () => {
      const baseline = [...job, ...finishes(22, "smoke.1")];
      assert.match(judged(baseline, job), /^unverified: .*"smoke" never ran.*after the drill/);
      holds(baseline, job, { waivesCoverage: true });
    });

    it("accepts missing work that the test has waited for", () =>
      holds([...job, ...finishes(22, "smoke.1")], [...finishes(22, "load.1"), ...runs(23, "smoke.1")]));
  });

  it("passes a replacement and fails a duplicate, however tasks are named", async () => {
    const letters = fc.iterator(fc.stringMatching(/^[a-c1-3]{1,6}$/), { minLength: Infinity });
    const work = fc.record({ kind: fc.constantFrom("api", "cache", "load"), isJob: fc.boolean() });
    const given = fc.record({
      works: fc.array(work, { minLength: 1, maxLength: 5 }),
      naming: fc.constantFrom("KIND", "KIND-COUNT", "taskCOUNT", "KIND-RANDOM", "RANDOM", "KIND-SLOT"),
      command: fc.constantFrom("run", "run KIND", "run KIND --id NAME"),
      pick: fc.nat(),
      letters,
    });
    await fc.assert(
      fc.property(given, ({ works, naming, command, pick, letters: random }) => {
        const used = new Set<string>();
        const fresh = (): string => {
          const word = random.next().value!;
          return used.has(word) ? fresh() : (used.add(word), word);
        };
        const slots = works.map((_, slot) => slot);
        const hit = pick % works.length;
        const run = (order: number[], lost?: number): Sent[] =>
          order.flatMap((slot, count) => {
            const { kind, isJob } = works[slot]!;
            const name = naming
              .replace("KIND", kind)
              .replace("COUNT", `${count}`)
              .replace("SLOT", `${slot}`)
              .replace("RANDOM", fresh);
            const rest = [`${name}.${count}`, command.replace("KIND", kind).replace("NAME", name)] as const;
            return count === lost ? launch(1, ...rest) : (isJob ? finishes : runs)(1, ...rest);
          });
        const baseline = run(slots);
        const other = run(slots);
        holds(baseline, run(slots.toSpliced(hit, 0, hit), hit), { other });
        holds(baseline, run([...slots, hit], hit), { other });
        assert.match(judged(baseline, run([...slots, hit]), { other }), /^failed/);
        assert.match(judged(baseline, run(slots, hit), { other }), /^failed/);
      }),
      { numRuns: 100 },
    );
  });
});

describe("a step's wait for its outcome", () => {
  const waits = (baseline: Sent[], wire: Sent[], second: number, options: Options = {}) => {
    const { facts, drilled } = factsOf(baseline, { wire, drilled: second }, options);
    return isOutcomePending(facts, drilled);
  };

  it("lasts while work is missing, but not once work has been repeated", () => {
    assert.deepEqual(
      [waits(job, [], 15), waits(job, job, 15), waits(job, [...job, ...finishes(5, "load.2")], 15)],
      [true, false, false],
    );
  });

  it("lasts while a lost KILL may yet be repeated", () =>
    assert.ok(waits([...service, ...kills(1, "web.1")], [...service, kill(1, "web.1")], 25)));

  it("lasts as long as the baselines if the scheduler has not heard of its task since its restart", () => {
    const heard = [...service, update(4, "web.1", "RUNNING", { uuid: "" })];
    assert.deepEqual(
      [waits(service, service, 15), waits(service, service, 21), waits(service, heard, 15)],
      [true, false, false],
    );
  });

  it("lasts after a restart for as long as the baselines took to launch anything", () => {
    const slow = finishes(12, "load.1");
    assert.deepEqual([waits(slow, job, 15), waits(slow, job, 19)], [true, false]);
    assert.ok(waits(slow, [...job, ...subscribe(3)], 15, { name: "message-lost", delivery: "after" }));
  });

  it("lasts as long as the baselines if the user has said how long the work takes", () => {
    assert.deepEqual([waits(job, job, 15, { work: 10 }), waits(job, job, 21, { work: 10 })], [true, false]);
  });

  it("lasts while a killed scheduler has not come back", () => assert.ok(waits(job, job, 15, { back: 0 })));

  it("ends with the recovery time, unless the scheduler has only just come back", () => {
    assert.deepEqual([waits(job, [], 70), waits(job, [], 70, { back: 60 })], [false, true]);
    assert.ok(!waits(job, [], 70, { back: 0 }), "it has never come back");
    assert.ok(waits(finishes(12, "load.1"), [], 70), "its work takes 12 s");
  });

  it("lasts until an update whose acknowledgement was lost has come again", () => {
    const options = { name: "message-lost" } as const;
    assert.deepEqual(
      [[], [call(5, "REQUEST")], told(11, "load.1", "FINISHED")].map((later) =>
        waits(job, [...job, ...later], 20, options),
      ),
      [true, true, false],
    );
    assert.ok(!waits(job, job, 20, { ...options, delivery: "after" }));
    assert.ok(!waits(job, [...job, call(1, "REVIVE")], 20, options));
  });

  it("lasts while the framework is busy, but not for ever", () => {
    const busyAt = (second: number) =>
      waits(service, [...service, update(second, "web.1", "RUNNING", { uuid: "again" })], second + 1);
    assert.deepEqual([25, 40].map(busyAt), [true, false]);
  });
});

describe("a step whose job never ran", () => {
  const { facts, drilled, ended } = factsOf(job, [], {});
  const idle = factsOf([], [], {}).facts.expected;
  const usual = {
    drill: {},
    expected: facts.expected,
    answers: [drilled, drilled, ended],
    gap: "",
    exit: {},
  };

  for (const [what, given, expected] of [
    ["all is known", {}, /^waits, failed/],
    ["the drill waives the claim", { drill: { waive: ["outcome"] } }, /^ends/],
    ["the baselines had no job either", { expected: idle }, /^ends, passed: nothing differs/],
    ["its test failed", { exit: { code: 1 }, expected: idle }, /failed after the drill$/],
    ["its test timed out", { exit: { timedOut: true }, expected: idle }, /failed after the drill$/],
    [
      "the baselines are unknown",
      { expected: { unknown: "they failed" } },
      /^ends, unverified: .*they failed/,
    ],
    ["the record has a gap", { gap: "lost packets" }, /^ends, unverified: .*lost packets/],
    ["no master answers", { answers: [] }, /^waits, unverified: .*GET_STATE$/],
    [
      "none does after the test",
      { answers: [drilled, drilled], drill: { guarantee: "at-most-once" } },
      /unverified: .*after the test$/,
    ],
  ] as const)
    it(`is awaited and judged as far as its facts allow: ${what}`, async () => {
      const { drill, answers, gap, exit, ...rest } = { ...usual, ...given };
      const remaining = [...answers];
      const footprint = () => Promise.resolve(remaining.shift());
      const observer = { seen: facts.messages, footprint, gap: () => gap || undefined };
      const step = new StepOutcome(observer as never, { recovery: 60, ...drill } as never, rest.expected);
      step.fault = facts.fault;
      assert.equal(step.workSeconds, "unknown" in rest.expected ? 0 : 20);
      const wait = (await step.isPending()) ? "waits" : "ends";
      const finding = await step.judge(() =>
        Promise.resolve(failureOf({ code: 0, timedOut: false, ...exit }, false)),
      );
      assert.match(`${wait}, ${outcomeWord(finding)}: ${finding.message}`, expected);
    });
});

describe("a framework", () => {
  const rests = (...wire: Sent[]) =>
    activityOf(exchangeOf(0, [...subscribe(0), ...wire]).messages).rests / 1000;

  it("is not at rest while a task starts, or a filter delays its next offer", () => {
    assert.deepEqual(
      [rests(launch(1, "web.1")), rests(...service), rests(decline(1, "o1", 10))],
      [Infinity, 9, 14],
    );
    assert.equal(rests(launch(1, "web.1"), update(1, "web.1", "STARTING")), Infinity);
    assert.equal(rests(...service, call(2, "SUPPRESS"), call(5, "REVIVE")), 8);
  });

  it("is roused by a KILL or by news of a task, but not by a reconciliation without any", () => {
    const later = [
      kill(10, "web.1"),
      update(10, "web.1", "RUNNING"),
      update(10, "web.1", "LOST", { uuid: "" }),
      update(10, "web.1", "RUNNING", { uuid: "" }),
    ];
    assert.deepEqual(
      later.map((one) => rests(...service, one)),
      [13, 13, 13, 9],
    );
  });

  it("is at rest once it has passed up an offer, or wants none", () => {
    const wishes = [[offer(2, "o1"), decline(2, "o1", 10)], [call(2, "SUPPRESS")], [decline(1, "o1", 3600)]];
    assert.deepEqual(
      wishes.map((wish) => rests(...service, ...wish)),
      [4, 4, 4],
    );
  });
});
