// @ts-check
"use strict";
const { spawn } = require("node:child_process");

/**
 * @typedef {{code: number, stdout: string, stderr: string}} Ended code 127: command not found; 124: timed out
 */

/**
 * Runs a command, without a shell, and waits for it to exit.
 * @param {string[]} argv
 * @param {object} [options]
 * @param {string} [options.cwd]
 * @param {NodeJS.ProcessEnv} [options.env]
 * @param {number} [options.timeout] in seconds (default 60)
 * @param {boolean} [options.show] passes the output through instead of capturing it
 * @param {boolean} [options.tee] also copies the captured output to stderr as it arrives
 * @param {AbortSignal} [options.signal] runs the command in a process group of its own, which gets SIGTERM on abort
 * @returns {Promise<Ended>}
 */
function run(argv, options = {}) {
  const seconds = options.timeout ?? 60;
  const output = options.show ? "inherit" : "pipe";
  return new Promise((resolve) => {
    const [command, ...args] = argv;
    const child = spawn(/** @type {string} */ (command), args, {
      cwd: options.cwd,
      env: { ...process.env, ...options.env },
      stdio: ["ignore", output, output],
      detached: options.signal !== undefined,
    });
    const stop = () => child.pid !== undefined && process.kill(-child.pid, "SIGTERM");
    options.signal?.addEventListener("abort", stop);
    if (options.signal?.aborted) stop();
    let stdout = "";
    let stderr = "";
    let late = false;
    child.stdout?.setEncoding("utf8").on("data", (data) => (stdout += data));
    child.stderr?.setEncoding("utf8").on("data", (data) => (stderr += data));
    if (options.tee)
      for (const stream of [child.stdout, child.stderr])
        stream?.on("data", (data) => process.stderr.write(data));
    const timer = setTimeout(() => {
      late = true;
      child.kill("SIGKILL");
    }, seconds * 1000);
    /** @type {NodeJS.Timeout | undefined} */
    let pipes;
    child.on("exit", () => {
      clearTimeout(timer);
      options.signal?.removeEventListener("abort", stop);
      // Close the pipes after a second, because a background process started by the command could hold them open
      // forever.
      pipes = setTimeout(() => {
        child.stdout?.destroy();
        child.stderr?.destroy();
      }, 1000);
    });
    child.on("error", (error) => {
      clearTimeout(timer);
      resolve({ code: 127, stdout, stderr: error.message });
    });
    child.on("close", (code) => {
      clearTimeout(pipes);
      resolve({
        code: late ? 124 : (code ?? 1),
        stdout,
        stderr: late ? `${stderr}\ntimed out after ${seconds} s` : stderr,
      });
    });
  });
}

/**
 * Runs a command, and throws with the last lines of output if the exit code is not 0.
 * @param {string[]} argv
 * @param {Parameters<typeof run>[1]} [options]
 */
async function must(argv, options) {
  const result = await run(argv, options);
  if (result.code !== 0) {
    const tail = `${result.stdout}\n${result.stderr}`.trim().split("\n").slice(-15).join("\n");
    throw new Error(`${argv.join(" ")} failed with exit code ${result.code}:\n${tail}`);
  }
  return result;
}

module.exports = { run, must };
