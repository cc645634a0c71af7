// @ts-check
"use strict";
const fs = require("node:fs");
const debian = require("./debian");
const { checkersPresent, provideCheckers } = require("./task-programs");

/** The real programs that the tests use, and the Debian packages that provide them. */
const tools = {
  "/usr/bin/curl": "curl",
  "/usr/bin/openssl": "openssl",
  "/usr/bin/ssh": "openssh-client",
  "/usr/sbin/sshd": "openssh-server",
  "/usr/bin/dig": "bind9-dnsutils",
  "/usr/bin/jq": "jq",
  "/usr/bin/gpg": "gpg",
  "/usr/bin/gpg-agent": "gpg-agent",
  "/usr/bin/tinyproxy": "tinyproxy-bin",
  "/usr/bin/docker-registry": "docker-registry",
  "/usr/bin/cppcheck": "cppcheck",
  "/usr/bin/javac": "default-jdk-headless",
  "/usr/bin/mvn": "maven",
};

/** @returns {string[]} packages */
function missingPackages() {
  return Object.entries(tools).flatMap(([file, name]) => (fs.existsSync(file) ? [] : [name]));
}

const testToolsPresent = () => missingPackages().length === 0 && checkersPresent();

/** @param {(line: string) => void} say */
async function installTestTools(say) {
  const missing = missingPackages();
  if (missing.length > 0) {
    say(`installing ${missing.join(", ")}`);
    if (missing.includes("openssh-server")) disableSshService(say);
    await debian.install(missing, `the tests need ${missing.join(", ")}`);
  }
  say("ruff and mypy, which check our Python");
  await provideCheckers();
}

/**
 * Keeps Debian from starting an ssh server on every interface. The command plugin's tests start their own, on loopback.
 * @param {(line: string) => void} say
 */
function disableSshService(say) {
  if (!debian.isRoot() || debian.debianVersion() === undefined) return;
  const marker = "/etc/ssh/sshd_not_to_be_run";
  fs.mkdirSync("/etc/ssh", { recursive: true });
  fs.writeFileSync(marker, "");
  say(`the ssh service stays off until you remove ${marker}`);
}

module.exports = { testToolsPresent, installTestTools };
