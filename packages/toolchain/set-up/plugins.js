// @ts-check
// Provides Pulumi's resource plugins. If the user has not installed them, they go into a separate PULUMI_HOME.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { cacheDir, ownPulumiHome, versions } = require("../../../core/launch/layout");
const { run } = require("../../../core/launch/run");
const { buildGoBinary, goBinaryPath, placeBinary } = require("../pulumi-builds/go-build");
const { binaries } = require("../pulumi-builds/binaries");
const { errorLines, requireGo } = require("./download-failure");
const { Precondition } = require("../../../core/launch/precondition");

/** @typedef {import("../pulumi-builds/binaries").Plugin} Plugin */

/** @type {Plugin[]} */
const plugins = ["docker", "command"];

const pluginDir = (/** @type {Plugin} */ name) =>
  path.join(ownPulumiHome, "plugins", `resource-${name}-v${versions[name]}`);

/**
 * Installs the Pulumi plugins, unless the user already has them.
 * @param {string} pulumiRoot
 * @param {(line: string) => void} onProgress
 * @returns {Promise<string | null>} the PULUMI_HOME that holds the plugins, or null to use the user's PULUMI_HOME
 */
async function providePlugins(pulumiRoot, onProgress) {
  const cli = path.join(pulumiRoot, "bin", "pulumi");
  const have = await installedPlugins(cli);
  const missing = plugins.filter((name) => !have.has(`${name} ${versions[name]}`));
  if (missing.length === 0) return null;
  const home = process.env.PULUMI_HOME || ownPulumiHome;
  if (home !== ownPulumiHome) {
    throw new Precondition(`PULUMI_HOME is ${home}, which lacks Pulumi's plugins ${missing.join(" and ")}`, [
      ...missing.map((name) => `${cli} plugin install resource ${name} ${versions[name]}`),
      "unset PULUMI_HOME   # instead: the set-up then has a folder of its own",
    ]);
  }
  for (const name of plugins) if (!pluginIsCurrent(name)) await providePlugin(name, cli, onProgress);
  return ownPulumiHome;
}

/** Returns whether the plugins that the setup script manages are installed and up to date. */
const ownPluginsPresent = () => plugins.every(pluginIsCurrent);

/** @param {string} cli @returns {Promise<Set<string>>} the user's own plugins as "name version" */
async function installedPlugins(cli) {
  const ours = process.env.PULUMI_HOME === ownPulumiHome;
  const { code, stdout } = await run([cli, "plugin", "ls", "--json"], {
    env: { PULUMI_SKIP_UPDATE_CHECK: "true", ...(ours ? { PULUMI_HOME: undefined } : {}) },
  });
  if (code !== 0) return new Set();
  /** @type {{name: string, kind?: string, version?: string}[] | null} */
  const list = JSON.parse(stdout);
  return new Set(
    (list ?? []).filter((p) => p.kind === "resource").map((p) => `${p.name} ${p.version ?? ""}`),
  );
}

/** @param {Plugin} name @param {string} cli @param {(line: string) => void} onProgress */
async function providePlugin(name, cli, onProgress) {
  const folder = pluginDir(name);
  const obstacle = await install(name, cli, onProgress);
  if (obstacle === undefined) {
    fs.writeFileSync(path.join(folder, "origin"), "official\n");
    return;
  }
  await requireGo(obstacle, [
    `${cli} plugin install resource ${name} ${versions[name]}   # once this works, run the set-up again`,
  ]);
  const replacement = name === "docker" ? "the same provider, bridged by us" : "a stand-in of our own";
  const time = name === "docker" ? "about 2 minutes" : "under a minute";
  onProgress(`${obstacle}\nbuilding ${replacement} from Go modules, ${time} the first time`);
  const file = await buildGoBinary(binaries[name]);
  placeBinary(file, folder);
  fs.writeFileSync(path.join(folder, "origin"), `${file}\n`);
}

/**
 * @param {Plugin} name @param {string} cli @param {(line: string) => void} onProgress
 * @returns {Promise<string | undefined>} the reason, if it cannot be installed
 */
async function install(name, cli, onProgress) {
  // Skip the download if the CLI was built from source, because that means Pulumi's server is unreachable.
  if (!path.relative(path.join(cacheDir, "go"), cli).startsWith(".."))
    return `Pulumi's ${name} plugin ${versions[name]} cannot be downloaded either`;
  onProgress(`installing Pulumi's ${name} plugin ${versions[name]}`);
  const env = { PULUMI_HOME: ownPulumiHome, PULUMI_SKIP_UPDATE_CHECK: "true" };
  const command = [cli, "plugin", "install", "resource", name, versions[name]];
  const ended = await run(command, { env, timeout: 600 });
  const exists = fs.existsSync(path.join(pluginDir(name), `pulumi-resource-${name}`));
  return ended.code === 0 && exists
    ? undefined
    : `Pulumi cannot download its ${name} plugin ${versions[name]}:\n${errorLines(ended)}`;
}

/**
 * Returns whether an installed plugin is up to date. A downloaded plugin always is, but a locally built one
 * must match the current sources.
 * @param {Plugin} name
 */
function pluginIsCurrent(name) {
  const binary = path.join(pluginDir(name), `pulumi-resource-${name}`);
  const originFile = path.join(pluginDir(name), "origin");
  if (!fs.existsSync(binary) || !fs.existsSync(originFile)) return false;
  const origin = fs.readFileSync(originFile, "utf8").trim();
  return origin === "official" || origin === goBinaryPath(binaries[name]);
}

module.exports = { providePlugins, ownPluginsPresent };
