// @ts-check
// Keeps a test run apart from the user's own clusters, and removes whatever it leaves, also after an interruption.
"use strict";
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");
const { setTimeout: pause } = require("node:timers/promises");
const { backendUrl } = require("../../launch/backend");
const { pulumiEnvironment } = require("../../launch/environment");
const { root, nodeBinary } = require("../../launch/layout");
const { run } = require("../../launch/run");

/** Names the run's folder. Every process of the run inherits it, which is how they are found (see test/ledger.ts). */
const marker = "MM_TEST_RUN";

/** @param {AbortSignal} signal stops every command of the run */
function openSandbox(signal) {
  // A runner that a suite started joins the outer run, which then cleans up for both.
  const outer = process.env[marker] || undefined;
  const folder = outer ?? fs.mkdtempSync(path.join(os.tmpdir(), "mm-tests-"));
  const state = path.join(folder, "state");
  const backend = path.join(state, "mesos-matrix", "pulumi");
  fs.mkdirSync(backend, { recursive: true });

  // Pulumi's variables are read for each command, because the set-up may finish during the run.
  const environment = () => ({
    PATH: [path.dirname(nodeBinary()), process.env.PATH].join(path.delimiter),
    ...pulumiEnvironment(),
    XDG_STATE_HOME: state,
    PULUMI_BACKEND_URL: backendUrl(backend),
    [marker]: folder,
  });

  return {
    /** @type {typeof run} */
    run: (argv, options = {}) =>
      run(argv, { cwd: root, signal, ...options, env: { ...environment(), ...options.env } }),

    /** @param {boolean} usedDocker @returns {Promise<boolean>} whether everything was removed */
    async close(usedDocker) {
      if (outer !== undefined) return true;
      await killProcesses(`${marker}=${folder}`);
      const cleanUp = [nodeBinary(), "dist/test/clean-up.js"];
      // The signal never aborts. It puts the command in its own process group, out of reach of a second Ctrl-C.
      const options = {
        cwd: root,
        env: environment(),
        tee: true,
        timeout: 600,
        signal: new AbortController().signal,
      };
      const clean = !usedDocker || (await run(cleanUp, options)).code === 0;
      fs.rmSync(folder, { recursive: true, force: true });
      return clean;
    },
  };
}

/**
 * Kills every process that has this entry in its environment. Workers and caretakers leave their process group, so a
 * signal to the group misses them.
 * @param {string} entry
 */
async function killProcesses(entry) {
  const pids = () =>
    fs.existsSync("/proc") ? fs.readdirSync("/proc").filter((name) => /^\d+$/.test(name)) : [];
  // Repeat, because a process may start another just before it is killed.
  for (let round = 0; round < 50; round++) {
    let found = false;
    for (const pid of pids()) {
      try {
        if (!fs.readFileSync(`/proc/${pid}/environ`, "utf8").split("\0").includes(entry)) continue;
        process.kill(Number(pid), "SIGKILL");
        found = true;
      } catch {
        // The process has exited, or belongs to another user.
      }
    }
    if (!found) return;
    await pause(100);
  }
}

/**
 * Counts the clusters that get a container on the local engine, until the signal aborts.
 * @param {typeof run} runInSandbox @param {AbortSignal} signal @returns {Promise<number>}
 */
async function countClusters(runInSandbox, signal) {
  const filters = ["event=create", "label=mesos-matrix.role=master"].flatMap((filter) => [
    "--filter",
    filter,
  ]);
  const format = '{{index .Actor.Attributes "mesos-matrix.cluster"}}';
  const { stdout } = await runInSandbox(["docker", "events", ...filters, "--format", format], {
    signal,
    timeout: 24 * 3600,
  });
  return new Set(stdout.split("\n").filter(Boolean)).size;
}

module.exports = { openSandbox, countClusters };
