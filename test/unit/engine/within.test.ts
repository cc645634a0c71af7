import assert from "node:assert/strict";
import { getEventListeners } from "node:events";
import { within } from "../../../core/base/wait";

const never = new Promise<never>(() => undefined);

describe("within", () => {
  it("gives the work's result, and leaves no timer or listener behind", async () => {
    const { signal } = new AbortController();
    const timers = (): number => process.getActiveResourcesInfo().filter((kind) => kind === "Timeout").length;
    // Mocha starts its own timer once the test has yielded.
    await Promise.resolve();
    const before = timers();
    assert.equal(await within(Promise.resolve("done"), 60, () => "late", signal), "done");
    assert.deepEqual([timers(), getEventListeners(signal, "abort")], [before, []]);
  });

  it("gives the other result if the time runs out, or the signal has aborted", async () => {
    assert.equal(await within(never, 0.001, () => "late"), "late");
    assert.equal(await within(never, Infinity, () => "late", AbortSignal.abort()), "late");
  });
});
