// @ts-check
// The environment for our CLI and Pulumi. Variables that the user has set are left alone.
// When run as a program, this file prints the variables for bin/pulumi to export.
"use strict";
require("./require-node");
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");
const { root, home, cacheDir, backendDir, passphraseFile } = require("./layout");
const { backendUrl } = require("./backend");
const { readDecision } = require("./chosen-tools");
const { loginFolder, mayBeLoggedIn } = require("./login");
const { prepareState } = require("./secrets");

/**
 * Returns the environment variables for the Pulumi toolchain that the setup script installed. PATH is left out so that
 * test commands run the user's own programs.
 * @returns {Record<string, string> | undefined} the variables to set, or undefined if setup has not run
 */
function toolchainEnvironment() {
  const decision = readDecision();
  return decision === undefined ? undefined : environmentOf(decision);
}

/**
 * @param {import("./chosen-tools").Decision | undefined} decision if undefined, the user's own Pulumi is used as
 * it is
 * @returns {Record<string, string>}
 */
function environmentOf(decision) {
  const { PULUMI_HOME: pulumiHome = "", PULUMI_CONFIG_PASSPHRASE: passphrase } = process.env;
  // If the user has set their own PULUMI_HOME, our plugins are not used, and Pulumi downloads any that are missing.
  const plugins = decision?.pulumiHome ?? null;
  const ownHome = plugins !== null && (pulumiHome === "" || pulumiHome === plugins);
  /** @type {Record<string, string>} */
  const wanted = {
    // Pulumi needs both USER and HOME to identify a user who is not in /etc/passwd.
    USER: userName(),
    HOME: home,
    PULUMI_BACKEND_URL: backendUrl(backendDir),
    PULUMI_SKIP_UPDATE_CHECK: "true",
    NODE_COMPILE_CACHE: path.join(cacheDir, "node-compile"),
    // Use our own PULUMI_HOME. Pulumi downloads any further plugins into it, such as Google Cloud's, when needed.
    ...(ownHome ? { PULUMI_HOME: String(plugins) } : {}),
    // Use our passphrase file only if the user has set no passphrase. An empty passphrase counts as set.
    ...(passphrase === undefined ? { PULUMI_CONFIG_PASSPHRASE_FILE: passphraseFile } : {}),
  };
  const unset = Object.entries(wanted).filter(([name]) => (process.env[name] ?? "") === "");
  const root = decision === undefined ? {} : { MESOS_MATRIX_PULUMI_ROOT: decision.pulumiRoot };
  return { ...Object.fromEntries(unset), ...withoutProxy(), ...root };
}

function userName() {
  try {
    return os.userInfo().username;
  } catch {
    return `uid-${String(process.getuid?.())}`;
  }
}

/**
 * Exempts loopback from the proxy for gRPC. Pulumi's SDK talks to the CLI by gRPC on loopback, and grpc-js would send
 * even that traffic to a proxy. grpc-js prefers `no_grpc_proxy` to `no_proxy`, so the proxy settings for downloads are
 * unaffected.
 * @returns {Record<string, string>}
 */
function withoutProxy() {
  const { grpc_proxy, https_proxy, http_proxy, no_grpc_proxy, no_proxy } = process.env;
  if (!(grpc_proxy || https_proxy || http_proxy)) return {};
  const hosts = new Set([...(no_grpc_proxy || no_proxy || "").split(","), "127.0.0.1", "localhost"]);
  return { no_grpc_proxy: [...hosts].filter(Boolean).join(",") };
}

/**
 * Adds MESOS_MATRIX_OWN_ENV to some variables. It names those that are new to this process, so that they can be removed
 * again before a test command runs.
 * @param {Record<string, string>} variables
 */
function markedAsOurs(variables) {
  const added = Object.keys(variables).filter((name) => name !== "no_grpc_proxy" || !process.env[name]);
  return { ...variables, MESOS_MATRIX_OWN_ENV: added.join(",") };
}

/**
 * Returns the variables for running Pulumi, including a PATH that has the right Pulumi binary.
 * @returns {Record<string, string> | undefined}
 */
function pulumiEnvironment() {
  const environment = toolchainEnvironment();
  if (environment === undefined) return undefined;
  const bin = path.join(String(environment.MESOS_MATRIX_PULUMI_ROOT), "bin");
  const folders = (process.env.PATH ?? "").split(path.delimiter);
  // Prepend Pulumi's folder only if necessary: moving a folder such as /usr/local/bin to the front of PATH would give
  // its other programs priority too.
  const first = folders.find((folder) => fs.existsSync(path.join(folder, "pulumi"))) ?? bin;
  const found =
    fs.existsSync(first) &&
    fs.realpathSync(path.join(first, "pulumi")) === fs.realpathSync(path.join(bin, "pulumi"));
  const ordered = found && folders.includes(first) ? folders : [bin, ...folders.filter((one) => one !== bin)];
  return { ...environment, PATH: ordered.join(path.delimiter) };
}

/**
 * Whether the Pulumi project around this folder names a backend, which ours must then not override. A project that
 * already has stacks in our backend keeps it.
 * @param {string} folder @returns {boolean}
 */
function hasOwnBackend(folder) {
  const file = ["Pulumi.yaml", "Pulumi.yml"].map((name) => path.join(folder, name)).find(fs.existsSync);
  if (file === undefined) return path.dirname(folder) !== folder && hasOwnBackend(path.dirname(folder));
  const text = fs.readFileSync(file, "utf8");
  if (!text.includes("backend")) return false;
  const project = require("yaml").parseDocument(text);
  const stacks = path.join(backendDir, ".pulumi", "stacks", String(project.get("name")));
  // The CLI's clusters share a project name with this clone, so count only the stacks that have their config here.
  const isUsed = (fs.existsSync(stacks) ? fs.readdirSync(stacks) : []).some((name) =>
    fs.existsSync(path.join(folder, `Pulumi.${name.replace(/\.json(?:\.gz)?$/, "")}.yaml`)),
  );
  return project.hasIn(["backend", "url"]) && !isUsed;
}

if (require.main === module) {
  const environment = pulumiEnvironment();
  if (environment === undefined) {
    console.error(
      `The Pulumi CLI and plugins are not set up. Run: node '${path.join(root, "packages", "toolchain", "setup.js")}'`,
    );
    process.exitCode = 3;
  } else {
    try {
      // With our backend as their default, these commands would replace the user's login with it.
      const changesLogin = ["login", "logout"].includes(process.argv[2] ?? "");
      if (changesLogin || hasOwnBackend(process.cwd())) delete environment.PULUMI_BACKEND_URL;
      // Pulumi creates the folder that it is given, so a user without a login gets none.
      if (changesLogin || mayBeLoggedIn()) environment.PULUMI_CREDENTIALS_PATH = loginFolder();
      prepareState({ ...process.env, ...environment }, console.error);
      // Each entry ends with the ASCII record separator, so values need no quoting and may contain line breaks.
      for (const [name, value] of Object.entries(environment)) process.stdout.write(`${name}=${value}\x1e`);
    } catch (error) {
      console.error(error instanceof Error ? error.message : error);
      process.exitCode = 3;
    }
  }
}

module.exports = { toolchainEnvironment, environmentOf, markedAsOurs, pulumiEnvironment };
