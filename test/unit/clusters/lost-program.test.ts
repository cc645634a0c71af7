import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import { failure } from "../../../automation/clusters/update/up-failure";
import { abortOnUncaughtError } from "../../../automation/clusters/update/lost-program";

describe("abortOnUncaughtError", () => {
  const fail = (): boolean =>
    (process as NodeJS.EventEmitter).emit("uncaughtExceptionMonitor", new Error("no such type"));
  const endless = (signal: AbortSignal): Promise<void> => pause(60_000, undefined, { signal });
  const never = new AbortController().signal;

  it("aborts the update shortly after an uncaught error occurs", async () => {
    const update = abortOnUncaughtError(never, endless, 0.01);
    fail();
    await assert.rejects(update, { message: "no such type" });
  });

  it("reports the uncaught error ahead of the errors that the abort caused", async () => {
    const update = abortOnUncaughtError(never, endless, 0.01).catch((error: unknown) => error);
    fail();
    assert.deepEqual(failure(await update, "dev", ["ready: context canceled"], "no-report.json"), {
      kind: "error",
      message: "no such type\nready: context canceled",
    });
  });

  it("has no effect if the update finishes or is interrupted before it would be aborted", async () => {
    const update = abortOnUncaughtError(never, async () => pause(1, "done"), 0.05);
    fail();
    assert.equal(await update, "done");
    const user = new AbortController();
    const interrupted = abortOnUncaughtError(user.signal, endless, 0.01);
    user.abort();
    await assert.rejects(interrupted, { name: "AbortError" });
    assert.equal(process.listenerCount("uncaughtExceptionMonitor"), 0);
  });
});
