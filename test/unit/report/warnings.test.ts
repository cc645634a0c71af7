import assert from "node:assert/strict";
import { combineAttempts } from "../../../automation/runs/results/verdicts";
import { runReportSchema, type WarningId } from "../../../automation/report/run-report";
import { remarks } from "../../../automation/report/summary";
import { warningFields, warningsOf } from "../../../automation/report/warnings";
import { cellResult, runReport } from "./fixtures";

const notesOn = (fields: ReturnType<typeof warningFields>): string[] =>
  remarks(runReportSchema.parse(runReport([cellResult({ simulated: false, ...fields })])));

describe("a cell's warnings", () => {
  const released: [WarningId, string, RegExp][] = [
    ["allowed-rule", "allowed: agents[0].version: too old (rule agent-ignored)", /^in 1 of 1 cell, /],
    ["omitted-steps", "the sweep leaves out what exceeds its 40 cells: before KILL", /before KILL/],
    ["no-framework", "no framework registered with Mesos while the test ran", /check which address/],
    ["no-junit", "test.junit: no file matches *.xml below /out", /into the folder MESOS_MATRIX_OUT/],
    ["encrypted-exchange", "the exchange is encrypted with TLS, so it is not recorded", /not recorded/],
  ];
  for (const [id, text, note] of released) {
    it(`get the summary's note on ${id} by their id, whatever their text`, () => {
      const reworded = text.replace(/^\w+/, "[secret:1a2b]");
      assert.match(notesOn(warningFields([{ id, text: reworded }])).join("\n"), note);
      assert.deepEqual(notesOn(warningFields([{ id: "test-files", text }])), []);
    });

    it(`get the note on ${id} in a report that has no ids`, () => {
      assert.deepEqual(notesOn({ warnings: [text] }), notesOn(warningFields([{ id, text }])));
    });
  }

  it("keep their ids when attempts are combined, and stay plain strings for programs", () => {
    const log = { id: "incomplete-log", text: "test.log is incomplete" } as const;
    const files = { id: "test-files", text: "a could not be copied" } as const;
    const attempts = [[log], [files, log]].map((warnings) => cellResult(warningFields(warnings)));
    const combined = combineAttempts(attempts, false);
    assert.deepEqual(warningsOf(combined), [log, files]);
    assert.deepEqual(combined.warnings, [log.text, files.text]);
  });
});
