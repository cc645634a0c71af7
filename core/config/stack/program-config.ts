// Pulumi passes a program its config, but not the file that it came from. That may be the file of `--config-file`, or
// Pulumi.yaml. We still want the file, because only it has line numbers and shows which values are secret. Impure.
import { types } from "node:util";
import { parse } from "yaml";
import { viewAt, type View } from "../../validation/fault";
import { isMapping, parseJson, valueAt } from "../../base/json";
import { ConfigError, problemAt } from "../../validation/problem";
import type { ClusterSpec } from "../../model/spec/spec";
import { readSource } from "../yaml/source";
import { encryptedPaths } from "./encrypted-values";
import { parseStackConfig } from "./stack";
import { stackKeys } from "./stack-keys";

/** The config that Pulumi has passed to the program. */
export interface GivenConfig {
  /** The config key that holds the cluster: `mesos-matrix:cluster`. */
  readonly key: string;
  /** The decrypted values by key. A mapping is JSON text. */
  readonly values: Readonly<Record<string, string>>;
  /** Whether any part of the cluster was encrypted. */
  readonly hasSecrets: boolean;
}

/**
 * The variable that names the file of `--config-file`. `bin/pulumi` sets it, because Pulumi does not tell a program that
 * name, and only the file shows which values are secret. Without the file, errors have no line numbers, and relative
 * paths start only at the project's folder.
 */
export const configFileVariable = "MESOS_MATRIX_CONFIG_FILE";

const place = { file: "the stack's config", line: 0, column: 0 };

/** Whether the text of a stack's config file describes the cluster that Pulumi has passed. */
export function isSourceOf(text: string, { key, values, hasSecrets }: GivenConfig): boolean {
  const source = readSource(text, "");
  const written = viewAt(source, ["config", stackKeys(source.value, key).cluster]);
  const given = values[key];
  if (encryptedPaths(written.value).length > 0 !== hasSecrets) return false;
  if (given === undefined || typeof written.value === "string") return written.value === given;
  return agrees(written, parseJson(given) ?? given);
}

/**
 * Validates a cluster whose file is unknown.
 * @param name the stack's name
 * @throws ConfigError
 */
export function parseGivenConfig({ key, values, hasSecrets }: GivenConfig, name: string): ClusterSpec {
  if (hasSecrets) {
    const message = `it has secrets and does not come from Pulumi.${name}.yaml, so we cannot tell which values to hide`;
    const remedy = `set ${configFileVariable} to the path that you gave to --config-file`;
    throw new ConfigError([problemAt(place, key, { message, remedy })]);
  }
  try {
    return parseStackConfig(JSON.stringify({ config: values }), place.file, { key, name });
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    // The positions are in a text that the user has never seen.
    throw new ConfigError(
      error.problems.map((one) => (one.place.file === place.file ? { ...one, place } : one)),
    );
  }
}

function agrees(written: View, given: unknown): boolean {
  const { value } = written;
  if (isMapping(value) && encryptedPaths(value)[0]?.length === 0) return given !== undefined;
  if (typeof value !== "object" || value === null) return isSameScalar(written, given);
  if (typeof given !== "object" || given === null || Array.isArray(value) !== Array.isArray(given))
    return false;
  const keys = new Set([...Object.keys(value), ...Object.keys(given)]);
  return [...keys].every((text) => {
    const key = Array.isArray(value) ? Number(text) : text;
    return agrees(viewAt(written, [key]), valueAt(given, [key]));
  });
}

function isSameScalar(written: View, given: unknown): boolean {
  const { value } = written;
  if (value === given || (value === null && (given ?? "") === "")) return true;
  // Pulumi reads some unquoted words as YAML 1.1 does: 010 is eight, 1_000 a number, and 2020-01-31 a time.
  const word = written.textAt([]) ?? "";
  if (!/^[\w.:+-]+$/.test(word)) return false;
  const older: unknown = parse(word, { version: "1.1", logLevel: "silent" });
  return types.isDate(older)
    ? typeof given === "string" && given.startsWith(word.slice(0, 10))
    : older === given;
}
