import assert from "node:assert/strict";
import { once } from "node:events";
import * as path from "node:path";
import { collectOutput, runProgram, startProgram } from "../../../core/system/program";

const main = path.join(__dirname, "survivor-main.js");

describe("a command of a Pulumi resource", () => {
  it("gets its input and returns its exit code through the second process", async () => {
    const { code, stderr } = await runProgram(process.execPath, [main], { input: "4", timeout: 60 });
    assert.deepEqual({ code, stderr }, { code: 4, stderr: "" });
  });

  it("stops its programs and cleans up before its output closes, even after SIGKILL", async () => {
    const { child, ended } = startProgram(process.execPath, [main], { stdio: "pipe", timeout: 60 });
    const stdout = collectOutput(child.stdout);
    child.stdin?.end("wait");
    await once(child.stdout!, "data");
    child.kill("SIGKILL");
    assert.equal((await ended).stderr, "", "a cancellation is no error");
    assert.equal(stdout(), "started\nprogram: SIGTERM, cancelled: true\n");
  });
});
