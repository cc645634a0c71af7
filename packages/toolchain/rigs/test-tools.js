// @ts-check
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { Precondition } = require("../../../core/launch/precondition");
const { run } = require("../../../core/launch/run");
const debian = require("../set-up/debian");
const { checkersPresent, provideCheckers } = require("../test-runner/task-programs");

/** The real programs that the tests use, and the Debian packages that provide them. */
const tools = {
  "/usr/bin/curl": "curl",
  "/usr/bin/ssh": "openssh-client",
  "/usr/sbin/sshd": "openssh-server",
  "/usr/bin/dig": "bind9-dnsutils",
  "/usr/bin/jq": "jq",
  "/usr/bin/gpg": "gpg",
  "/usr/bin/gpg-agent": "gpg-agent",
  "/usr/bin/tinyproxy": "tinyproxy-bin",
  "/usr/bin/docker-registry": "docker-registry",
  "/usr/bin/cppcheck": "cppcheck",
  "/usr/bin/python3": "python3",
};

/** @returns {string[]} packages */
function missingPackages() {
  return Object.entries(tools).flatMap(([file, name]) => (fs.existsSync(file) ? [] : [name]));
}

/** Whether PATH has the Maven and the JDK that the examples require. Debian 12's are too old. */
async function hasMavenAndJdk() {
  const { stdout } = await run(["mvn", "--batch-mode", "--version"]);
  const [, major = 0, minor = 0] = /Apache Maven (\d+)\.(\d+)/.exec(stdout)?.map(Number) ?? [];
  const java = Number(/^Java version: (\d+)/m.exec(stdout)?.[1]);
  return (major > 3 || (major === 3 && minor >= 10)) && java >= 25;
}

const testToolsPresent = async () => missingPackages().length === 0 && checkersPresent() && hasMavenAndJdk();

/** @param {(line: string) => void} onProgress */
async function installTestTools(onProgress) {
  const missing = missingPackages();
  if (missing.length > 0) {
    onProgress(`installing ${missing.join(", ")}`);
    if (debian.canInstall()) disableServices(missing, onProgress);
    await debian.install(missing, `the tests need ${missing.join(", ")}`);
  }
  onProgress("ruff and mypy, which check our Python");
  await provideCheckers();
  if (!(await hasMavenAndJdk()))
    throw new Precondition("the tests need Maven 3.10 and JDK 25, or newer ones, on PATH", [
      "https://adoptium.net/installation/   # install the JDK, and unset JAVA_HOME if it names an older one",
      "https://maven.apache.org/install.html   # install Maven, then run this again",
    ]);
}

/**
 * Keeps the packages that are about to be installed from starting servers on every interface. The tests start their own.
 * @param {readonly string[]} packages
 * @param {(line: string) => void} onProgress
 */
function disableServices(packages, onProgress) {
  if (packages.includes("openssh-server")) {
    const marker = "/etc/ssh/sshd_not_to_be_run";
    fs.mkdirSync(path.dirname(marker), { recursive: true });
    fs.writeFileSync(marker, "");
    onProgress(`the ssh service stays off until you remove ${marker}`);
  }
  const unit = "/etc/systemd/system/docker-registry.service";
  if (packages.includes("docker-registry") && fs.lstatSync(unit, { throwIfNoEntry: false }) === undefined) {
    // This is what `systemctl mask` does, but it also works while systemd is not running.
    fs.mkdirSync(path.dirname(unit), { recursive: true });
    fs.symlinkSync("/dev/null", unit);
    onProgress("the registry service stays off until you run: systemctl unmask docker-registry");
  }
}

const browserPresent = () => process.env.CHROMIUM !== undefined || fs.existsSync("/usr/bin/chromium");
const installBrowser = () => debian.install(["chromium"], "the tests of report.html need Chromium");

module.exports = { testToolsPresent, installTestTools, browserPresent, installBrowser };
