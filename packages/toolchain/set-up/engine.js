// @ts-check
// Uses the running Docker engine, or installs and starts Debian's Docker package.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { spawn } = require("node:child_process");
const { setTimeout: pause } = require("node:timers/promises");
const { cacheDir } = require("../../../core/launch/layout");
const { run, must } = require("../../../core/launch/run");
const debian = require("./debian");
const { dockerdRuns, removeStalePidFiles } = require("./engine-leftovers");
const { Precondition } = require("../../../core/launch/precondition");

const readySeconds = 60;

/** @returns {Promise<string | undefined>} the engine's version, if one answers */
async function engineVersion() {
  const { code, stdout } = await run(["docker", "version", "--format", "{{.Server.Version}}"], {
    timeout: 20,
  });
  const version = stdout.trim();
  return code === 0 && version !== "" ? version : undefined;
}

/**
 * Installs Docker if necessary, starts the engine and waits until it responds.
 * @param {(line: string) => void} onProgress
 */
async function startEngine(onProgress) {
  await refuseExternalEngine();
  if (!(await installed())) {
    if (!debian.canInstall()) await offerPodman();
    onProgress("installing Debian's docker.io (no Docker engine is installed)");
    // Since Debian 13 the client is a separate package.
    const client = Number(debian.debianVersion()) >= 13 ? ["docker-cli"] : [];
    await debian.install(
      ["docker.io", ...client, "iptables"],
      "no Docker engine answers and none is installed",
    );
  }
  if (!debian.isRoot()) {
    throw new Precondition("the Docker engine is installed but does not answer", [
      "sudo systemctl start docker   # or: sudo service docker start",
      'sudo usermod -aG docker "$USER" && newgrp docker   # if only the permission is missing',
    ]);
  }
  if (fs.existsSync("/run/systemd/system")) {
    onProgress("starting docker by systemd");
    await must(["systemctl", "start", "docker"], { timeout: readySeconds });
    await waitForEngine(() => undefined, "journalctl -u docker shows why");
    return;
  }
  await startDockerd(onProgress);
}

/** Throws if the engine is remote or is Docker Desktop, because only the user can start such an engine. */
async function refuseExternalEngine() {
  const { DOCKER_HOST: host = "" } = process.env;
  if (host !== "") {
    throw new Precondition(`DOCKER_HOST is ${host}, but no Docker engine answers there`, [
      "docker version      # shows why it does not answer",
      "unset DOCKER_HOST   # to use this machine's own engine",
    ]);
  }
  if (process.platform !== "linux") {
    throw new Precondition("no Docker engine answers", [
      "open -a Docker                                          # where Docker Desktop is installed",
      "brew install --cask docker-desktop && open -a Docker   # where it is not",
    ]);
  }
  const { code, stdout } = await run(["docker", "context", "inspect", "--format", "{{.Name}}"]);
  const context = stdout.trim();
  if (code === 0 && context !== "" && context !== "default") {
    throw new Precondition(`the Docker context in use is ${context}, but no Docker engine answers there`, [
      "docker version               # shows why it does not answer",
      "unset DOCKER_CONTEXT; docker context use default   # to use this machine's own engine",
    ]);
  }
}

/** Throws if Podman is installed, because its users need no second engine. */
async function offerPodman() {
  if ((await run(["podman", "--version"])).code !== 0) return;
  const [scope, folder] = debian.isRoot() ? ["", "/run"] : ["--user ", "$XDG_RUNTIME_DIR"];
  throw new Precondition("no Docker engine answers, but Podman can serve Docker's client", [
    "sudo dnf install docker-cli   # or docker-ce-cli, or your system's equivalent; not podman-docker",
    `systemctl ${scope}enable --now podman.socket`,
    `export DOCKER_HOST=unix://${folder}/podman/podman.sock`,
  ]);
}

const installed = async () =>
  (await run(["dockerd", "--version"])).code === 0 && (await run(["docker", "--version"])).code === 0;

/** @param {(line: string) => void} onProgress */
async function startDockerd(onProgress) {
  if (dockerdRuns()) {
    onProgress("waiting for the dockerd that is already starting");
    await waitForEngine(() => undefined, "it runs but does not answer: end it, then run the set-up again");
    return;
  }
  removeStalePidFiles();
  fs.mkdirSync(cacheDir, { recursive: true });
  const logFile = path.join(cacheDir, "dockerd.log");
  onProgress(`starting dockerd (its output goes to ${logFile})`);
  const log = fs.openSync(logFile, "w");
  // Detach dockerd and redirect its output, or the caller of the setup script would wait until dockerd exits.
  const daemon = spawn("dockerd", [], { detached: true, stdio: ["ignore", log, log] });
  daemon.unref();
  fs.closeSync(log);
  /** @type {string | undefined} */
  let end;
  daemon.once("error", (error) => (end = error.message));
  daemon.once("exit", (code, signal) => (end = `it ended with ${signal ?? `exit code ${code}`}`));
  const tail = () => fs.readFileSync(logFile, "utf8").trim().split("\n").slice(-10).join("\n");
  // If another setup run started dockerd first, the daemon spawned here exits, but the engine still becomes available.
  await waitForEngine(
    () => (dockerdRuns() ? undefined : end),
    () => `the end of ${logFile}:\n${tail()}`,
  );
}

/**
 * @param {() => string | undefined} ended returns a reason to stop waiting, if there is one
 * @param {string | (() => string)} evidence
 */
async function waitForEngine(ended, evidence) {
  const deadline = Date.now() + readySeconds * 1000;
  for (;;) {
    // Check whether to give up before querying the engine, so that the engine gets one last query after our
    // dockerd has exited.
    const end = ended() ?? (Date.now() > deadline ? `no answer within ${readySeconds} s` : undefined);
    if ((await engineVersion()) !== undefined) return;
    if (end !== undefined) {
      throw new Error(
        `the Docker engine did not start: ${end}; ${typeof evidence === "string" ? evidence : evidence()}`,
      );
    }
    await pause(200);
  }
}

module.exports = { engineVersion, startEngine };
