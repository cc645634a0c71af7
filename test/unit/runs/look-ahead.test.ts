import assert from "node:assert/strict";
import fc from "fast-check";
import { nextStep, type ScheduledCell, type Load } from "../../../automation/runs/scheduling/next-step";
import { overlapOf } from "../../../automation/runs/scheduling/overlap";
import type { DrillSpec } from "../../../core/model/spec/drill-spec";
import type { CellSpec, ContainerSpec, GcpTargetSpec } from "../../../core/model/spec/spec";
import { agentGroup, clusterSpec, sshTarget } from "../fixtures";
import { peak, simulate, times, type Script, type Simulated, type Span } from "./simulated-run";

const cells = (count: number, script: Script = {}): Script[] => Array<Script>(count).fill(script);
const verdictsOf = ({ results }: Simulated): string[] =>
  results.toSorted((a, b) => a.index - b.index).map(({ verdict }) => verdict);

// Unless a test says otherwise, a cluster starts in 5 s, its test takes 30 s, and its removal 2 s.
describe("the schedule of a run", () => {
  it("runs the tests back to back, and ends when the last cluster is gone", async () => {
    const { spans, seconds } = await simulate(cells(3));
    assert.deepEqual(times(spans, "test"), ["0: 5-35", "1: 35-65", "2: 65-95"]);
    assert.deepEqual(times(spans, "cluster"), ["0: 0-37", "1: 6-67", "2: 37-97"]);
    assert.equal(seconds, 97);
  });

  it("keeps every slot busy", async () => {
    const { spans, seconds } = await simulate(cells(8), { room: { slots: 2 } });
    assert.deepEqual([peak(spans, "test"), peak(spans, "cluster"), seconds], [2, 4, 5 + 4 * 30 + 2]);
  });

  it("starts nothing ahead until the test leaves processors idle", async () => {
    const { spans } = await simulate(cells(3), { idle: (now) => (now >= 20 && now < 30 ? 2 : 1) });
    assert.deepEqual(times(spans, "cluster"), ["0: 0-37", "1: 20-67", "2: 65-102"]);
  });

  for (const [title, script, settings, starts] of [
    ["the memory holds one cluster", {}, { room: { memory: 1 } }, 37],
    ["the engine's memory holds one cluster", { engineMemory: 1 }, { room: { engineMemory: 1 } }, 37],
    ["the subnet holds one cluster", {}, { room: { clusters: 1 } }, 37],
    ["the clusters must not overlap", { overlap: "none" }, {}, 37],
    ["only their removal may overlap", { overlap: "removal" }, {}, 35],
  ] as const) {
    it(`starts nothing ahead if ${title}`, async () => {
      const { spans } = await simulate(cells(2, script), settings);
      assert.deepEqual(times(spans, "cluster"), ["0: 0-37", `1: ${starts}-${starts + 37}`]);
    });
  }

  it("gives turns in the order in which the cells started", async () => {
    const scripts = [{ test: 20 }, { test: 90 }, { start: 30 }, { start: 1 }];
    const { spans } = await simulate(scripts, { room: { slots: 2 }, idle: () => Infinity });
    assert.deepEqual(times(spans, "test"), ["0: 5-25", "1: 5-95", "2: 31-61", "3: 61-91"]);
  });

  for (const [title, settings, first, end] of [
    ["--fail-fast", { failFast: true }, "failed", 37],
    ["Ctrl-C", { interruptAt: 20 }, "interrupted", 22],
    ["a newer round", { supersedeAt: 20 }, "interrupted", 22],
  ] as const) {
    it(`removes a waiting cluster untested after ${title}`, async () => {
      const run = await simulate([{ verdicts: ["failed"] }, {}, {}], settings);
      assert.deepEqual(verdictsOf(run), [first, "skipped", "skipped"]);
      assert.deepEqual(times(run.spans, "cluster"), [`0: 0-${end}`, `1: 6-${end}`]);
      assert.equal(times(run.spans, "test").length, 1);
    });
  }

  it("lets a cell keep its turn for a retry", async () => {
    const run = await simulate([{ verdicts: ["failed"] }, {}], { retries: 1, failFast: true });
    assert.deepEqual(times(run.spans, "test"), ["0: 5-35", "0: 42-72", "1: 72-102"]);
    assert.deepEqual(verdictsOf(run), ["flaky", "passed"]);
  });

  it("finds another turn for the retry of a cell whose removal failed", async () => {
    const run = await simulate([{ leaks: true }, {}, {}], { retries: 1 });
    assert.deepEqual(times(run.spans, "test"), ["0: 5-35", "1: 35-65", "0: 70-100", "2: 105-135"]);
    assert.deepEqual(verdictsOf(run), ["flaky", "passed", "passed"]);
  });

  it("rejects with an internal error only when the other clusters are gone", async () => {
    const { spans, error } = await simulate([{ throws: true }, { test: 50 }, {}], { room: { slots: 2 } });
    assert.match(String(error), /broken/);
    assert.deepEqual(times(spans, "cluster"), ["0: 0-35", "1: 0-57", "2: 6-37"]);
  });

  it("prepares images in the order of need, while earlier cells run", async () => {
    const run = await simulate([{}, { prepare: 10 }, { prepare: 10, lacksImages: true }, { prepare: 10 }]);
    assert.deepEqual(times(run.spans, "prepare"), ["1: 0-10", "2: 15-25", "3: 25-35"]);
    assert.deepEqual(times(run.spans, "test"), ["0: 5-35", "1: 35-65", "3: 65-95"]);
    assert.deepEqual(verdictsOf(run), ["passed", "passed", "error", "passed"]);
  });

  it("prepares images beside a busy test only for a cell that could start", async () => {
    const { spans } = await simulate([{}, ...cells(2, { prepare: 10 })], { idle: () => 0 });
    assert.deepEqual(times(spans, "prepare"), ["1: 0-10", "2: 35-45"]);
    const wide = await simulate(cells(5, { prepare: 10 }), { idle: () => 0, room: { slots: 5 } });
    assert.equal(peak(wide.spans, "prepare"), 3);
  });
});

describe("the decision to start a cluster ahead", () => {
  const job = (change: Partial<ScheduledCell>): ScheduledCell => ({
    ...{ memory: 10, overlap: "ahead", stage: "testing", since: 0, turn: "held" },
    ...change,
  });
  const starts = (others: readonly Partial<ScheduledCell>[], load: Partial<Load> | undefined): boolean =>
    nextStep(
      {
        started: others.map(job),
        queue: [job({ stage: "queued", turn: "pending" })],
        isStopping: false,
        load: load && { since: 10, processors: 2, idle: 2, freeMemory: 100, ...load },
      },
      { slots: others.filter(({ turn = "held" }) => turn === "held").length, memory: 100 },
    )?.kind === "start-ahead";
  const early = { stage: "starting", turn: "pending" } as const;

  for (const [situation, others, load, expected] of [
    ["a test that sleeps", [{}], { idle: 1.7 }, true],
    ["a test that sleeps on the only processor", [{}], { processors: 1, idle: 0.8 }, true],
    ["a test that keeps one of two processors busy", [{}], { idle: 1 }, false],
    ["a test whose load has not been measured", [{}], undefined, false],
    ["a test that began during the measurement", [{ since: 11 }], {}, false],
    ["a test that has taken the memory", [{}], { freeMemory: 9 }, false],
    ["a drill", [{}, { overlap: "removal" }], { processors: 16, idle: 16 }, false],
    ["another start, on two processors", [{}, {}, early], {}, false],
    ["another start, on four processors", [{}, {}, early], { processors: 4, idle: 3.5 }, true],
    ["another start that needs the memory", [{}, {}, early], { idle: Infinity, freeMemory: 19 }, false],
    ["a waiting cluster for each slot", [{}, { ...early, stage: "waiting" }], {}, false],
    ["a removal for each slot", [{}, { stage: "removing", turn: "over" }], {}, false],
  ] as const) {
    it(`is ${expected ? "yes" : "no"} beside ${situation}`, () =>
      assert.equal(starts(others, load), expected));
  }
});

const mounts = (readOnly: boolean): ContainerSpec["mounts"] & {} => [
  { source: "/a", target: "/a", readOnly },
];
const withAgent = (change: Parameters<typeof agentGroup>[0]): Pick<CellSpec, "cluster"> => ({
  cluster: clusterSpec({ agents: [agentGroup(change)] }),
});
const kinds = {
  "a local cluster": [{ cluster: clusterSpec() }, "ahead"],
  "a read-only mount": [withAgent({ mounts: mounts(true) }), "ahead"],
  "Docker tasks": [withAgent({ flags: { containerizers: "docker" } }), "ahead"],
  "a drill": [
    { cluster: clusterSpec(), drill: { name: "leader-failover" } as unknown as DrillSpec },
    "removal",
  ],
  "a user's container that an app may need": [
    { cluster: clusterSpec({ containers: [{} as ContainerSpec], apps: [{ definition: {} }] }) },
    "removal",
  ],
  "ssh hosts, whose ports are shared": [{ cluster: clusterSpec({ target: sshTarget() }) }, "none"],
  "billed machines": [{ cluster: clusterSpec({ target: { kind: "gcp" } as GcpTargetSpec }) }, "none"],
  "a writable mount": [withAgent({ mounts: mounts(false) }), "none"],
  "a writable mount in a user's container": [
    { cluster: clusterSpec({ containers: [{ mounts: mounts(false) } as ContainerSpec] }) },
    "none",
  ],
  "a cgroups_root of the user's": [withAgent({ flags: { cgroups_root: "mine" } }), "none"],
  "Docker tasks on this machine's ports": [
    withAgent({ flags: { containerizers: "docker", docker_socket: "/run/docker.sock" } }),
    "none",
  ],
} as const;

describe("what may happen outside a cell's turn", () => {
  for (const [kind, [cell, overlap]] of Object.entries(kinds)) {
    it(`is "${overlap}" for ${kind}, unless looking ahead is off`, () => {
      const found = (["auto", "always", "never"] as const).map((when) => overlapOf(cell, when));
      assert.deepEqual(found, [overlap, overlap, "none"]);
    });
  }

  it("is only the removal if every warm cluster is ready, unless the user insists", () => {
    const cell = { cluster: clusterSpec() };
    const found = (["auto", "always", "never"] as const).map((when) => overlapOf(cell, when, true));
    assert.deepEqual(found, ["removal", "ahead", "none"]);
  });
});

describe("any schedule", () => {
  const seconds = (max: number): fc.Arbitrary<number> => fc.integer({ min: 1, max });
  const seldom = <T>(value: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> =>
    fc.oneof({ arbitrary: fc.constant(undefined), weight: 3 }, value);
  const rarely = fc.nat(9).map((n) => n === 9);
  const script = fc.record({
    overlap: seldom(fc.constantFrom(...Object.values(kinds))).map((kind) =>
      kind === undefined ? "ahead" : overlapOf(kind[0], "auto"),
    ),
    memory: fc.integer({ min: 1, max: 4 }),
    prepare: seldom(seconds(9)),
    ...{ start: seconds(6), test: seconds(15), remove: seconds(4) },
    verdicts: fc.array(fc.constantFrom("passed", "passed", "failed", "not-ready"), { maxLength: 3 }),
    ...{ lacksImages: rarely, stays: rarely, leaks: rarely },
  });
  const scripts = fc.array(script, { maxLength: 8, size: "max" });
  const settings = fc.record({
    room: fc.record({
      slots: fc.integer({ min: 1, max: 3 }),
      memory: seldom(fc.integer({ min: 1, max: 12 })).map((limit) => limit ?? Infinity),
      clusters: seldom(fc.integer({ min: 1, max: 4 })).map((limit) => limit ?? Infinity),
    }),
    retries: fc.nat(2),
    failFast: fc.boolean(),
    idle: fc
      .array(fc.constantFrom(0, 2, 2, Infinity), { minLength: 1 })
      .map((values) => (now: number) => values[now % values.length] ?? 0),
    interruptAt: seldom(seconds(60)),
    supersedeAt: seldom(seconds(60)),
    choose: fc
      .nat(2)
      .map((step) => (waiting: readonly number[], now: number) => (step * now) % waiting.length),
  });
  const meet = (a: Span, b: Span): boolean => a.cell !== b.cell && a.from < b.to && b.from < a.to;

  it("stays within its limits, reports every cell once, and leaves no cluster", async () => {
    let startedAhead = 0;
    await fc.assert(
      fc.property(scripts, settings, async (all, chosen) => {
        const { spans, results, error } = await simulate(all, chosen);
        const { slots, memory, clusters } = chosen.room;
        const of = (what: Span["what"]): Span[] => spans.filter((span) => span.what === what);
        assert.equal(error, undefined);
        assert.deepEqual(results.map(({ index }) => index).sort(), [...all.keys()]);
        assert.ok(of("cluster").every(({ to }) => to < Infinity));
        assert.ok(peak(spans, "test") <= slots && peak(spans, "ahead") <= slots);
        assert.ok(peak(spans, "cluster") <= clusters);
        // A cell that exceeds the memory runs alone.
        assert.ok(peak(spans, "cluster", (cell) => Math.min(memory, all[cell]?.memory ?? 0)) <= memory);
        assert.ok(peak(spans, "cluster", (cell) => Number(all[cell]?.overlap === "none")) <= slots);
        const sensitive = of("cluster").filter(({ cell }) => all[cell]?.overlap !== "ahead");
        for (const ahead of of("ahead"))
          assert.ok(all[ahead.cell]?.overlap === "ahead" && !sensitive.some((other) => meet(ahead, other)));
        const stopped = Math.min(chosen.interruptAt ?? Infinity, chosen.supersedeAt ?? Infinity);
        assert.ok(of("cluster").every(({ from }) => from <= stopped));
        for (const { index, verdict, attempts } of results) {
          const tests = of("test").filter(({ cell }) => cell === index).length;
          assert.ok(verdict === "skipped" ? tests === 0 : attempts.length <= chosen.retries);
        }
        startedAhead += of("ahead").length;
      }),
      { numRuns: 300 },
    );
    assert.ok(startedAhead > 50, `only ${startedAhead} clusters started ahead`);
  });

  it("gives the verdicts of a run that does not look ahead", () =>
    fc.assert(
      fc.property(scripts, settings, async (all, { room, retries, idle }) => {
        const plain = all.map((one) => ({ ...one, overlap: "none" as const }));
        const [ours, theirs] = [all, plain].map((some) =>
          simulate(some, { room, retries, idle }).then(verdictsOf),
        );
        assert.deepEqual(await ours, await theirs);
      }),
      { numRuns: 50 },
    ));
});
