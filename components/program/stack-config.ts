import * as path from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { diskFiles, parseStackFile, readConfigText, stackKey, withFiles } from "../../core/config/files/load";
import { forThisShell } from "../../core/system/invocation";
import { parseJson, valueAt } from "../../core/base/json";
import { ConfigError } from "../../core/validation/problem";
import { encryptedPaths } from "../../core/config/stack/encrypted-values";
import {
  configFileVariable,
  isSourceOf,
  parseGivenConfig,
  type GivenConfig,
} from "../../core/config/stack/program-config";
import { readSource } from "../../core/config/yaml/source";
import { evaluator } from "./evaluation";
import { expectedFailure } from "../../core/connection/failure";
import type { ClusterSettings, SecretSource } from "../settings/cluster.generated";

/** The sections that a config may abbreviate to one string, and the key that this string stands for. */
const shortForms = {
  mesos: "version",
  zookeeper: "version",
  marathon: "version",
  mesosDns: "version",
  loadBalancer: "version",
  containers: "file",
  registry: "address",
  target: "kind",
} as const;

/** The keys of a cluster file, in which every section is an object. */
type LongForm = {
  [Key in keyof ClusterSettings]: Exclude<
    ClusterSettings[Key],
    Key extends keyof typeof shortForms ? string : never
  >;
};

/** Settings that can be changed, and in which an encrypted value is a Pulumi secret. */
type Decrypted<T> = T extends SecretSource
  ? T | pulumi.Output<string>
  : T extends object
    ? { -readonly [Key in keyof T]: Decrypted<T[Key]> }
    : T;

/** The arguments of a `Cluster` that a stack's config describes, as plain values. Only an encrypted value is an output. */
export type StackSettings = Decrypted<LongForm> & {
  /** The config's `name`, or else the stack's name. */
  name: string;
  /** The file of `--config-file`, if that is in another folder. Relative paths start there. */
  readonly configFile?: string;
  /** The values of `mesos-matrix:run` and `mesos-matrix:expires`, if the config has any. */
  readonly ownership?: { readonly run?: string | undefined; readonly expires?: string | undefined };
};

/**
 * Reads `mesos-matrix:cluster` from the stack's config, as the arguments of a `Cluster`. Unlike Pulumi's `requireObject`, it
 * keeps encrypted values secret, and reads a value such as 2020-01-31 as it was typed. You can extend the result: every
 * section is an object, so `mesos: "1.11.0"` is returned as `{ version: "1.11.0" }`.
 * @throws RunError with every problem and its line
 * @example
 * ```ts
 * const settings = readStackSettings();
 * new Cluster("mesos", { ...settings, tls: true, masters: { ...settings.masters, count: 3 } });
 * ```
 */
export function readStackSettings(): StackSettings {
  try {
    const config = new pulumi.Config("mesos-matrix");
    const run = config.get("run");
    const expires = config.get("expires");
    const { name, value, file } = clusterOfStack();
    return {
      ...inLongForm(value),
      name,
      ...(file !== undefined && path.dirname(path.resolve(file)) !== process.cwd() && { configFile: file }),
      ...((run ?? expires) !== undefined && { ownership: { run, expires } }),
    };
  } catch (error) {
    const expected = expectedFailure(error);
    throw expected === undefined ? error : new pulumi.RunError(forThisShell(expected.message));
  }
}

function inLongForm(settings: unknown): Decrypted<LongForm> {
  const expanded = Object.entries(shortForms).flatMap(([section, key]) => {
    const value = valueAt(settings, [section]);
    // YAML reads a version such as 3.8 as a number.
    const isShort = typeof value === "string" || typeof value === "number";
    return isShort ? [[section, { [key]: String(value) }] as const] : [];
  });
  return { ...(settings as Decrypted<LongForm>), ...Object.fromEntries(expanded) };
}

/** Validates the config here, because only its file has line numbers. */
function clusterOfStack(): { readonly name: string; readonly value: unknown; readonly file?: string } {
  const name = pulumi.getStack();
  const values = pulumi.runtime.allConfig();
  // The SDK has no public function that tells whether a key is secret.
  const secretKeys = parseJson(process.env.PULUMI_CONFIG_SECRET_KEYS ?? "");
  const given = {
    key: stackKey,
    values,
    hasSecrets: Array.isArray(secretKeys) && secretKeys.includes(stackKey),
  };
  const usual = path.resolve(`Pulumi.${name}.yaml`);
  const file = [process.env[configFileVariable] ?? "", usual].find((one) => one !== "" && holds(one, given));
  const decrypted = parseJson(values[stackKey] ?? "");
  const spec =
    file === undefined
      ? parseGivenConfig(given, name)
      : parseStackFile({ file, projectKey: stackKey, decrypted, name });
  // An evaluation checks the files itself, because a build may not have written them yet.
  if (evaluator() === undefined) withFiles(spec, diskFiles(file ?? usual), file ?? stackKey);
  if (file === undefined) return { name: spec.name, value: decrypted };
  const written = valueAt(readSource(readConfigText(file), file).value, ["config", stackKey]);
  // Prefer the file's values, because Pulumi reads some as YAML 1.1 does. The copy separates an alias from its anchor.
  const value = parseJson(typeof written === "string" ? written : JSON.stringify(written));
  for (const secret of encryptedPaths(written)) {
    const parent = valueAt(value, secret.slice(0, -1)) as Record<string, unknown>;
    parent[String(secret.at(-1))] = pulumi.secret(valueAt(decrypted, secret));
  }
  return { name: spec.name, value, file };
}

function holds(file: string, given: GivenConfig): boolean {
  try {
    return isSourceOf(readConfigText(file), given);
  } catch (error) {
    // Pulumi has read its config, so that is not in a missing or broken file.
    if (error instanceof ConfigError) return false;
    throw error;
  }
}
