// A stack that has no value for a key gets the one under `config` in its project's Pulumi.yaml. A stack's own value
// replaces the project's as a whole. Source: pulumi/pulumi sdk/go/common/workspace/config.go.
import { dirname, join, resolve } from "node:path";
import { isMapping, valueAt } from "../../base/json";
import type { Path } from "../../validation/fault";
import { readSource, type YamlSource } from "../yaml/source";

/** The names that Pulumi accepts for a project's file. */
export const projectNames: readonly string[] = ["Pulumi.yaml", "Pulumi.yml", "Pulumi.json"];

/** A project's Pulumi.yaml. */
export interface ProjectFile {
  readonly file: string;
  readonly text: string;
}

/** A config value, in the file that has it. */
export interface WrittenValue {
  readonly file: string;
  readonly source: YamlSource;
  /** The value's place in that file. */
  readonly path: Path;
}

/** Lists the paths at which the project of a stack's config may be, nearest first. */
export function projectCandidates(stackFile: string): string[] {
  const folder = dirname(resolve(stackFile));
  const here = projectNames.map((name) => join(dirname(stackFile), name));
  return dirname(folder) === folder ? here : [...here, ...projectCandidates(folder)];
}

/** Whether a stack's config has a value for `key`, so that its project's value does not matter. */
export function hasOwnValue(stack: unknown, key: string): boolean {
  return valueAt(stack, ["config", key]) !== undefined;
}

/**
 * Finds the value of `key` that a stack without one of its own gets from the nearest project above its config.
 * @throws ConfigError if the project's file is not valid YAML
 */
export function inheritedValue(
  stack: { readonly file: string; readonly value: unknown },
  key: string,
  { file, text }: ProjectFile,
): WrittenValue | undefined {
  const source = readSource(text, file);
  const configs = valueAt(source.value, ["stackConfigDir"]);
  const usual = resolve(dirname(file), typeof configs === "string" ? configs : ".");
  if (stack.file !== file && usual !== dirname(resolve(stack.file))) return undefined;
  // A key without a namespace is in that of the project.
  const [namespace, short = ""] = key.split(":");
  const names = valueAt(source.value, ["name"]) === namespace ? [key, short] : [key];
  if (names.some((name) => hasOwnValue(stack.value, name))) return undefined;
  const entry = names
    .map((name) => ["config", name])
    .find((path) => valueAt(source.value, path) !== undefined);
  if (entry === undefined) return undefined;
  // A mapping declares the key, and has the value in one of two fields. Anything else is the value itself.
  const declared = valueAt(source.value, entry);
  const field = isMapping(declared) && declared.default !== undefined ? "default" : "value";
  return { file, source, path: isMapping(declared) ? [...entry, field] : entry };
}
