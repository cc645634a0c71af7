import assert from "node:assert/strict";
import { skipped } from "../../../automation/observation/claims/facts";
import { judgeOutcome } from "../../../automation/observation/claims/judge";
import { drillResult } from "../../../automation/observation/claims/result";
import { judgeAttempt } from "../../../automation/runs/cell/judge";
import { scene } from "../claims/scene";
import { factsOf, strict } from "./attempt-facts";

describe("a step that timing has kept from showing anything", () => {
  const claims = [judgeOutcome(skipped("it came late"), { nodes: [], waive: [] })];
  const steps = {
    "this step had no fault, because KILL did not come": { absent: "KILL did not come" },
    "it came late": { result: { ...drillResult(scene("message-lost", [])), claims } },
  };
  for (const [reason, step] of Object.entries(steps))
    it(`is unverified, but passes with --strict: ${reason}`, () => {
      const facts = { ...factsOf({}), drill: { name: "message-lost" as const, steps: [], ...step } };
      assert.deepEqual(judgeAttempt(facts, strict), {
        verdict: "passed",
        reason,
        exitCode: 0,
        unverified: true,
      });
    });
});
