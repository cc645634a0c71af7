// @ts-check
// Keeps a test run apart from the user's own clusters, and removes whatever it leaves, also after an interruption.
"use strict";
const { spawnSync } = require("node:child_process");
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");
const { setTimeout: pause } = require("node:timers/promises");
const { backendUrl } = require("../../../core/launch/backend");
const { pulumiEnvironment } = require("../../../core/launch/environment");
const { root } = require("../../../core/launch/layout");
const { run } = require("../../../core/launch/run");
const { isolatedEnvironment } = require("./isolation");

/** Names the run's folder. Every process of the run inherits it, which is how they are found (see test/helpers/ledger.ts). */
const marker = "MM_TEST_RUN";

/** @param {AbortSignal} signal stops every command of the run */
function openSandbox(signal) {
  // A runner that a suite started joins the outer run, which then cleans up for both.
  const outer = process.env[marker] || undefined;
  const folder = outer ?? newFolder();
  return {
    /** @type {typeof run} */
    run: (argv, options = {}) =>
      run(argv, { cwd: root, signal, ...options, env: { ...environment(folder), ...options.env } }),

    /** @type {typeof run} */
    runIsolated: (argv, options = {}) =>
      run(argv, { cwd: root, signal, ...options, env: { ...isolated(folder), ...options.env } }),

    /** @param {boolean} usedDocker @returns {Promise<boolean>} whether everything was removed */
    close: (usedDocker) => (outer === undefined ? close(folder, usedDocker) : Promise.resolve(true)),
  };
}

/** Moves this very process into a sandbox, which is closed when it exits. @param {boolean} usesDocker */
function enterSandbox(usesDocker) {
  if (process.env[marker]) return;
  const folder = newFolder();
  const env = { ...process.env };
  for (const [name, value] of Object.entries(usesDocker ? environment(folder) : isolated(folder))) {
    if (value === undefined) delete process.env[name];
    else process.env[name] = value;
  }
  // These modules have read the user's state folder from the environment.
  for (const file of Object.keys(require.cache))
    if (path.dirname(file) === path.join(root, "core", "launch")) delete require.cache[file];

  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(name, () => process.exit(130));
  // Block while another process cleans up, so that an interrupted test cannot start anything new.
  process.on("exit", () => {
    const call = `require(process.argv[1]).close(process.argv[2], ${usesDocker}).then((clean) => process.exit(+!clean))`;
    const args = ["-e", call, __filename, folder];
    if (spawnSync(process.execPath, args, { env, stdio: [0, 2, 2] }).status !== 0) process.exit(1);
  });
}

/** @param {string} folder */
const backendIn = (folder) => path.join(folder, "state", "mesos-matrix", "pulumi");

function newFolder() {
  const folder = fs.mkdtempSync(path.join(os.tmpdir(), "mm-tests-"));
  fs.mkdirSync(backendIn(folder), { recursive: true });
  return folder;
}

/** @param {string} folder */
const isolated = (folder) => ({ ...isolatedEnvironment(folder, process.env.PATH ?? ""), [marker]: folder });

/** Pulumi's variables are read for each command, because the set-up may finish during the run. @param {string} folder */
const environment = (folder) => ({
  ...pulumiEnvironment(),
  XDG_STATE_HOME: path.join(folder, "state"),
  PULUMI_BACKEND_URL: backendUrl(backendIn(folder)),
  [marker]: folder,
});

/** @param {string} folder @param {boolean} usedDocker @returns {Promise<boolean>} whether everything was removed */
async function close(folder, usedDocker) {
  await killProcesses(`${marker}=${folder}`);
  const cleanUp = [process.execPath, "dist/test/helpers/clean-up.js"];
  // The signal never aborts. It puts the command in its own process group, out of reach of a second Ctrl-C.
  const { signal } = new AbortController();
  const options = { cwd: root, env: environment(folder), tee: true, timeout: 600, signal };
  const clean = !usedDocker || (await run(cleanUp, options)).code === 0;
  fs.rmSync(folder, { recursive: true, force: true });
  return clean;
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
 * Counts the clusters whose masters run on the local engine, until the signal aborts.
 * @param {typeof run} runInSandbox @param {AbortSignal} signal @returns {Promise<{all: number, peak: number}>}
 */
async function countClusters(runInSandbox, signal) {
  const filters = ["event=start", "event=die", "label=mesos-matrix.role=master"].map(
    (one) => `--filter=${one}`,
  );
  const format = '{{.Action}} {{.Actor.ID}} {{index .Actor.Attributes "mesos-matrix.cluster"}}';
  const { stdout } = await runInSandbox(["docker", "events", ...filters, "--format", format], {
    signal,
    timeout: 24 * 3600,
  });
  const all = new Set();
  const running = new Map();
  let peak = 0;
  for (const [, action, master, cluster] of stdout.matchAll(/^(\w+) (\w+) (.+)$/gm)) {
    all.add(cluster);
    if (action === "start") running.set(master, cluster);
    else running.delete(master);
    peak = Math.max(peak, new Set(running.values()).size);
  }
  return { all: all.size, peak };
}

module.exports = { openSandbox, enterSandbox, close, countClusters };
