// The scheduler with the machines of `runOn`, on a fake clock.
import assert from "node:assert/strict";
import fc from "fast-check";
import { peak, type Script, type Simulated, simulate } from "./simulated-run";

const cells = (count: number, script: Script = {}): Script[] => Array.from({ length: count }, () => script);
const two = { slots: 2 };
const open = { slots: Infinity };
const placesOf = ({ results }: Simulated): string[] =>
  results.toSorted((a, b) => a.index - b.index).map(({ verdict, machine }) => `${verdict} ${machine}`);
const testsOn = ({ spans }: Simulated, n: number) =>
  spans.filter(({ machine, what }) => machine === n && what === "test");

describe("a run on other machines", () => {
  it("gives each machine a cell before any gets a second", async () => {
    const run = await simulate(cells(3), { room: open, machines: [two, two, two] });
    assert.deepEqual(placesOf(run), ["passed m0", "passed m1", "passed m2"]);
  });

  it("lets each machine take cells by its own slots and memory", async () => {
    const machines = [{ slots: 1 }, { slots: 4 }, { slots: 4, engineMemory: 2 }];
    const run = await simulate(cells(30, { engineMemory: 1 }), { room: open, machines });
    assert.deepEqual(
      [0, 1, 2].map((n) => peak(testsOn(run, n), "test")),
      [1, 4, 2],
    );
  });

  it("starts clusters ahead, so that three machines need a third of the time", async () => {
    const secondsOn = async (count: number): Promise<number> =>
      (await simulate(cells(24, { start: 3, remove: 1 }), { room: open, machines: Array(count).fill(two) }))
        .seconds;
    assert.ok((await secondsOn(3)) / (await secondsOn(1)) < 0.36);
  });

  it("keeps the matrix's order if only one test may run at a time", async () => {
    const run = await simulate(cells(7), { room: { slots: 1 }, machines: [two, two, two] });
    assert.deepEqual(
      run.results.map(({ index }) => index),
      [0, 1, 2, 3, 4, 5, 6],
    );
    assert.equal(peak(run.spans, "test"), 1);
  });

  it("runs a lost machine's cells again, and counts them as neither failed nor flaky", async () => {
    const run = await simulate(cells(4), {
      room: open,
      failFast: true,
      machines: [two, { ...two, diesAt: 10 }],
    });
    assert.deepEqual(placesOf(run), Array(4).fill("passed m0"));
    assert.deepEqual(
      run.results.flatMap(({ attempts }) => attempts),
      [],
    );
  });

  for (const [count, isAsked] of [
    [2, false],
    [9, true],
  ] as const)
    it(`${isAsked ? "asks" : "does not ask"} for a lost machine if ${isAsked ? "cells wait" : "no cell waits"}`, async () => {
      let asked = false;
      const machines = [two, { ...two, diesAt: 10 }];
      await simulate(cells(count), { room: open, machines, onRecover: () => (asked = true) });
      assert.equal(asked, isAsked);
    });

  it("waits for a machine that is still to join, and gives up once there is none", async () => {
    const dying = { ...two, diesAt: 10 };
    assert.deepEqual(placesOf(await simulate(cells(1), { machines: [dying, { ...two, joinsAt: 90 }] })), [
      "passed m1",
    ]);
    const [result] = (await simulate(cells(1), { machines: [dying] })).results;
    assert.deepEqual(
      [result!.verdict, result!.exitCode, result!.reason],
      ["error", 3, "no machine is left to run it"],
    );
  });

  it("stops a cell that keeps losing its machine", async () => {
    const machines = [10, 25, 40, undefined].map((diesAt) => ({ slots: 1, diesAt }));
    const [result] = (await simulate(cells(1), { machines })).results;
    assert.match(result!.reason, /^it lost its machine 3 times \(m0, m1, m2\)/);
  });

  it("moves a cell past any number of full machines, and names the last one if none is left", async () => {
    const full = Array.from({ length: 4 }, () => ({ ...two, isFull: true }));
    assert.deepEqual(placesOf(await simulate(cells(1), { machines: [...full, two] })), ["passed m4"]);
    const [result] = (await simulate(cells(1), { machines: full })).results;
    assert.deepEqual([result!.exitCode, result!.reason], [3, "no machine is left to run it\nm3 is full"]);
  });

  it("lets a machine that is left out finish its clusters, also one that has started ahead", async () => {
    const run = await simulate(cells(3), { room: open, machines: [{ slots: 1, leftOutAt: 20 }] });
    assert.deepEqual(placesOf(run), ["passed m0", "passed m0", "error undefined"]);
  });

  it("retries a failed cell on another machine", async () => {
    const [result] = (
      await simulate([{ verdicts: ["failed", "failed"] }], { retries: 1, machines: [two, two] })
    ).results;
    assert.deepEqual([result!.attempts[0]!.machine, result!.machine], ["m0", "m1"]);
  });

  it("refuses a cell only if every machine does", async () => {
    const run = await simulate([{ refusedOn: [0] }, { refusedOn: [0, 1] }], {
      room: open,
      machines: [two, two],
    });
    assert.deepEqual(placesOf(run), ["passed m1", "refused undefined"]);
  });

  it("lets a cell wait one round for its warm cluster, but no longer", async () => {
    const run = await simulate(cells(3, { home: 1 }), { room: open, machines: [{ slots: 1 }, { slots: 1 }] });
    assert.deepEqual(placesOf(run), ["passed m1", "passed m1", "passed m0"]);
  });

  it("gives every cell one result, and keeps every limit, whatever happens to the machines", async () => {
    const seconds = fc.integer({ min: 0, max: 60 });
    const script = fc.record({
      overlap: fc.constantFrom("ahead", "removal", "none"),
      prepare: seconds,
      start: fc.integer({ min: 1, max: 9 }),
      test: seconds,
      verdicts: fc.array(fc.constantFrom("passed", "failed"), { maxLength: 2 }),
      home: fc.integer({ min: -1, max: 2 }),
      refusedOn: fc.subarray([0, 1]),
    });
    const sometimes = fc.option(seconds, { nil: undefined, freq: 2 });
    const machine = fc.record({
      slots: fc.integer({ min: 1, max: 3 }),
      joinsAt: sometimes,
      diesAt: sometimes,
      leftOutAt: sometimes,
    });
    const settings = fc.record({
      machines: fc.array(machine, { minLength: 1, maxLength: 3 }),
      room: fc.record({ slots: fc.constantFrom(1, 3, Infinity), memory: fc.constantFrom(2, Infinity) }),
      retries: fc.integer({ min: 0, max: 1 }),
      failFast: fc.boolean(),
    });
    await fc.assert(
      fc.property(fc.array(script, { minLength: 1, maxLength: 8 }), settings, async (scripts, given) => {
        const run = await simulate(scripts, given);
        assert.equal(run.error, undefined);
        assert.deepEqual(run.results.map(({ index }) => index).sort(), [...scripts.keys()]);
        assert.ok(peak(run.spans, "test") <= given.room.slots);
        assert.ok(peak(run.spans, "cluster") <= given.room.memory);
        for (const [n, { slots }] of given.machines.entries())
          assert.ok(peak(testsOn(run, n), "test") <= slots);
      }),
      { numRuns: 150 },
    );
  });
});
