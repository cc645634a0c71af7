import assert from "node:assert/strict";
import { awaitedClaim } from "../../../automation/drills/claims/judge";
import { witnessOf } from "../../../automation/drills/claims/witness";
import type { Gap } from "../../../automation/observation/exchange/message";
import type { Recording } from "../../../automation/observation/exchange/recording";
import { at, framework, scene, task, verdict } from "./scene";
import { acknowledge, call, gap, request, response, type Sent, subscribe, update } from "./wire";

const web = framework();
const baseline = { second: -1, frameworks: [web], tasks: [task("a.1")] };
const missing = "some packets were not captured";

/** The fault lasts from second 0 to 5, and the claim is judged at second 20. */
const updates = (wire: readonly Sent[], options: Parameters<typeof verdict>[3] = {}): string =>
  verdict("updates", "agent-restarts", [baseline, { ...baseline, second: 19 }], { wire, ...options });

describe("the claim that every status update is acknowledged", () => {
  const running = update(6, "a.1", "RUNNING");
  const answer = acknowledge(6, "a.1", "RUNNING");
  const blame = /^failed: Mesos still waits for web to acknowledge TASK_RUNNING of task a\.1; /;

  it("fails for a single TASK_RUNNING, also from before the fault", () => {
    assert.match(updates([running]), blame);
    assert.match(updates([{ ...running, second: -20 }]), /; send ACKNOWLEDGE for every update/);
    assert.match(updates([running], { drivers: ["f1"] }), /; return from statusUpdate/);
  });

  it("holds once the update is acknowledged, and says if there was none", () => {
    assert.equal(updates([running, answer]), "passed: no missing acknowledgement holds up a task");
    assert.equal(updates([]), "passed: no acknowledgement fell due during the drill");
    assert.match(updates([update(6, "a.1", "LOST", { uuid: undefined })]), /^passed/);
  });

  it("does not count an acknowledgement of another update, or one that the master refused", () => {
    assert.match(updates([running, acknowledge(6, "a.1", "STARTING")]), blame);
    assert.match(
      updates([running, answer, response(6, "ACKNOWLEDGE", 400, "no Mesos-Stream-Id")]),
      /^failed: .*the master answered its ACKNOWLEDGE with 400 no Mesos-Stream-Id$/,
    );
    assert.match(updates([running, answer, response(6, "ACKNOWLEDGE", 503)]), /^passed/);
  });

  it("does not count an acknowledgement with another agent's id, which the master accepts and drops", () => {
    const astray = { task_id: { value: "a.1" }, agent_id: { value: "S2" }, uuid: btoa("a.1 RUNNING") };
    const wire = [running, call(6, "ACKNOWLEDGE", astray), response(6, "ACKNOWLEDGE", 202)];
    assert.match(updates(wire), /^failed: .*; its ACKNOWLEDGE must have the update's agent_id$/);
    assert.match(updates([...wire, answer]), /^passed/);
  });

  it("asks for a second acknowledgement of a repeated update, unless the two crossed", () => {
    assert.match(updates([running, answer, { ...running, second: 6.1 }]), /^passed/);
    const early = [running, answer].map((one) => ({ ...one, second: -10 }));
    assert.match(updates([...early, running]), blame);
  });

  it("excuses an update that was in flight", () => {
    assert.match(updates([{ ...running, second: 10.5 }]), /^passed/, "just sent");
    assert.match(updates([{ ...running, arrived: false }]), /^passed/, "it never arrived");
    assert.match(updates([running, { ...answer, arrived: false }]), /^passed/, "its answer never did");
    assert.match(updates([running], { until: at(6.5) }), /^passed/, "the test ended");
    assert.match(updates([{ ...running, master: "master-2" }]), /^passed/, "its master ended");
    assert.match(updates([{ ...running, second: 1 }, ...subscribe(6)]), /^passed/, "its connection ended");
    assert.match(updates([{ ...running, second: 1 }, ...subscribe(6), running]), blame);
  });

  it("fails for an acknowledgement that came late, and does not wait any longer", () => {
    const after = (second: number): Sent[] => [running, { ...answer, second }];
    assert.match(updates(after(15.9)), /^passed/);
    assert.match(updates(after(16)), /^failed: web left TASK_RUNNING of task a\.1 unacknowledged for 10 s/);
    const awaited = (wire: readonly Sent[]) =>
      awaitedClaim(scene("agent-restarts", [baseline, { ...baseline, second: 19 }], { wire }), false)?.id;
    assert.deepEqual([awaited([running]), awaited(after(16))], ["updates", undefined]);
    const other = update(6, "a.2", "RUNNING");
    const slowed = [
      { ...running, second: -5 },
      { ...answer, second: 9.5 },
    ];
    assert.match(updates(slowed), /^passed/, "only the time since the fault counts");
    assert.deepEqual([awaited([other, ...slowed]), awaited([other, ...after(16)])], ["updates", undefined]);
  });

  for (const [drill, latest] of [
    ["agent-partitioned", 11],
    ["zookeeper-quorum-lost", 15],
    ["connection-cut", 20],
  ] as const)
    it(`gives an update from within ${drill} until second ${latest}`, () => {
      const answeredAt = (second: number): string =>
        verdict("updates", drill, [baseline, { ...baseline, second: 30 }], {
          wire: [
            { ...running, second: 1 },
            { ...answer, second },
          ],
        });
      assert.match(answeredAt(latest - 0.1), /^passed/);
      assert.match(answeredAt(latest), /^failed/);
    });

  it("finds the framework by the task if the recording joined its stream late", () => {
    const unowned = (message: Sent): Sent => ({ ...message, framework: undefined }) as unknown as Sent;
    assert.match(updates([unowned(running)]), blame);
    assert.match(updates([unowned(update(6, "b.1", "RUNNING"))]), /^skipped: could not be checked/);
  });

  it("is not checked without a complete record", () => {
    for (const wire of [[], [running]])
      assert.equal(updates(wire, { missing }), `skipped: could not be checked: ${missing}`);
  });

  it("holds without a complete record only if the leader's counters agree", () => {
    assert.match(updates([], { missing, after: { unacknowledged: 0 } }), /^passed: master-1 counts as many/);
    assert.equal(
      updates([], { missing, after: { unacknowledged: 2 } }),
      `skipped: could not be checked: master-1 counts 2 updates without an acknowledgement, and ${missing}`,
    );
  });
});

describe("a framework that is removed after it has subscribed again", () => {
  const steps = [baseline, { second: 4, master: "master-2", removed: [web] }];
  const subscription = (options: Parameters<typeof verdict>[3]): string =>
    verdict("subscription", "leader-dies", steps, options);

  it("has come through the fault only if it was torn down", () => {
    assert.match(subscription({ wire: [call(4, "TEARDOWN")] }), /^passed/);
    assert.match(
      subscription({ wire: request(4, "POST /master/teardown", 200, "frameworkId=f1") }),
      /^passed/,
    );
    assert.match(subscription({ wire: [] }), /^failed: Mesos removed web/);
  });

  it("is not judged without a complete record", () => {
    assert.match(subscription({ missing }), /^skipped: could not be checked: web subscribed again and was/);
  });
});

describe("the witness of a drill", () => {
  /** A stand-in for a recording, whose gaps appear only once it has caught up. */
  function recordingWith(...late: Gap[]): Recording {
    const gaps: Gap[] = [];
    const done = (): Promise<void> => Promise.resolve();
    const catchUp = (): Promise<void> => done().then(() => void gaps.push(...late));
    const listen = (): Disposable => ({ [Symbol.dispose]: () => undefined });
    const reach = () => Promise.resolve({ seen: false });
    return {
      gaps,
      catchUp,
      listen,
      reach,
      begin: done,
      beginCommand: done,
      stop: done,
      [Symbol.asyncDispose]: done,
    };
  }
  const never = new AbortController().signal;

  it("knows nothing if recording is off, or the record has a gap that is not minor", async () => {
    assert.deepEqual(await witnessOf(undefined, never).testify(), { missing: "test.record is false" });
    assert.deepEqual(await witnessOf(recordingWith(gap), never).testify(), { missing });
    assert.ok("until" in (await witnessOf(recordingWith({ ...gap, minor: true }), never).testify()));
  });

  it("covers no time after the test has ended", async () => {
    const test = new AbortController();
    const witness = witnessOf(recordingWith(), test.signal);
    test.abort();
    const ended = Date.now();
    while (Date.now() === ended) await Promise.resolve();
    const testimony = await witness.testify();
    assert.ok("until" in testimony && testimony.until <= ended);
  });
});
