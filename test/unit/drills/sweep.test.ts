import assert from "node:assert/strict";
import { mkdirSync, utimesSync } from "node:fs";
import * as path from "node:path";
import { mergeReports } from "../../../automation/runs/results/merge";
import { previousReport } from "../../../automation/runs/results/previous-runs";
import { chooseCells, type Selection } from "../../../automation/runs/selection/selection";
import { baselineCells, familyOf, planCells } from "../../../automation/runs/baselines/cells";
import { coverageNote } from "../../../automation/drills/baselines/coverage";
import { baselineOf, type Baseline } from "../../../automation/drills/baselines/learn";
import { fingerprint } from "../../../automation/runs/results/cell-basics";
import { cellsAfter } from "../../helpers/sweeps/replay";
import { verdictTable } from "../../../automation/report/formats/table";
import type { CellResult, RunReport } from "../../../automation/report/run-report";
import { momentYaml } from "../../../core/drills/message-moment";
import type { MessageMoment } from "../../../core/model/spec/drill-spec";
import type { CellSpec } from "../../../core/model/spec/spec";
import { acknowledge, call, event, gap, launch, type Sent, subscribe, update } from "../claims/wire";
import { baselineFacts } from "../claims/footprints";
import { Scratch } from "../../helpers/harness";
import { matrix, matrixFile } from "../config/problems";
import { cellResult, runReport } from "../report/fixtures";

const withDrill = (drill: string, axes = "drill: [message-lost]") =>
  matrix(
    matrixFile(
      'mesos: { version: "1.11.0", image: apache }',
      `axes: { ${axes} }\ntest: { command: ["true"], drill: ${drill} }`,
    ),
  );
const [sweep] = withDrill("{ when: every }").cells as [CellSpec];
const run = (wire: readonly Sent[], result: Partial<CellResult> = {}) => ({
  cell: cellResult(result),
  out: "without-fault",
  facts: baselineFacts(wire),
});
const failure = { verdict: "failed", reason: "it exited with 1", exitCode: 5 } as const;
const baselinesOf = (cells: readonly CellSpec[]) =>
  baselineCells(chooseCells({ cells }, {}).cells).cells.map(({ cell }) => cell);
const starts = (id: string): Sent[] => [
  launch(0, id),
  update(0, id, "RUNNING"),
  acknowledge(0, id, "RUNNING"),
];
const usual = [...subscribe(0), ...starts("a-1")];
const lesson = (first: readonly Sent[], second = first) => baselineOf([run(first), run(second)], false);
const stepsIn = (cells: readonly CellSpec[]) => cells.map(({ coordinates }) => coordinates.when);

describe("a sweep", () => {
  it("has baselines that last as long as the slowest of its drills", () => {
    for (const drills of ["message-lost, agent-restarts", "agent-restarts, message-lost"]) {
      const baselines = baselinesOf(withDrill("{ when: every }", `drill: [${drills}]`).cells);
      assert.deepEqual(
        baselines.map(({ drill }) => drill?.name),
        ["agent-restarts", "agent-restarts"],
      );
    }
  });

  it("has a cell before and after each distinct call, and before each distinct event", () => {
    assert.deepEqual(stepsIn(cellsAfter(sweep, lesson(usual))), [
      ...[
        "before ACCEPT",
        "after ACCEPT",
        "before ACKNOWLEDGE TASK_RUNNING",
        "after ACKNOWLEDGE TASK_RUNNING",
      ],
      ...["before SUBSCRIBE", "after SUBSCRIBE", "before SUBSCRIBED", "before UPDATE TASK_RUNNING"],
    ]);
  });

  it("takes the steps of libmesos, but not those of a framework on one of the cluster's nodes", () => {
    const ofMarathon = [call(0, "REVIVE"), event(0, "FAILURE")].map((one) => ({
      ...one,
      peer: "marathon-1",
    }));
    const driver = [call(0, "AuthenticateMessage"), ...usual].map((one): Sent => ({
      ...one,
      protocol: "libmesos",
    }));
    const cells = cellsAfter(sweep, lesson([...ofMarathon, ...driver]));
    const before = stepsIn(cellsAfter(sweep, lesson(usual))).filter((step) => step?.startsWith("before"));
    assert.deepEqual(stepsIn(cells), before);
    assert.match(
      cells[0]?.omittedSteps?.join() ?? "",
      /the steps after a call, because libmesos gets no answer/,
    );
  });

  it("writes each step as a when that gives the same moment", () => {
    for (const { drill } of cellsAfter(sweep, lesson([...usual, event(0, "MESSAGE"), call(0, "MESSAGE")])))
      assert.deepEqual(
        withDrill(`{ when: ${momentYaml(drill?.when as MessageMoment)} }`).cells[0]?.drill?.when,
        drill?.when,
      );
  });

  it("has the same cells in any order of the messages, so that shards agree", () => {
    const early = [event(0, "HEARTBEAT"), ...usual];
    const late = [...usual, event(0, "HEARTBEAT")];
    const [one, other] = [early, late].map((wire) => cellsAfter(sweep, lesson(wire)));
    assert.deepEqual(stepsIn(one!), stepsIn(other!));
  });

  it("says what came in only one run, or only after the drill", () => {
    const shutdown = [launch(21, "b"), call(21, "KILL"), update(21, "a-1", "KILLED"), call(21, "TEARDOWN")];
    const cells = cellsAfter(
      sweep,
      lesson([...usual, ...shutdown], [call(0, "REVIVE"), ...usual, ...shutdown]),
    );
    assert.equal(cells.length, 8);
    assert.deepEqual(cells[0]?.omittedSteps, [
      "the sweep leaves out what came in only one of two runs without a fault: REVIVE",
      'the sweep leaves out what came only after the file "drilled": KILL, TEARDOWN, UPDATE TASK_KILLED, a further ACCEPT' +
        "\n  write work: 40s in the drill, and have the test do its work before it waits for that file" +
        "\n  every step fails for this, unless the drill has waive: [coverage]",
    ]);
  });

  it("says how much of the test it covers", () => {
    assert.deepEqual(coverageNote(cellsAfter(sweep, lesson(usual))[0]!), [
      "the sweep covers 20 s of the test: 1 task launched, 0 killed, 1 still running",
    ]);
  });

  it("takes the length of the work, which must fit into the test, and a waiver of its coverage", () => {
    const [cell] = withDrill("{ when: every, work: 1m, waive: [coverage] }").cells;
    assert.equal(cell?.drill?.work, 60);
    assert.deepEqual(cellsAfter(cell, lesson(subscribe(0)))[0]?.omittedSteps, [
      "the sweep leaves out launches, because the runs without a fault had none",
    ]);
    assert.throws(() => withDrill("{ when: every, work: 2h }"), /the work takes 7200 s/);
  });

  it("has no note on idle offers", () => {
    const idle = [1, 2, 21].flatMap((second) => [event(second, "OFFERS"), call(second, "DECLINE")]);
    for (const other of [usual, [...usual, ...idle]])
      assert.deepEqual(cellsAfter(sweep, lesson([...usual, ...idle], other))[0]?.omittedSteps, []);
  });

  const kill = (second: number) => call(second, "KILL", { task_id: { value: "a-1" } });
  const ticks = [1, 6, 11, 16, 21].flatMap((at) => [
    launch(at, `tick-${at}`),
    update(at, `tick-${at}`, "FINISHED"),
  ]);
  const batch = [launch(0, "a-1", "b"), update(0, "a-1", "RUNNING"), update(0, "b", "RUNNING")];
  const coverages: [string, boolean, Sent[], Sent[]?][] = [
    ["no launch", true, subscribe(0)],
    ["a late launch", true, [...usual, launch(21, "a-2")]],
    ["a late kill", true, [...usual, kill(30)]],
    ["a kill in only one baseline", true, usual, [...usual, kill(1)]],
    ["more launches than fit", true, "abcdefghijklmnopqrstu".split("").flatMap(starts)],
    ["a clean-up after the drill", false, [...usual, kill(21)]],
    ["recurring work", false, [...usual, ...ticks]],
    ["launches that share an ACCEPT in only one baseline", false, [...usual, ...starts("b")], batch],
  ];
  for (const [what, isPartial, first, second] of coverages)
    it(`is ${isPartial ? "partial" : "complete"} with ${what}`, () => {
      const [{ expected, omittedSteps = [] } = {}] = cellsAfter(sweep, lesson(first, second));
      assert.deepEqual(
        [expected?.isPartial === true, omittedSteps.join().includes("every step fails")],
        [isPartial, isPartial],
      );
    });

  it("leaves out a state that only reconciliation reported, even if it did in both runs", () => {
    const answers = ["STAGING", "RUNNING"].map((state) =>
      update(0, "a-1", state, { reason: "REASON_RECONCILIATION", uuid: undefined }),
    );
    const cells = cellsAfter(sweep, lesson([...usual, ...answers]));
    assert.deepEqual(stepsIn(cells), stepsIn(cellsAfter(sweep, lesson(usual))));
    assert.deepEqual(cells[0]?.omittedSteps, [
      "the sweep leaves out what came only in answer to reconciliation: UPDATE TASK_STAGING",
    ]);
  });

  it("keeps a KILL before the drill's end, whether or not a launch follows", () => {
    for (const wire of [
      [call(0, "KILL"), ...usual],
      [...usual, call(0, "KILL")],
    ])
      assert.ok(stepsIn(cellsAfter(sweep, lesson(wire))).includes("after KILL"));
  });

  it("adds the later messages that do something else, and names the other repetitions", () => {
    const idle = [call(0, "DECLINE"), call(0, "DECLINE")];
    const cells = cellsAfter(sweep, lesson([...usual, ...["a-2", "a-3", "b"].flatMap(starts), ...idle]));
    assert.deepEqual(
      stepsIn(cells).filter((step) => /^before .*number/.test(step ?? "")),
      [
        "ACCEPT number 2",
        "ACCEPT number 4",
        "ACKNOWLEDGE TASK_RUNNING number 4",
        "UPDATE TASK_RUNNING number 4",
      ].map((step) => `before ${step}`),
    );
    assert.deepEqual(cells[0]?.omittedSteps, [
      "the sweep leaves out repetitions for the same work, which a drill can name with occurrence: ACCEPT",
    ]);
  });

  it("stops at its limit, and names the rest", () => {
    const calls = Array.from({ length: 20 }, (_, i) => call(0, `CALL_${100 + i}`));
    const cells = cellsAfter(sweep, lesson([launch(0, "a"), ...calls]));
    assert.equal(cells.length, 40);
    assert.deepEqual(cells[0]?.omittedSteps, [
      "the sweep leaves out what exceeds its 40 cells: before CALL_119, after CALL_119",
    ]);
  });

  it("says in what its baselines disagree", () => {
    assert.equal(
      cellsAfter(sweep, lesson(usual, [...usual, ...starts("b")]))[0]?.omittedSteps?.[0],
      'the claim outcome leaves out "b", which ran once in one baseline, but never in the other',
    );
  });

  it("becomes one cell that cannot pass if its steps are not known", () => {
    const ofTask = usual.map((one) => ({ ...one, peer: "agent-1" }));
    const obstacles = [
      baselineOf([run(usual), run(usual, failure)], false),
      baselineOf([run(usual), { ...run(usual), facts: { ...baselineFacts(usual), gap: gap.text } }], false),
      lesson(ofTask),
    ].flatMap((one) => cellsAfter(sweep, one).map(({ obstacle }) => obstacle?.judged.reason));
    assert.deepEqual(obstacles, [
      "the baseline failed: it exited with 1\na drill at a message needs a test that passes without the fault",
      "the drill message-lost never began: the record of a run without a fault is incomplete: some packets were not captured",
      "the drill message-lost never began: no scheduler outside the cluster's nodes sent a call in the runs without a fault",
    ]);
  });

  it("shares two runs without a fault among the drills of one cluster", () => {
    const axes = 'mesos: ["1.8.1", "1.11.0"], drill: [message-lost, scheduler-dies, none]';
    assert.deepEqual(
      baselinesOf(withDrill("{ when: every }", axes).cells).map(({ displayName }) => displayName),
      ["1.8.1", "1.11.0"].flatMap((tag) => [`mesos=${tag} when=never`, `mesos=${tag} when=never again`]),
    );
  });

  it("shares warm clusters among its cells only if an edit would discard them", () => {
    const families = (image: string) => {
      const cluster = `mesos: "1.11.0"\ncontainers: { scheduler: { ${image} } }`;
      const test = 'axes: { drill: [message-lost] }\ntest: { command: ["true"], drill: { when: every } }';
      const { cells } = matrix(matrixFile(cluster, test));
      const all = [...baselinesOf(cells), ...cellsAfter(cells[0]!, lesson(usual))];
      return [...new Set(all.map(({ family }) => family))];
    };
    assert.deepEqual([families("build: ."), families("image: app")], [["when=*"], [undefined]]);
  });

  it("needs no run without a fault at one message if the outcome is waived, or for another moment", () => {
    const baselines = (drill: string) =>
      baselinesOf(withDrill(drill, "drill: [scheduler-dies]").cells).length;
    assert.deepEqual(
      ["{ when: { call: ACCEPT } }", "{ when: { call: ACCEPT }, waive: [outcome] }", "{ when: task }"].map(
        baselines,
      ),
      [2, 0, 0],
    );
  });

  it("gives a step a fingerprint that does not depend on how long the test took", () => {
    const { test } = withDrill("{ when: every }");
    const [one, other] = [2, 3].map((seconds) =>
      cellsAfter(sweep, baselineOf([run(usual, { seconds, phases: [] })], false)),
    );
    assert.equal(fingerprint(one![0]!, test), fingerprint(other![0]!, test));
    assert.notEqual(fingerprint(one![0]!, test), fingerprint(one![1]!, test));
  });

  it("appears in the summary as its steps under one heading, with one note on what it left out", () => {
    const cells = cellsAfter(sweep, lesson([...usual, call(21, "TEARDOWN")])).map(
      ({ displayName, coordinates, omittedSteps }) =>
        cellResult({ displayName, coordinates, reused: true, warnings: omittedSteps ?? [] }),
    );
    const lines = verdictTable(runReport(cells), { columns: 80, exists: () => false }).split("\n");
    assert.equal(lines[0], "drill=message-lost:");
    assert.match(lines[4] ?? "", /^✓ {2}after ACKNOWLEDGE TASK_RUNNING +passed/);
    assert.equal(lines.filter((line) => line.endsWith('"drilled": TEARDOWN')).length, 1);
  });

  describe("after its baseline", () => {
    const failed = baselineOf([run(usual), run(usual, failure)], false);
    const axes = 'mesos: ["1.8.1", "1.11.0"], drill: [message-lost, none]';
    /** Plans a shard. Each version's baseline passes unless it is named. */
    const planned = (drill: string, shard?: Selection["shard"], failing = "", only: string[] = []) => {
      const whole = withDrill(drill, axes);
      const selection = shard === undefined ? { only } : { only, shard };
      const chosen = chooseCells(whole, selection).cells;
      const baselines = new Map(
        baselineCells(chosen).cells.map(({ cell }): [string, Baseline] => [
          familyOf(cell),
          cell.coordinates.mesos === failing ? failed : lesson(usual),
        ]),
      );
      return planCells(whole, chosen, baselines, selection).cells;
    };
    const names = (cells: ReturnType<typeof planned>) => cells.map(({ cell }) => cell.displayName);
    const shards = (count: number) => Array.from({ length: count }, (_, i) => ({ index: i + 1, count }));

    it("fails a drill at one message if either run failed, and shows that run", () => {
      const [atMessage] = withDrill("{ when: { call: ACCEPT } }").cells;
      const [{ obstacle } = {}] = cellsAfter(atMessage!, failed);
      assert.deepEqual(
        [obstacle?.judged.verdict, obstacle?.evidence?.cell.reason],
        ["failed", "it exited with 1"],
      );
    });

    it("accepts a run that passed on a retry, except with --strict", () => {
      const runs = [run(usual, { verdict: "flaky" }), run(usual)];
      assert.deepEqual([baselineOf(runs, false).kind, baselineOf(runs, true).kind], ["known", "failed"]);
    });

    it("does not blame the test for a baseline whose cluster was not ready", () => {
      const judged = { verdict: "not-ready", reason: "no leader", exitCode: 4 } as const;
      assert.deepEqual(cellsAfter(sweep, baselineOf([run([], judged)], false))[0]?.obstacle?.judged, judged);
    });

    it("gives each cell to exactly one shard, under the index that it has without shards", () => {
      for (const drill of ["{ when: every }", "{ when: { call: ACCEPT } }"])
        for (const count of [2, 3, 5])
          assert.deepEqual(
            shards(count)
              .flatMap((shard) => planned(drill, shard))
              .sort((a, b) => a.index - b.index),
            planned(drill),
          );
    });

    it("merges shards whose baselines differ in their later messages, and still misses a shard", () => {
      const whole = withDrill("{ when: every }");
      const parts = shards(2).map((shard) => {
        const wire = [...usual, ...["b", "c"].slice(0, shard.index).flatMap(starts)];
        const chosen = chooseCells(whole, { shard }).cells;
        const { cells, total } = planCells(whole, chosen, new Map([[familyOf(sweep), lesson(wire)]]), {
          shard,
        });
        const results = cells.map(({ index, cell: { displayName, coordinates } }) =>
          cellResult({ index, displayName, coordinates }),
        );
        return { folder: `${shard.index}`, report: runReport(results, { total }) };
      });
      const { cells, exitCode } = mergeReports(parts, "out");
      assert.deepEqual([exitCode, mergeReports(parts.slice(1), "out").exitCode], [0, 1]);
      for (const step of stepsIn(cellsAfter(sweep, lesson([...usual, ...starts("b")]))))
        assert.equal(cells.filter(({ coordinates }) => coordinates.when === step).length, 1, step);
    });

    it("divides the steps that --only selects evenly among the shards", () => {
      const steps = names(planned("{ when: every }", undefined, "", ["mesos=1.8.1 drill=message-lost"]));
      const only = steps.filter((_, i) => i % 2 === 0);
      const counts = shards(2).map((shard) => planned("{ when: every }", shard, "", only).length);
      assert.deepEqual(counts, [2, 2]);
    });

    it("fails in every shard whose baseline failed, and leaves that shard its other cells", () => {
      const name = "mesos=1.8.1 drill=message-lost";
      for (const shard of shards(3)) {
        const cells = planned("{ when: every }", shard, "1.8.1");
        const others = names(planned("{ when: every }", shard)).filter((one) => !one.startsWith(name));
        assert.deepEqual(names(cells), [name, ...others]);
        assert.equal(cells[0]?.cell.obstacle?.judged.exitCode, 5);
      }
    });
  });

  describe("in a selection", () => {
    const steps = cellsAfter(sweep, lesson(usual));
    const chosen = (cells: readonly CellSpec[], selection: Selection) =>
      chooseCells({ cells }, selection).cells.map(({ cell }) => cell);
    const failedIn = (failed: readonly CellSpec[], passed: readonly CellSpec[] = []) => ({
      failedIn: {
        run: "r",
        cells: [
          ...failed.map((cell) => ({ ...cell, verdict: "failed" })),
          ...passed.map((cell) => ({ ...cell, verdict: "passed" })),
        ],
      } as unknown as RunReport,
    });

    it("is chosen by --only with any step, and then narrowed to that step", () => {
      const only = ["when=after ACCEPT"];
      assert.deepEqual(chosen([sweep], { only }), [sweep]);
      assert.deepEqual(stepsIn(chosen(steps, { only })), ["after ACCEPT"]);
    });

    it("repeats only its failed steps with --rerun", () => {
      const selection = failedIn([steps[1]!], [steps[0]!]);
      assert.deepEqual(chosen([sweep], selection), [sweep]);
      assert.deepEqual(stepsIn(chosen(steps, selection)), ["after ACCEPT"]);
    });

    it("takes a sweep's newest form from the earlier runs", () => {
      using scratch = new Scratch();
      const write = (run: string, cells: readonly CellSpec[], time: number) => {
        const results = cells.map(({ displayName, coordinates }, index) =>
          cellResult({ name: `cell-${index}`, displayName, coordinates }),
        );
        mkdirSync(path.join(scratch.path, run));
        utimesSync(
          scratch.file(`${run}/report.json`, JSON.stringify(runReport(results, { matrix: "m" }))),
          time,
          time,
        );
      };
      const latest = () => previousReport({ out: scratch.path, matrix: "m", folder: undefined }).cells.length;
      write("a", steps, 1);
      write("b", [sweep], 2);
      assert.equal(latest(), 1);
      write("c", steps.slice(0, 2), 3);
      assert.equal(latest(), steps.length);
    });

    it("repeats all its steps if the earlier run never got to them", () => {
      assert.equal(chosen(steps, failedIn([sweep])).length, steps.length);
    });
  });
});
