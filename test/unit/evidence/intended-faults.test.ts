import assert from "node:assert/strict";
import { likelyCause } from "../../../automation/observation/evidence/causes/table";
import type { IntendedFault } from "../../../core/records/fault-log";
import { at, evidence } from "./fixtures";

describe("a node that was killed while the test ran", () => {
  const engine = [
    { at: at(15), node: "agent-1", action: "die", exitCode: 137, signal: undefined },
    { at: at(16), node: "agent-1", action: "start", exitCode: undefined, signal: undefined },
  ];
  const causeAfter = (fault: IntendedFault): string =>
    likelyCause(evidence({ engine, test: { ...evidence().test!, faults: [fault] } })).id;

  it("is not the cause if the test asked for that", () => {
    assert.equal(causeAfter({ nodes: ["agent-1"], started: at(14), ended: at(17) }), "unknown");
    assert.equal(causeAfter({ nodes: ["agent-1"], started: at(14) }), "unknown");
  });

  it("is the cause if the test asked for a fault of another node, or at another time", () => {
    assert.equal(causeAfter({ nodes: ["master-1"], started: at(14), ended: at(17) }), "killed-meanwhile");
    assert.equal(causeAfter({ nodes: ["agent-1"], started: at(11), ended: at(12) }), "killed-meanwhile");
  });
});
