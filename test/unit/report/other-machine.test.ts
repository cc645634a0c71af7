import assert from "node:assert/strict";
import { confoundersOf } from "../../../automation/runs/results/confounders";
import { renderers } from "../../../automation/report/renderers";
import { cellResult, sampleReport } from "./fixtures";

describe("a cell's machine", () => {
  const attempt = (verdict: "failed" | "error", machine: string) => ({
    verdict,
    machine,
    reason: "",
    started: "",
    seconds: 1,
    testTail: [],
  });
  const passed = cellResult({ coordinates: { mesos: "1.4.3" }, machine: "lab1" });

  for (const [what, machine, attempts, isInDoubt] of [
    ["it failed only on another machine", "lab2", [], true],
    ["it failed twice on that other machine", "lab2", [attempt("failed", "lab2")], true],
    ["its other attempt never got to the test", "lab2", [attempt("error", "lab3")], true],
    ["it failed where the other cell passed", "lab1", [], false],
    ["it failed on two machines", "lab2", [attempt("failed", "lab3")], false],
  ] as const)
    it(`${isInDoubt ? "keeps the version from being blamed" : "is ruled out"} if ${what}`, () => {
      const failed = cellResult({ coordinates: { mesos: "1.11.0" }, verdict: "failed", machine, attempts });
      const expected = isInDoubt ? ["this cell ran on lab2, and the one that passed on lab1"] : [];
      assert.deepEqual(
        confoundersOf(failed, passed).map((text) => text.split("\n")[0]),
        expected,
      );
    });

  it("is not the only doubt: the other cell may have run the simulator on it", () => {
    const failed = { ...passed, coordinates: { mesos: "1.11.0", tls: "on" }, simulated: false };
    const simulated = { ...passed, coordinates: { mesos: "1.4.3", tls: "on" }, simulated: true };
    assert.match(
      confoundersOf(failed, simulated).join(),
      /^the cell that passed also differs in having the simulator\n/,
    );
  });

  it("is in every format of the report", () => {
    const report = sampleReport();
    const cells = report.cells.map((cell) => ({ ...cell, machine: "lab7.example.org" }));
    // A reply to a release vote is public, so it names no host.
    for (const [format, render] of Object.entries(renderers).filter(([name]) => name !== "reply"))
      assert.match(render({ ...report, cells }), /lab7\.example\.org/, format);
  });
});
