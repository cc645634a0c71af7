import { loadSettings } from "../../core/config/files/load";
import { formatPath, startsWith } from "../../core/validation/fault";
import { isMapping, stringsOf, valueAt } from "../../core/base/json";
import { ConfigError } from "../../core/validation/problem";
import { isClusterSpec, parseSettings, type Settings } from "../../core/config/cluster/settings";
import type { ClusterSpec } from "../../core/model/spec/spec";
import { type ClusterInputs, clusterInputs } from "../cluster-inputs";
import { writeKeyFile } from "../../core/hosts/hosts-of-stack";
import { withoutLines } from "../../core/system/argument-checks";
import { checkShape, type Component, configRefusal, physicalName, shownName } from "./constructor-checks";
import { type Resolved, resolveInputs } from "./resolve-inputs";
import type { EvaluatedCluster } from "../../core/config/stack/evaluation";
import { type Evaluator, evaluator } from "./evaluation";
import { isMocked } from "./mocked-cluster";
import type { StackSettings } from "./stack-config";

/**
 * Validates a cluster's settings, once its inputs are known.
 * @throws ConfigError
 */
export async function specOf(component: Component, settings: object): Promise<ClusterSpec> {
  if (isClusterSpec(settings)) return settings;
  const resolved = settingsOf(component, await resolveInputs(settings), isMocked() ? noFile : writeKeyFile);
  return withoutLines(resolved.shown, () => loadSettings(resolved));
}

/**
 * Returns a cluster's inputs, or undefined if its settings are invalid. It reads no file,
 * because a resource in `dependsOn` may still have to write it.
 */
export async function inputsOf(component: Component, settings: object): Promise<ClusterInputs | undefined> {
  if (isClusterSpec(settings)) return clusterInputs(settings);
  try {
    return clusterInputs(parseSettings(settingsOf(component, await resolveInputs(settings), noFile)));
  } catch (error) {
    if (error instanceof ConfigError) return undefined;
    throw error;
  }
}

/** Resolves a cluster's settings as far as an evaluation of its program can. They are not validated. */
export async function evaluatedCluster(
  component: Component,
  settings: object,
  { idle, savesKeys }: Evaluator,
): Promise<EvaluatedCluster> {
  const placeholders = new Map<string, string>();
  const resolved = await resolveInputs(settings, async (path) => {
    await idle;
    const placeholder = `unknown-${path.join("-")}`;
    placeholders.set(placeholder, formatPath(path));
    return placeholder;
  });
  const unknown = stringsOf(resolved.value).flatMap((text) => placeholders.get(text) ?? []);
  return { ...settingsOf(component, resolved, savesKeys ? writeKeyFile : noFile), unknown };
}

/** Validates as much of a `Cluster`'s arguments as is known already. @throws ConfigError */
export function checkClusterArguments(component: Component, args: object): void {
  const { hasInputs } = checkShape(component, args);
  // Another resource may still have to write a Compose file.
  const containers = valueAt(args, ["containers"]);
  const hasFile = typeof containers === "string" || valueAt(containers, ["file"]) !== undefined;
  // An evaluation reports the problems itself.
  if (evaluator() !== undefined) return;
  if (hasInputs || hasFile || isClusterSpec(args)) return;
  try {
    checkPlainSettings(component, args);
  } catch (error) {
    throw error instanceof ConfigError ? configRefusal(error) : error;
  }
}

/** Validates settings that contain no Pulumi input, without reading the files that they name. @throws ConfigError */
function checkPlainSettings(component: Component, value: object): void {
  const settings = settingsOf(component, { value, secrets: [] }, noFile);
  withoutLines(settings.shown, () => parseSettings(settings));
}

const noFile: typeof writeKeyFile = () => "unwritten-key";

function settingsOf(
  component: Component,
  { value, secrets }: Resolved,
  write: typeof writeKeyFile,
): Settings {
  const defaultName = physicalName(component.name);
  const { configFile, ownership: _, ...keys } = value as Partial<StackSettings>;
  return {
    value: withKeyFiles(keys, defaultName, write),
    file: configFile,
    // Do not treat the hosts as secret. Pulumi marks the whole list as secret if it contains a private key,
    // but the hosts' addresses and public keys are not sensitive.
    secrets: secrets.filter((path) => !startsWith(path, ["target", "hosts"])),
    shown: shownName(component),
    defaultName,
  };
}

/**
 * Replaces each host's `privateKey` with the path of a key file (`identity`), because ssh reads keys only from
 * files.
 */
function withKeyFiles(settings: unknown, owner: string, write: typeof writeKeyFile): unknown {
  const hosts = valueAt(settings, ["target", "hosts"]);
  if (!isMapping(settings) || !isMapping(settings.target) || !Array.isArray(hosts)) return settings;
  const withFile = (host: unknown, i: number): unknown => {
    if (!isMapping(host) || typeof host.privateKey !== "string") return host;
    const { privateKey, ...rest } = host;
    return { ...rest, identity: write(owner, i, privateKey) };
  };
  return { ...settings, target: { ...settings.target, hosts: hosts.map(withFile) } };
}
