import assert from "node:assert/strict";
import { awaitMessage } from "../../../automation/drills/await-moment";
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

describe("a message that does not come", () => {
  const never = new Promise(() => undefined);
  const wait = ({
    ended = never,
    signal = new AbortController().signal,
    seen = new Map([["SUBSCRIBE", 1]]),
  }) =>
    awaitMessage(
      { kind: "call", type: "KILL", occurrence: 2, delivery: "before" },
      { gate: { reached: never, seen }, master: { key: "master-1" }, ended } as never,
      { signal, momentSeconds: 0.01, onWaiting: () => undefined } as never,
    );

  it("is put down to timing if the exchange went on without it", async () => {
    assert.deepEqual(await wait({}), {
      missed: "the call KILL number 2 did not come\nthese did: SUBSCRIBE",
      isAbsent: true,
    });
  });

  const failures = {
    "the master stopped": { ended: Promise.resolve() },
    "the test ended": { signal: AbortSignal.abort() },
    "no scheduler called": { seen: new Map<string, number>() },
  };
  for (const [name, failure] of Object.entries(failures))
    it(`is not put down to timing if ${name}`, async () => {
      const miss = await wait(failure);
      assert.ok("missed" in miss && miss.isAbsent !== true);
    });
});
