import * as path from "node:path";
import { InvalidArgumentError } from "commander";
import { parseDocument } from "yaml";
import { type UpgradeBuildInput, upgradeBuildSchema } from "../../../core/config/cluster-schema";
import { ConfigError } from "../../../core/config/problems/problem";
import { checkSchema } from "../../../core/config/problems/schema-check";
import { readSource } from "../../../core/config/yaml/source";

/** The keys of an image source whose text is a path, unless it is a URL. */
const pathKeys = new Set(["deb", "installTree", "archive", "file", "folder", "context", "key"]);

/**
 * Reads the value of `upgrade --to`: a version, or a mapping as on the `mesos` axis. Its paths are made absolute, because
 * they are relative to the working directory rather than to the cluster's file.
 * @throws ConfigError or InvalidArgumentError
 */
export function readTarget(text: string): string | UpgradeBuildInput {
  if (!/^\s*\{/.test(text)) return text;
  // Every value of a source is text, so a commit of digits needs no quotes.
  const document = parseDocument(text, { schema: "failsafe" });
  if (document.errors.length > 0) {
    throw new InvalidArgumentError(
      `--to is neither a version nor a YAML mapping\nwrite it like --to '{ version: 1.12.0-rc1, image: { deb: mesos.deb } }'`,
    );
  }
  const source = readSource(JSON.stringify(document.toJS()), "--to", () => undefined);
  const { output, faults } = checkSchema(upgradeBuildSchema, source, upgradeBuildSchema);
  if (output === undefined || faults.length > 0) {
    const place = { file: "--to", line: 0, column: 0 };
    throw new ConfigError(source.problems(faults).map((problem) => ({ ...problem, place })));
  }
  return withAbsolutePaths(output) as UpgradeBuildInput;
}

function withAbsolutePaths(value: unknown, key = ""): unknown {
  if (typeof value === "string")
    return pathKeys.has(key) && !value.includes("://") ? path.resolve(value) : value;
  if (typeof value !== "object" || value === null || key === "args") return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, inner]) => [name, withAbsolutePaths(inner, name)]),
  );
}
