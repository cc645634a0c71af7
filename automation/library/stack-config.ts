import * as path from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { diskFiles, loadStackConfig, readConfigText, stackKey, withFiles } from "../../config/load";
import { valueAt } from "../../config/problems/document-part";
import { ConfigError } from "../../config/problems/problem";
import type { ClusterSpec } from "../../config/spec";
import { encryptedPaths } from "../../config/stack/encrypted-values";
import {
  configFileVariable,
  isSourceOf,
  parseGivenConfig,
  type GivenConfig,
} from "../../config/stack/given-config";
import { jsonValue } from "../../config/stack/stack";
import { readSource } from "../../config/yaml/source";
import { expectedFailure } from "../../engine/failure";
import type { ProgramOwner } from "../clusters/change/change-in-program";
import { silenceDebugLog } from "../clusters/pulumi/debug-log";
import type { ClusterArgs } from "./settings/args";

/** What a stack's config says about its cluster beyond the values of the settings. */
export interface StackCluster {
  /** Validated from the config's file, which alone has the folder of relative paths and numbers as they were typed. */
  readonly spec: ClusterSpec;
  readonly owner: ProgramOwner;
}

const read = new WeakMap<object, StackCluster>();

/**
 * Reads `mesos-matrix:cluster` from the stack's config, as the arguments of a `Cluster`. Unlike Pulumi's `requireObject`, it
 * keeps encrypted values secret, and reads a version such as 1.10 as it was typed. Pass the result on without copying it.
 * @throws RunError with every problem and its line
 * @example
 * ```ts
 * const cluster = new Cluster("mesos", readStackSettings());
 * ```
 */
export function readStackSettings(): ClusterArgs & { readonly name: string } {
  silenceDebugLog();
  try {
    const [config, stack] = [new pulumi.Config("mesos-matrix"), pulumi.getStack()];
    const { spec, value } = clusterOfStack();
    const settings = Object.freeze({ ...(value as ClusterArgs), name: spec.name });
    const owner = { run: config.get("run") ?? `stack-${stack}`, cell: stack, expires: config.get("expires") };
    read.set(settings, { spec, owner });
    return settings;
  } catch (error) {
    const expected = expectedFailure(error);
    throw expected === undefined ? error : new pulumi.RunError(expected.message);
  }
}

/** Undefined unless these are the very settings that `readStackSettings` returned. A copy is validated like any other. */
export function stackClusterOf(settings: object): StackCluster | undefined {
  return read.get(settings);
}

function clusterOfStack(): { readonly spec: ClusterSpec; readonly value: unknown } {
  const name = pulumi.getStack();
  const values = pulumi.runtime.allConfig();
  // The SDK has no public function that tells whether a key is secret.
  const secretKeys = jsonValue(process.env.PULUMI_CONFIG_SECRET_KEYS ?? "");
  const given = {
    key: stackKey,
    values,
    hasSecrets: Array.isArray(secretKeys) && secretKeys.includes(stackKey),
  };
  const usual = path.resolve(`Pulumi.${name}.yaml`);
  const file = [process.env[configFileVariable] ?? "", usual].find((one) => one !== "" && holds(one, given));
  const decrypted = jsonValue(values[stackKey] ?? "");
  if (file === undefined)
    return { spec: withFiles(parseGivenConfig(given, name), diskFiles(usual), stackKey), value: decrypted };
  const spec = loadStackConfig({ file, projectKey: stackKey, decrypted, name });
  for (const secret of encryptedPaths(
    valueAt(readSource(readConfigText(file), file).value, ["config", stackKey]),
  )) {
    const parent = valueAt(decrypted, secret.slice(0, -1)) as Record<string, unknown>;
    parent[String(secret.at(-1))] = pulumi.secret(valueAt(decrypted, secret));
  }
  return { spec, value: decrypted };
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
