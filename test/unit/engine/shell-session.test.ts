import assert from "node:assert/strict";
import { ShellSession } from "../../../core/ssh/session";

describe("a shell session", () => {
  const options = { timeout: 60 };
  let session: ShellSession;

  beforeEach(async () => {
    session = new ShellSession("sh", ["-c", "printf 'Good morning'; echo warning >&2; exec sh"]);
    await session.run(":", options);
  });
  afterEach(() => session.close());

  it("keeps the results of simultaneous commands apart, and free of the greeting", async () => {
    const lines = ["printf 'a\\0b'", "echo out; echo err >&2; exit 7", "cat", "echo é # comment"];
    assert.deepEqual(await Promise.all(lines.map((line) => session.run(line, options))), [
      { code: 0, stdout: "a\0b", stderr: "" },
      { code: 7, stdout: "out\n", stderr: "err" },
      { code: 0, stdout: "", stderr: "" },
      { code: 0, stdout: "é\n", stderr: "" },
    ]);
  });

  it("reports lines while the command still runs", async () => {
    const seen = [] as string[];
    const stop = new AbortController();
    const onLine = (line: string): void => {
      if (seen.push(line) === 2) stop.abort();
    };
    const line = "echo one; echo two; while echo; do sleep 1; done";
    assert.equal(await session.run(line, { ...options, onLine, signal: stop.signal }), "ended");
    assert.deepEqual(seen, ["one", "two"]);
  });

  it("gives no result once the shell has died", async () => {
    assert.equal(await session.run("kill -9 $$", options), "ended");
    assert.equal(await session.run("true", options), "ended");
  });

  it("ends a command that takes too long", async () => {
    assert.equal(await session.run("while echo; do sleep 1; done", { timeout: 0.1 }), "timeout");
  });
});
