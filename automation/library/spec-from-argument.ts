// Turns what a script passes for a cluster or a matrix into a spec.
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { show } from "../../core/validation/fault";
import { composeOnDisk } from "../../core/config/compose/run";
import {
  loadMatrixFile,
  loadSettings,
  readConfigText,
  readNamedCluster,
  withDiskFiles,
} from "../../core/config/files/load";
import { clusterSchema } from "../../core/config/cluster/cluster-schema";
import { documentKind, oneCluster, versionIn } from "../../core/config/files/wrong-kind";
import { readSource } from "../../core/config/yaml/source";
import { inlineYaml, withoutFreeText } from "../../core/validation/reshape";
import { inJavaScript, withLiterals } from "../../core/validation/script-hints";
import { entryFor } from "../../core/validation/unknown-key";
import { parseMatrix } from "../../core/config/matrix/matrix";
import { ConfigError } from "../../core/validation/problem";
import { isClusterSpec } from "../../core/config/cluster/settings";
import type { ClusterSpec, MatrixSpec } from "../../core/model/spec/spec";
import { fromReleased, type ReleasedMatrix } from "../../legacy/api/matrix-types";
import {
  argumentProblem,
  checkArgument,
  type ArgumentKind,
  requirePlain,
  text,
  withoutLines,
} from "../../core/system/argument-checks";
import { isMapping } from "../../core/base/json";
import { loadClusterOrStack } from "../../components/program/cluster-in-file";
import type { RunMatrixSettings } from "./matrix-settings";
import type { ClusterSettings } from "../../components/settings/cluster.generated";

/** A cluster: the path of its file, its settings, or the result of `readClusterFile` or `clusterSpec`. */
export type ClusterSource = string | ClusterSettings | ClusterSpec;

/** A matrix: the path of its file, its settings, or the result of `readMatrixFile` or `matrixSpec`. */
export type MatrixSource = string | RunMatrixSettings | ReleasedMatrix;

const source = (example: string): ArgumentKind => ({
  wanted: `the path of a file, or an object with the settings, such as ${example}`,
  accepts: (value) => text.accepts(value) || isMapping(value),
});

/** @throws ConfigError that names the function `call` */
export function clusterFrom(call: string, cluster: ClusterSource, options?: ArgumentKind): ClusterSpec {
  checkArgument(call, "cluster", cluster, source('{ mesos: "1.11.0" }'));
  refuseWrappedPath(call, cluster);
  refuseVersion(call, "cluster", cluster, (version) => `{ mesos: ${version} }`);
  if (
    typeof cluster === "string" &&
    /^[\w-]+$/.test(cluster) &&
    !existsSync(cluster) &&
    !existsSync(`${cluster}.yaml`)
  ) {
    const message = `there is no such file as ${show(cluster)}, and a string must be the path of one`;
    const remedy = `pass the settings as the first argument, with name: ${show(cluster)} among them`;
    throw new ConfigError([argumentProblem(call, ["cluster"], message, remedy)]);
  }
  if (typeof cluster === "string") return withScriptRemedy(call, cluster, loadClusterOrStack);
  if (isMatrixSpec(cluster)) {
    const remedy = "pass the cluster of one cell, such as matrix.cells[0].cluster";
    throw new ConfigError([argumentProblem(call, ["cluster"], "a matrix was given", remedy)]);
  }
  if (isClusterSpec(cluster)) return cluster;
  refuseOptions(call, cluster, options);
  requirePlain(call, cluster);
  return withoutLines(call, () =>
    loadSettings({ value: cluster, secrets: [], shown: call, defaultName: "cluster" }),
  );
}

/** @throws ConfigError that names the function `call` */
export function matrixFrom(call: string, matrix: MatrixSource, options?: ArgumentKind): MatrixSpec {
  checkArgument(
    call,
    "matrix",
    matrix,
    source('{ axes: { mesos: ["1.11.0"] }, test: { command: ["npm", "test"] } }'),
  );
  refuseWrappedPath(call, matrix);
  refuseVersion(
    call,
    "matrix",
    matrix,
    (version) => `{ axes: { mesos: [${version}] }, test: { command: [...] } }`,
  );
  if (typeof matrix === "string") return withScriptRemedy(call, matrix, loadMatrixFile);
  if (isMatrixSpec(matrix)) return fromReleased(matrix);
  refuseOptions(call, matrix, options);
  requirePlain(call, matrix);
  const { name = "matrix", cluster: given = {} } = matrix;
  refuseVersion(call, "cluster", given, (version) => `{ mesos: ${version} }`);
  // Relative paths start beside the cluster's file.
  const file = typeof given === "string" ? given : call;
  const cluster = typeof given === "string" ? resolve(given) : given;
  const text = JSON.stringify(
    { apiVersion: "mesos-matrix/v1", kind: "Matrix", ...matrix, name, cluster },
    null,
    2,
  );
  const parsing = { compose: composeOnDisk(file), readCluster: () => readNamedCluster(file) };
  return withoutLines(call, () => withDiskFiles(parseMatrix(text, call, parsing), file));
}

/** Loads a file. If it is of the other kind, the remedy is a call that leaves the file as it is. */
function withScriptRemedy<Spec>(call: string, file: string, load: (file: string) => Spec): Spec {
  try {
    return load(file);
  } catch (error) {
    const [problem] = error instanceof ConfigError ? error.problems : [];
    if (problem?.path !== "kind") throw error;
    const { value } = readSource(readConfigText(file), file);
    const kind = documentKind(value);
    if (kind === undefined) throw error;
    const version = show(versionIn(value));
    const settings =
      kind === "Matrix"
        ? inlineYaml(withoutFreeText(oneCluster(value)), [])
        : `{ cluster: ${show(file)}, axes: { mesos: [${version}] }, test: { command: [npm, test] } }`;
    const other = kind === "Matrix" ? "runMatrix" : "startCluster";
    const cure = `pass ${settings} to ${call} instead, or pass the file to ${other}`;
    throw new ConfigError([inJavaScript({ ...problem, cure })]);
  }
}

/** Returns the remedy for an option that is one of the cluster's settings. */
export function asSetting(key: string, value: unknown): string | undefined {
  const entry = entryFor(key, value, clusterSchema);
  return entry && withLiterals(`it is a setting, so move it to the first argument or its file, as ${entry}`);
}

/** Recognises `{ file: "matrix.yaml" }` and the like. */
function refuseWrappedPath(call: string, given: unknown): void {
  const isPath = ([key, value]: [string, unknown]): boolean =>
    /^(?:file|path|config|matrix)/.test(key) && typeof value === "string" && /\.ya?ml$/.test(value);
  const [key, file] = Object.entries(isMapping(given) ? given : {}).find(isPath) ?? [];
  if (key === undefined) return;
  const options = Object.keys(given as object).length > 1 ? ", { ... }" : "";
  const remedy = `write ${call}(${show(file)}${options})`;
  throw new ConfigError([argumentProblem(call, [key], "a file's path is an argument of its own", remedy)]);
}

function refuseVersion(
  call: string,
  name: string,
  given: unknown,
  settings: (version: string) => string,
): void {
  if (typeof given !== "string" || !/^\d+(\.\d+)+(-rc\d+)?$/.test(given) || existsSync(given)) return;
  const version = JSON.stringify(given);
  throw new ConfigError([
    argumentProblem(
      call,
      [name],
      `${version} is a version, but a string must be the path of a file`,
      `pass ${settings(version)}`,
    ),
  ]);
}

/** The options that are also settings of a cluster. For those in a matrix, the schema has the better remedy. */
const alsoSettings = ["confirm", "timings"];

function refuseOptions(call: string, settings: object, options: ArgumentKind | undefined): void {
  const before = call === "withCluster" ? "settings, fn" : "settings";
  const problems = Object.entries(options?.keys ?? {})
    .filter(([key, { isHidden }]) => isHidden !== true && !alsoSettings.includes(key))
    .filter(([key]) => Reflect.get(settings, key) !== undefined)
    .map(([key]) =>
      argumentProblem(
        call,
        [key],
        "this is an option, not a setting",
        `write ${call}(${before}, { ${key}: ... })`,
      ),
    );
  if (problems.length > 0) throw new ConfigError(problems);
}

export function isMatrixSpec(matrix: unknown): matrix is ReleasedMatrix {
  return (
    isMapping(matrix) &&
    isMapping(matrix.test) &&
    Array.isArray(matrix.cells) &&
    matrix.cells.every((cell) => isMapping(cell) && "cluster" in cell)
  );
}
