import { existsSync, mkdirSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { stripVTControlCharacters } from "node:util";
import type { ClusterSpec } from "../model/spec/spec";
import type { WorkOptions } from "../engine/docker";
import { PreconditionError } from "../base/errors";
import { versions } from "../launch/layout";
import { hasSetUp, setUpCommand } from "../system/set-up-command";
import { runProgram } from "../system/program";
import { type Lock, LockedError, takeLock } from "../system/lock-file";
import { livenessOf } from "../system/process-name";
import { environment } from "../system/own-environment";

/** The versions that the providers' SDKs ask for. */
export const pluginVersions = {
  docker: versions.docker,
  command: versions.command,
  gcp: "10.1.0",
  tls: "5.6.1",
} as const;

type Plugin = keyof typeof pluginVersions;

const downloadSeconds = 900;
const reminderSeconds = 15;

/**
 * Downloads the plugins that clusters on these targets need, unless they are installed. Left to itself, Pulumi would
 * download them silently, once for each stack that starts before the first download has ended.
 * @throws PreconditionError if a download fails
 */
export async function installPlugins(
  targets: readonly ClusterSpec["target"]["kind"][],
  options: WorkOptions,
): Promise<void> {
  if (isSet("PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION")) return;
  const wanted: Plugin[] = [
    "docker",
    "command",
    ...(targets.includes("gcp") ? (["gcp", "tls"] as const) : []),
  ];
  if (wanted.every(isInstalled)) return;
  const lock = await awaitTurn(options);
  try {
    for (const name of wanted) if (!isInstalled(name)) await install(name, options);
  } finally {
    lock?.release();
  }
}

const isSet = (variable: string): boolean => /^(?:1|true)$/i.test(process.env[variable] ?? "");

function pulumiHome(): string {
  const { PULUMI_HOME: home = "" } = environment();
  return home === "" ? path.join(os.homedir(), ".pulumi") : home;
}

/** Looks where Pulumi does: on PATH, and in a folder that has a `.partial` file next to it until it is complete. */
export function isInstalled(name: Plugin): boolean {
  const has = (folder: string): boolean => existsSync(path.join(folder, `pulumi-resource-${name}`));
  const own = path.join(pulumiHome(), "plugins", `resource-${name}-v${pluginVersions[name]}`);
  if (has(own) && !existsSync(`${own}.partial`)) return true;
  return !isSet("PULUMI_IGNORE_AMBIENT_PLUGINS") && (process.env.PATH ?? "").split(path.delimiter).some(has);
}

/**
 * Waits for another command's download. The lock only saves a second download, because Pulumi unpacks a plugin under
 * a lock of its own. So this goes on without it if the holder is stuck or cannot be seen.
 */
async function awaitTurn({ onProgress, signal }: WorkOptions): Promise<Lock | undefined> {
  mkdirSync(pulumiHome(), { recursive: true });
  const deadline = performance.now() + downloadSeconds * 1000;
  for (let first = true; ; first = false) {
    try {
      return takeLock(path.join(pulumiHome(), "mesos-matrix-plugins.lock"), "downloading Pulumi's plugins");
    } catch (error) {
      if (!(error instanceof LockedError)) throw error;
      if (livenessOf(error.holder.process) !== "lives" || performance.now() > deadline) return undefined;
      if (first) onProgress(`waiting for process ${error.holder.pid}, which is downloading Pulumi's plugins`);
    }
    await pause(200, undefined, { signal }).catch(() => undefined);
    if (signal?.aborted === true) return undefined;
  }
}

/** Returns quietly if it is interrupted, because every caller checks its signal before it starts Pulumi. */
async function install(name: Plugin, { onProgress, signal }: WorkOptions): Promise<void> {
  const interrupted = (): boolean => signal?.aborted === true;
  if (interrupted()) return;
  const root = environment().MESOS_MATRIX_PULUMI_ROOT;
  const cli = root === undefined ? "pulumi" : path.join(root, "bin", "pulumi");
  const args = ["plugin", "install", "resource", name, pluginVersions[name]];
  const plugin = `Pulumi's ${name} plugin ${pluginVersions[name]}`;
  onProgress(`downloading ${plugin}`);
  let seconds = 0;
  const reminder = setInterval(
    () => onProgress(`downloading ${plugin}, ${(seconds += reminderSeconds)} s so far`),
    reminderSeconds * 1000,
  );
  // Without --exact, Pulumi installs nothing if it has a later version, and then downloads this one for each stack.
  const ended = await runProgram(cli, [...args, "--exact", "--non-interactive"], {
    timeout: downloadSeconds,
    signal,
  });
  clearInterval(reminder);
  if (ended.code === 0 || interrupted()) return;
  if (ended.startError !== undefined) throw new PreconditionError(noPulumi(), { cause: ended.startError });
  // A reduced CLI from an earlier set-up lacks this command, but still downloads a plugin on first use.
  if (ended.stderr.includes("installs and runs no plugins")) return;
  const reason = ended.timedOut ? `timed out after ${downloadSeconds} s` : reasonIn(ended.stderr);
  throw new PreconditionError(
    `${plugin} could not be downloaded: ${reason}\ncheck the network and https_proxy, or set PULUMI_PLUGIN_DOWNLOAD_URL_OVERRIDES to use a mirror`,
  );
}

export const noPulumi = (): string =>
  `no Pulumi CLI was found\n${hasSetUp() ? `run the set-up (${setUpCommand()}), or ` : ""}install Pulumi and put it on PATH`;

function reasonIn(stderr: string): string {
  const text = stripVTControlCharacters(stderr).trim();
  const reason = /^error: (.*)/m.exec(text)?.[1] ?? text.split("\n").at(-1) ?? "";
  // A mirror's address may hold a password.
  return reason.replaceAll(/(?<=:\/\/)[^/\s@]+@/g, "");
}
