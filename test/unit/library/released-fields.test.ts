import assert from "node:assert/strict";
import { jsonView } from "../../../automation/terminal/json";
import { type CellSpec, matrixSpec } from "../../../automation/library/automation";
import { fromReleased } from "../../../legacy/api/matrix-types";
import type { RunCell } from "../../../automation/runs/selection/planned-cells";

describe("a run's state, as 0.5.0 showed it to programs", () => {
  const matrix = matrixSpec({
    cluster: { mesos: { version: "1.11.0", image: "apache" } },
    axes: { drill: ["message-lost"] },
    test: { command: ["true"], drill: { when: { call: "ACCEPT" }, waive: ["outcome"] } },
  });
  const [cell] = matrix.cells as [CellSpec];
  const changed = (drill: Partial<NonNullable<CellSpec["drill"]>>, more: Partial<CellSpec> = {}): RunCell =>
    fromReleased({ ...matrix, cells: [{ ...cell, ...more, drill: { ...cell.drill!, ...drill } }] }).cells[0]!;

  it("runs a cell with when: never without its fault", () => {
    assert.deepEqual([changed({ when: "never" }).isBaseline, changed({}).isBaseline], [true, undefined]);
  });

  it("takes what a program says it has learned, and its family", () => {
    const { expected, omittedSteps, family } = changed(
      { learned: { outcome: "not known", seconds: 7, leftOut: ["KILL"] } },
      { family: "mine" },
    );
    assert.deepEqual(
      [expected, omittedSteps, family],
      [{ outcome: { unknown: "not known" }, seconds: 7 }, ["KILL"], "mine"],
    );
  });

  it("fails a cell that has an obstacle", () => {
    const { obstacle } = changed({ when: "never", learned: { outcome: {}, obstacle: "no call" } });
    assert.equal(obstacle?.judged.reason, "the drill message-lost never began: no call");
  });

  it("logs a baseline's progress as an images event", () => {
    const lines: unknown[] = [];
    const view = jsonView(
      (line) => lines.push(JSON.parse(line)),
      () => "now",
      false,
    );
    view.show({ kind: "baseline", text: "a: passed", cell: "a", isOver: true });
    assert.deepEqual(lines, [
      { at: "now", event: "images", text: "a: passed", rehearsal: { cell: "a", isOver: true } },
    ]);
  });
});
