import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";

/** Polls until `probe` returns a value. On timeout, throws an error that names `what`. */
export async function until<T>(
  what: string,
  probe: () => Promise<T | undefined> | T | undefined,
  seconds = 60,
  intervalMilliseconds = 50,
): Promise<T> {
  const deadline = Date.now() + seconds * 1000;
  for (;;) {
    const answer = await probe();
    if (answer !== undefined) return answer;
    if (Date.now() > deadline) assert.fail(`timed out after ${seconds} s waiting for: ${what}`);
    await pause(intervalMilliseconds);
  }
}
