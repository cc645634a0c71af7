import assert from "node:assert/strict";
import { turnToReset } from "../../../automation/clusters/warm/slots";
import { useStateFolder } from "../../helpers/scratch";

describe("turns to reset a warm cluster", () => {
  let cleanUp: DisposableStack;
  beforeEach(() => (cleanUp = new DisposableStack()));
  afterEach(() => cleanUp.dispose());
  useStateFolder();

  const forever = { processors: 2, longestWait: Infinity };
  /** A free turn is taken without waiting for any timer. */
  const hasToWait = (turn: Promise<Disposable>): Promise<boolean> =>
    Promise.race([turn.then(() => false), new Promise<boolean>((resolve) => setImmediate(resolve, true))]);

  for (const [processors, turns] of [
    [1, 1],
    [2, 1],
    [8, 4],
  ] as const) {
    it(`lets ${turns} start at once on ${processors} processors, and the next when one has ended`, async () => {
      const held = [];
      while (held.length < turns) held.push(await turnToReset(undefined, { ...forever, processors }));
      const next = turnToReset(undefined, { ...forever, processors });
      assert.equal(await hasToWait(next), true);
      held.pop()?.[Symbol.dispose]();
      for (const turn of [...held, await next]) cleanUp.use(turn);
    });
  }

  it("goes ahead if a turn does not end in time, and leaves that turn alone", async () => {
    cleanUp.use(await turnToReset(undefined, forever));
    (await turnToReset(undefined, { processors: 2, longestWait: 1 }))[Symbol.dispose]();
    const stop = new AbortController();
    const third = turnToReset(stop.signal, forever);
    assert.equal(await hasToWait(third), true);
    stop.abort();
    await assert.rejects(third, { name: "AbortError" });
  });
});
