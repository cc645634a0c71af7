import assert from "node:assert/strict";
import { mkdirSync, utimesSync } from "node:fs";
import * as path from "node:path";
import { previousReport } from "../../../automation/matrix/results/previous-runs";
import { chooseCells, type Selection } from "../../../automation/matrix/selection";
import { cellsAfter, maxSteps, rehearsalsOf } from "../../../automation/matrix/steps/cells";
import { lessonOf } from "../../../automation/matrix/steps/learn";
import { fingerprint } from "../../../automation/matrix/results/cell-basics";
import { verdictTable } from "../../../automation/report/formats/table";
import type { RunReport } from "../../../automation/report/run-report";
import { momentYaml } from "../../../config/drills/message-moment";
import type { MessageMoment } from "../../../config/drills/drill-spec";
import type { CellSpec } from "../../../config/spec";
import {
  acknowledge,
  call,
  event,
  exchangeOf,
  gap,
  launch,
  type Sent,
  subscribe,
  update,
} from "../claims/wire";
import { Scratch } from "../../e2e/harness";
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
const run = (wire: readonly Sent[]) => ({ failure: undefined, exchange: exchangeOf(0, wire), seconds: 2 });
const starts = (id: string): Sent[] => [
  launch(0, id),
  update(0, id, "RUNNING"),
  acknowledge(0, id, "RUNNING"),
];
const usual = [...subscribe(0), ...starts("a-1"), ...starts("a-2")];
const lesson = (first: readonly Sent[], second = first) => lessonOf([run(first), run(second)]);
const stepsIn = (cells: readonly CellSpec[]) => cells.map(({ coordinates }) => coordinates.when);

describe("a sweep", () => {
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

  it("writes each step as a when that gives the same moment", () => {
    for (const { drill } of cellsAfter(sweep, lesson([...usual, event(0, "MESSAGE"), call(0, "MESSAGE")])))
      assert.deepEqual(
        withDrill(`{ when: ${momentYaml(drill?.when as MessageMoment)} }`).cells[0]?.drill?.when,
        drill?.when,
      );
  });

  it("has the same cells in any order of the messages, so that shards agree", () => {
    const [early, late] = [
      [event(0, "HEARTBEAT"), ...usual],
      [...usual, event(0, "HEARTBEAT")],
    ];
    const [one, other] = [early, late].map((wire) => cellsAfter(sweep, lesson(wire)));
    assert.deepEqual(stepsIn(one!), stepsIn(other!));
  });

  it("says what came in only one run, or only as the test shut down", () => {
    const shutdown = [call(0, "KILL"), update(0, "a-1", "KILLED"), call(0, "TEARDOWN")];
    const cells = cellsAfter(
      sweep,
      lesson([...usual, ...shutdown], [call(0, "DECLINE"), ...usual, ...shutdown]),
    );
    assert.equal(cells.length, 8);
    assert.deepEqual(cells[0]?.drill?.learned?.leftOut, [
      "the sweep leaves out what came in only one of two runs without a fault: DECLINE",
      "the sweep leaves out what came only as the test shut down: KILL, TEARDOWN, UPDATE TASK_KILLED",
    ]);
  });

  it("leaves out a state that only reconciliation reported, even if it did in both runs", () => {
    const answers = ["STAGING", "RUNNING"].map((state) =>
      update(0, "a-1", state, { reason: "REASON_RECONCILIATION", uuid: undefined }),
    );
    const cells = cellsAfter(sweep, lesson([...usual, ...answers]));
    assert.deepEqual(stepsIn(cells), stepsIn(cellsAfter(sweep, lesson(usual))));
    assert.deepEqual(cells[0]?.drill?.learned?.leftOut, [
      "the sweep leaves out what came only in answer to reconciliation: UPDATE TASK_STAGING",
    ]);
  });

  it("keeps a KILL that a launch follows", () => {
    assert.ok(stepsIn(cellsAfter(sweep, lesson([call(0, "KILL"), ...usual]))).includes("after KILL"));
  });

  it("stops at its limit, and names the rest", () => {
    const calls = Array.from({ length: maxSteps / 2 + 1 }, (_, i) => call(0, `CALL_${100 + i}`));
    const cells = cellsAfter(sweep, lesson(calls));
    assert.equal(cells.length, maxSteps);
    assert.deepEqual(cells[0]?.drill?.learned?.leftOut, [
      "the sweep leaves out what exceeds its 40 cells: before CALL_120, after CALL_120",
    ]);
  });

  it("expects an outcome only if the test gave the same one twice", () => {
    assert.deepEqual(lesson(usual).outcome, { "a-#": { live: 2, finished: 0, killed: 0 } });
    assert.match(
      lesson(usual, [...usual, ...starts("a-3")]).outcome as string,
      /did not end with the same tasks/,
    );
  });

  it("becomes one cell that cannot pass if its steps are not known", () => {
    const libmesos = usual.map((one) => ({ ...one, protocol: "libmesos" as const }));
    const obstacles = [
      lessonOf([run(usual), { ...run(usual), failure: "it exited with 1" }]),
      lessonOf([run(usual), { ...run(usual), exchange: exchangeOf(0, usual, [gap]) }]),
      lesson(libmesos),
    ].flatMap((one) => cellsAfter(sweep, one).map(({ drill }) => drill?.learned?.obstacle));
    assert.deepEqual(obstacles, [
      "the test did not pass without a fault: it exited with 1",
      "the record of a run without a fault is incomplete: some packets were not captured",
      "the test sent no call of the v1 HTTP API, and libmesos' messages cannot be intercepted",
    ]);
  });

  it("shares two runs without a fault among the drills of one cluster", () => {
    const axes = 'mesos: ["1.8.1", "1.11.0"], drill: [message-lost, scheduler-dies, none]';
    assert.deepEqual(
      rehearsalsOf(withDrill("{ when: every }", axes).cells).map(({ displayName }) => displayName),
      ["1.8.1", "1.11.0"].flatMap((tag) => [`mesos=${tag} when=never`, `mesos=${tag} when=never again`]),
    );
  });

  it("shares warm clusters among its cells only if an edit would discard them", () => {
    const families = (image: string) => {
      const cluster = `mesos: "1.11.0"\ncontainers: { scheduler: { ${image} } }`;
      const test = 'axes: { drill: [message-lost] }\ntest: { command: ["true"], drill: { when: every } }';
      const { cells } = matrix(matrixFile(cluster, test));
      const all = [...rehearsalsOf(cells), ...cellsAfter(cells[0]!, lesson(usual))];
      return [...new Set(all.map(({ family }) => family))];
    };
    assert.deepEqual([families("build: ."), families("image: app")], [["when=*"], [undefined]]);
  });

  it("needs no run without a fault at one message if the outcome is waived, or for another moment", () => {
    const rehearsals = (drill: string) =>
      rehearsalsOf(withDrill(drill, "drill: [scheduler-dies]").cells).length;
    assert.deepEqual(
      ["{ when: { call: ACCEPT } }", "{ when: { call: ACCEPT }, waive: [outcome] }", "{ when: task }"].map(
        rehearsals,
      ),
      [2, 0, 0],
    );
  });

  it("gives a step a fingerprint that does not depend on how long the test took", () => {
    const { test } = withDrill("{ when: every }");
    const [one, other] = [2, 3].map((seconds) => cellsAfter(sweep, { ...lesson(usual), seconds }));
    assert.equal(fingerprint(one![0]!, test), fingerprint(other![0]!, test));
    assert.notEqual(fingerprint(one![0]!, test), fingerprint(one![1]!, test));
  });

  it("appears in the summary as its steps under one heading, with one note on what it left out", () => {
    const cells = cellsAfter(sweep, lesson([...usual, call(0, "TEARDOWN")])).map(
      ({ displayName, coordinates, drill }) =>
        cellResult({ displayName, coordinates, reused: true, warnings: drill?.learned?.leftOut ?? [] }),
    );
    const lines = verdictTable(runReport(cells), 80, () => false).split("\n");
    assert.equal(lines[0], "drill=message-lost:");
    assert.match(lines[4] ?? "", /^✓ {2}after ACKNOWLEDGE TASK_RUNNING +passed/);
    assert.equal(lines.filter((line) => line.endsWith("shut down: TEARDOWN")).length, 1);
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
