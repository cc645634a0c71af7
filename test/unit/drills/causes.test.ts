import assert from "node:assert/strict";
import { likelyCause } from "../../../automation/observation/evidence/causes/table";
import { at, evidence } from "../evidence/fixtures";

describe("likelyCause for a cell with a drill", () => {
  const causeOfExitAt = (seconds: number): string => {
    const died = { at: at(seconds), node: "master-1", action: "die", exitCode: 1, signal: undefined };
    const seen = evidence({ engine: [died] });
    const drill = { started: at(13), ended: at(17) };
    return likelyCause({ ...seen, test: seen.test && { ...seen.test, drill } }).id;
  };

  it("reports a node's exit only if it happened before or after the drill", () => {
    assert.deepEqual([12, 15, 18].map(causeOfExitAt), ["node-died", "unknown", "node-died"]);
  });
});
