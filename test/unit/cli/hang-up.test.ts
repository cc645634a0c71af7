import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { Scratch } from "../../helpers/harness";
import { needsProgram } from "../../helpers/needs";

/** Starts a program in a terminal, closes that once the program has printed something, and prints its exit code. */
const closingTerminal = `
import os, pty, sys
pid, terminal = pty.fork()
if pid == 0: os.execv(sys.argv[1], sys.argv[1:])
os.read(terminal, 1)
os.close(terminal)
print(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]))`;

describe("a command whose terminal is closed", () => {
  needsProgram("python3").it(
    "finishes its cleanup, although it can no longer print and SIGHUP comes again",
    () => {
      using scratch = new Scratch();
      const result = scratch.file("result", "");
      const cli = (name: string): string =>
        `require(${JSON.stringify(require.resolve(`../../../automation/cli/${name}`))})`;
      const command = `
      const { ignoreBrokenPipes, print, warn } = ${cli("messages")};
      const { setTimeout: pause } = require("node:timers/promises");
      ignoreBrokenPipes();
      const interruption = new (${cli("interruption")}.CommandInterruption)();
      const restore = ${cli("watch/keys")}.listenToKeys(process.stdin, () => {});
      const work = setTimeout(() => {}, 20_000);
      interruption.signal.onabort = async () => {
        clearTimeout(work);
        warn("cleaning up");
        print("the report");
        restore();
        await pause(400);
        process.emit("SIGHUP");
        require("node:fs").writeFileSync(process.argv[1], interruption.giveUp.aborted ? "abandoned" : "cleaned");
        process.exitCode = 130;
      };
      print("ready");`;
      const args = ["-c", closingTerminal, process.execPath, "-e", command, result];
      const { stdout, stderr } = spawnSync("python3", args, { encoding: "utf8", timeout: 25_000 });
      assert.deepEqual([stdout, readFileSync(result, "utf8")], ["130\n", "cleaned"], stderr);
    },
  );
});
