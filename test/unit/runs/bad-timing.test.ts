import assert from "node:assert/strict";
import { awaitMessage } from "../../../automation/drills/await-moment";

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
