// Puts the cluster of another file in the place of its name, so that a matrix's rules and axes apply to it. Impure.
import { dirname, resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { isMapping, valueAt } from "../../base/json";
import type { Locate } from "./files-beside";
import { clusterFileSchema, clusterFrame, clusterPath } from "./file-schema";
import { withCoercedValues } from "../../validation/coercion";
import {
  type Fault,
  type Finding,
  formatPath,
  type Path,
  show,
  type View,
  viewAt,
} from "../../validation/fault";
import { ConfigError } from "../../validation/problem";
import { checkSchema } from "../../validation/schema-check";
import {
  encryptedInProject,
  encryptedPaths,
  encryptedValueFaults,
  secretPlaceholder,
  withoutEncrypted,
} from "../stack/encrypted-values";
import { type Evaluation, EvaluationError } from "../stack/evaluation";
import { isClusterSpec, parseSettings } from "../cluster/settings";
import { list } from "../../base/text";
import type { WrittenValue } from "../stack/project-config";
import { inheritedCluster, type StackOptions, withJsonParsed } from "../stack/stack";
import { noCluster } from "../stack/stack-keys";
import { readSource, type YamlSource } from "../yaml/source";

/** The cluster of a cluster file or of a stack's config, for use outside that file. */
export interface NamedCluster {
  readonly written: WrittenValue;
  /** The settings, with a placeholder for each encrypted value. */
  readonly view: View;
  /** The text of each encrypted value, by its formatted path. */
  readonly secrets: ReadonlyMap<string, string>;
  /** Resolves a path that exists next to the file, and leaves any other as it is. */
  readonly locate: Locate;
}

type Settings = Omit<NamedCluster, "locate"> & {
  /** The folders in which relative paths are looked up. Default: the file's. */
  readonly folders?: readonly string[];
};

/** Finds the settings in a cluster file. @throws ConfigError if there is a mistake around them */
export function fileSettings(source: YamlSource, file: string): Settings {
  const frame = checkSchema(clusterFrame, withCoercedValues(source, clusterFileSchema), clusterFileSchema);
  const faults = [...source.faults, ...frame.faults];
  if (faults.length > 0) throw new ConfigError(source.problems(faults));
  return {
    written: { file, source, path: ["cluster"] },
    view: viewAt(source, ["cluster"]),
    secrets: new Map(),
  };
}

/** Finds the settings in a stack's config. @throws ConfigError if it has none, or a secret cannot be used */
export function stackSettings(
  own: YamlSource,
  file: string,
  options: Pick<StackOptions, "key" | "project">,
  reveal: (ciphertext: string, stack: unknown) => string | Finding,
): Settings {
  const { key } = options;
  const inherited = inheritedCluster(own, file, options);
  const written = inherited ?? { file, source: own, path: ["config", key] };
  const cluster = withJsonParsed(viewAt(written.source, written.path), file);
  if (!isMapping(cluster.value))
    throw new ConfigError(own.problems([noCluster(own.value, key, cluster.value)], 1));
  const sealed = encryptedPaths(cluster.value);
  const secrets = new Map<string, string>();
  const faults = [...written.source.faults, ...cluster.faults];
  for (const path of sealed) {
    const refused = inherited
      ? [encryptedInProject(cluster.toDocument(path), key)]
      : encryptedValueFaults(path, key, undefined);
    faults.push(...refused);
    if (refused.length > 0) continue;
    const text = reveal(String(valueAt(cluster.value, [...path, "secure"])), own.value);
    if (typeof text === "string") secrets.set(formatPath(path), text);
    else faults.push({ path: cluster.toDocument(path), at: "value", ...text });
  }
  if (faults.length > 0) throw new ConfigError(written.source.problems(faults, 1));
  return { written, view: viewAt(cluster, [], withoutEncrypted(cluster.value, sealed)), secrets };
}

/**
 * Takes the settings from a stack's evaluated program. Of several clusters, that is the one with the config's name.
 * @throws ConfigError if they are invalid, or do not describe a cluster that can be started outside the stack
 */
export function programSettings({ clusters, folder }: Evaluation, file: string, name: unknown): Settings {
  const refusal = (reason: string): EvaluationError =>
    new EvaluationError(file, reason, "put the settings in a cluster file, and name that file instead");
  const [cluster, ...others] =
    clusters.length === 1 ? clusters : clusters.filter(({ value }) => valueAt(value, ["name"]) === name);
  if (cluster === undefined || others.length > 0)
    throw refusal(
      clusters.length === 0
        ? "it declares no cluster"
        : `it declares several clusters, and none is named ${show(name)}`,
    );
  const { value, secrets, shown, unknown } = cluster;
  if (isClusterSpec(value)) throw refusal("it gives its cluster a validated spec, and not settings");
  if (cluster.hasOwnMachines === true) throw refusal("its cluster runs on the machines of a GcpHosts");
  if (unknown.length > 0) throw refusal(`only an update knows ${list(unknown, 4)}`);
  const home = resolve(folder, cluster.file ?? "settings");
  parseSettings({ ...cluster, file: home });
  const json = readSource(JSON.stringify(withoutEncrypted(value, secrets)), shown);
  const place = { file: shown, line: 0, column: 0 };
  const source: YamlSource = {
    ...json,
    problems: (faults) => json.problems(faults).map((one) => ({ ...one, place })),
  };
  return {
    written: { file, source, path: [] },
    view: source,
    secrets: new Map(secrets.map((path) => [formatPath(path), String(valueAt(value, path))])),
    folders: [dirname(home), folder],
  };
}

/** Returns the path that a matrix has as its `cluster`, if any. */
export function clusterFileOf(matrix: View): string | undefined {
  const cluster = valueAt(matrix.value, ["cluster"]);
  return typeof cluster === "string" && clusterPath.test(cluster) ? cluster : undefined;
}

/** Replaces the value of a matrix's `cluster`. A fault in the settings is reported in the file that has them. */
export function withNamedCluster(matrix: YamlSource, { written, view }: NamedCluster): YamlSource {
  const isInside = (path: Path): boolean => path[0] === "cluster" && path.length > 1;
  const moved = (fault: Fault): Fault => ({ ...fault, path: view.toDocument(fault.path.slice(1)) });
  // Each cell gets its own name.
  const { name: _, ...cluster } = view.value as Record<string, unknown>;
  return {
    ...matrix,
    value: { ...(matrix.value as object), cluster },
    textAt: (path) => (isInside(path) ? view.textAt(path.slice(1)) : matrix.textAt(path)),
    problems: (faults) => [
      ...matrix.problems(faults.filter(({ path }) => !isInside(path))),
      ...written.source.problems(
        faults.filter(({ path }) => isInside(path)).map(moved),
        written.path[0] === "config" ? 1 : 0,
      ),
    ],
  };
}

/** Looks up the secrets that are left in `cluster`, in which an axis may have replaced some. */
export function secretsIn(
  cluster: unknown,
  named: NamedCluster | undefined,
): (path: Path) => string | undefined {
  return (path) =>
    isDeepStrictEqual(valueAt(cluster, path), secretPlaceholder)
      ? named?.secrets.get(formatPath(path))
      : undefined;
}
