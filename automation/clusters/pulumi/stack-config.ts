import * as path from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { diskFiles, loadStackConfig, readConfigText, stackKey, withFiles } from "../../../config/load";
import { ConfigError } from "../../../config/problems/problem";
import type { ClusterSpec } from "../../../config/spec";
import {
  configFileVariable,
  isSourceOf,
  parseGivenConfig,
  type GivenConfig,
} from "../../../config/stack/given-config";
import { jsonValue } from "../../../config/stack/stack";

/**
 * Validates the cluster that Pulumi has passed to this program, wherever its config came from.
 * @throws ConfigError
 */
export function clusterOfStack(): ClusterSpec {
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
  if (file === undefined) return withFiles(parseGivenConfig(given, name), diskFiles(usual), stackKey);
  return loadStackConfig({ file, projectKey: stackKey, decrypted: jsonValue(values[stackKey] ?? ""), name });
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
