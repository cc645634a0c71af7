import assert from "node:assert/strict";
import { runProgram, startProgram } from "../../../core/system/program";

describe("running a child process (runProgram, startProgram)", () => {
  const sh = (script: string, options = {}) => runProgram("sh", ["-c", script], { timeout: 20, ...options });

  it("returns the exit code, stdout and stderr, with multi-byte characters intact", async () => {
    const { code, stdout, stderr } = await sh("cat; echo oops >&2; exit 3", { input: "€".repeat(100_000) });
    assert.deepEqual([code, stdout, stderr], [3, "€".repeat(100_000), "oops\n"]);
  });

  it("passes the current environment to the program, with the given overrides", async () => {
    const { stdout } = await sh('echo "$A ${HOME-unset} $PATH"', { env: { A: "1", HOME: undefined } });
    assert.equal(stdout, `1 unset ${process.env.PATH ?? ""}\n`);
  });

  it("tolerates a program that exits without reading its input", async () => {
    assert.equal((await sh("exit 0", { input: "x".repeat(1_000_000) })).code, 0);
  });

  it("kills a program on timeout, even if its child keeps the output open", async () => {
    // The background loop does not outlive the test: it exits on its first write after the pipe is closed.
    const { code, timedOut } = await sh("while echo; do sleep 0.1; done & wait", { timeout: 0.05 });
    assert.deepEqual([code, timedOut], [undefined, true]);
  });

  it("kills a program at once if the abort signal has already fired", async () => {
    const { code, timedOut } = await sh("exec sleep 600", { signal: AbortSignal.abort() });
    assert.deepEqual([code, timedOut], [undefined, false]);
  });

  it("returns an error instead of throwing if the program is not installed", async () => {
    const { code, startError } = await runProgram("no-such-program", [], { timeout: 20 });
    assert.deepEqual([code, startError?.code], [undefined, "ENOENT"]);
  });

  it("keeps only the end of a long-running program's stderr", async () => {
    const { ended } = startProgram("sh", ["-c", "seq 100000 >&2"], { keep: 13 });
    assert.equal((await ended).stderr, "99999\n100000\n");
  });
});
