import { existsSync } from "node:fs";
import { readSource } from "../../../core/config/yaml/source";
import { reviewCluster } from "../../../core/config/compatibility/review";
import {
  loadAnyFile,
  readConfigText,
  requireReadableByPulumi,
  stackKey,
} from "../../../core/config/files/load";
import type { ClusterSpec, MatrixSpec, TargetSpec, TestSpec } from "../../../core/model/spec/spec";
import { count, printableLines, withRemedy } from "../../../core/base/text";
import { withKeys } from "../../../core/config/compose/overrides";
import { isMapping, nonEmpty, valueAt } from "../../../core/base/json";
import { answer, print, warn } from "../messages";
import { checkCertificates } from "../../../core/security/certificates";
import { readContents } from "../../../core/system/secrets";
import { buildNotes, clusterNotes, matrixNotes, notesOfCell } from "../../../core/change/notes";
import { type Content, contentsOf, secretVariables } from "../../../core/plan/contents";
import { sum } from "../../../core/base/collections";
import * as path from "node:path";
import { PreconditionError } from "../../../core/base/errors";
import { yamlLines } from "../../../core/base/yaml-text";
import { imageSources } from "../../../core/images/resolve";
import { machinesOf, parseOnOption, runOnNotes } from "../../../core/config/targets/run-on";
import { setByUser, tunnelsOnlyError } from "../../../core/checks/libmesos";
import { clusterSchema } from "../../../core/config/cluster/cluster-schema";
import { hasFiles, pathOf } from "../../../core/config/images/image-source";
import { ConfigError, problemAt } from "../../../core/validation/problem";
import { noteLine, refusedCell } from "../../../core/model/spec/rule";
import { untestedText } from "../../../core/model/spec/untested-values";
import { keysOf } from "../../../core/validation/schema-walk";

/**
 * `mesos-matrix check FILE`: reports every problem in a file, or summarises the file if it is valid. Exits with
 * 2 if there are problems, or if the compatibility rules leave a value on an axis untested. It starts nothing, and contacts
 * neither Docker nor a registry.
 */
export function checkCommand(
  file: string,
  options: { readonly json?: boolean; readonly on?: string },
): number {
  const found = loadAnyFile(file);
  requireReadableByPulumi(file);
  for (const warning of outdentedSettings(readSource(readConfigText(file), file).value, stackKey))
    warn(warning);
  const placeNotes =
    found.kind === "Matrix" ? checkPlace(found.matrix, parseOnOption(options.on)) : undefined;
  // Also read the files that Mesos flags refer to, because `up` and `run` would fail if one were unreadable.
  const clusters =
    found.kind === "Cluster" ? [found.cluster] : found.matrix.cells.map((cell) => cell.cluster);
  const hasBuild = found.kind === "Matrix" && found.matrix.test.build !== undefined;
  const isUnbuilt = ({ source }: Content): boolean =>
    hasBuild && "file" in source && !existsSync(source.file);
  readContents(clusters.flatMap(contentsOf).filter((content) => !content.secret && !isUnbuilt(content)));
  for (const warning of checkCertificates(clusters, hasBuild)) warn(warning);
  const inputs =
    found.kind === "Cluster"
      ? missingInputs(clusters)
      : missingInputs(
          found.matrix.cells.filter(({ refused }) => refused.length === 0).map((cell) => cell.cluster),
          found.matrix.test,
        );
  for (const warning of inputs) warn(warning);
  const [value, lines] =
    found.kind === "Cluster"
      ? [clusterJson(found.cluster), clusterLines(found.cluster)]
      : [matrixJson(found.matrix), matrixLines(found.matrix, placeNotes)];
  const containers = addressFixes(clusters);
  answer(options, { ...value, ...nonEmpty({ containers }) }, `${printableLines(lines.join("\n"))}\n`);
  if (options.json !== true && Object.keys(containers).length > 0) {
    print(
      `to correct the addresses, write this under containers${"file" in containers ? ", instead of the file's name" : ", in place of any entry of the same name"}:\n`,
    );
    // Wrapping would break these lines.
    process.stdout.write(`${yamlLines(containers, "    ").join("\n")}\n`);
  }
  const untested = found.kind === "Matrix" ? untestedText(found.matrix.cells, found.matrix) : undefined;
  if (untested === undefined) return 0;
  warn(untested);
  return 2;
}

/**
 * Checks that a matrix can run where it is meant to.
 * @returns the notes about the machines of `runOn`, or undefined if it has none
 * @throws ConfigError
 */
function checkPlace(matrix: MatrixSpec, on: TargetSpec | undefined): string[] | undefined {
  const { name, cells, test } = matrix;
  const runOn = machinesOf(matrix, on);
  if (runOn !== undefined) return runOnNotes(matrix);
  const remote = cells.find(
    ({ cluster }) => cluster.libmesos !== undefined && cluster.target.kind !== "local",
  );
  const hasAddress = setByUser({ ...(test.image === undefined && process.env), ...test.env }).address;
  if (remote === undefined || hasAddress || test.service !== undefined) return undefined;
  const [message = "", ...remedy] = tunnelsOnlyError(remote.cluster.target.kind).message.split("\n");
  const place = { file: name, line: 0, column: 0 };
  throw new ConfigError([problemAt(place, "cluster.libmesos", { message, remedy: remedy.join("; ") })]);
}

/** Combines the entries that the cells need. Those for TLS or for hosts come last, because they work in every cell. */
function addressFixes(clusters: readonly ClusterSpec[]): Record<string, unknown> {
  const demands = ({ tls, target }: ClusterSpec): number =>
    Number(tls === true) + (target.kind === "local" ? 0 : 2);
  const fixes = new Map<string, unknown>();
  for (const { composeReview } of clusters.toSorted((a, b) => demands(a) - demands(b)))
    for (const [name, entry] of Object.entries(composeReview?.fixes ?? {}))
      fixes.set(name, isMapping(entry) ? withKeys(fixes.get(name), entry) : entry);
  return Object.fromEntries(fixes);
}

function clusterLines(cluster: ClusterSpec): string[] {
  const agents = sum(cluster.agents.map((group) => group.count));
  const parts = [
    `Mesos ${cluster.masters.version}`,
    count(cluster.zookeeper.count, "ZooKeeper server"),
    count(cluster.masters.count, "master"),
    count(agents, "agent"),
  ];
  return [`cluster ${cluster.name}: ${parts.join(", ")}`, ...clusterNotes(cluster)];
}

/** @param placeNotes undefined unless the cells run on the machines of `runOn` */
function matrixLines(matrix: MatrixSpec, placeNotes: readonly string[] | undefined): string[] {
  const { name, cells } = matrix;
  const refused = cells.filter((cell) => cell.refused.length > 0);
  return [
    `${name === "matrix" ? name : `matrix ${name}`}: ${count(cells.length, "cell")}${refused.length === 0 ? "" : `, ${refused.length} of them refused`}`,
    ...cells.filter((cell) => cell.refused.length === 0).map((cell) => `  ${cell.displayName}`),
    ...refused.map((cell) => refusedCell(cell.displayName, cell.refused.map(noteLine))),
    ...matrixNotes(matrix),
    ...(placeNotes ?? []),
  ];
}

/** Builds the `--json` output for a cluster: its kind, name, rule warnings and notes. */
function clusterJson(cluster: ClusterSpec): object {
  const { warnings } = reviewCluster(cluster);
  return { kind: "Cluster", name: cluster.name, warnings, notes: buildNotes(cluster) };
}

function matrixJson({ name, cells }: MatrixSpec): object {
  return {
    kind: "Matrix",
    name,
    cells: cells.map((cell) => ({
      cell: cell.displayName,
      coordinates: cell.coordinates,
      refused: cell.refused,
      warnings: cell.warnings,
      notes: notesOfCell(cell),
    })),
  };
}

/**
 * Returns warnings about the secrets and image sources that this machine lacks. They are not errors, because a file
 * may be checked on one machine, as for a pull request, and run on another.
 */
function missingInputs(clusters: readonly ClusterSpec[], test?: TestSpec): string[] {
  const problems = [...secretProblems(clusters, test), ...missingSources(clusters, test)];
  // A message may hold several problems, each with an indented remedy.
  return problems.map((text) => text.replace(/^(?=\S)/gm, "warning: "));
}

function secretProblems(clusters: readonly ClusterSpec[], test: TestSpec | undefined): string[] {
  const contents = [...secretVariables(test?.env ?? {}, "test"), ...clusters.flatMap(contentsOf)];
  try {
    // A value in a stack's file is encrypted, so only Pulumi can read it.
    readContents(contents.filter(({ source }) => "secret" in source && !("value" in source.secret)));
    return [];
  } catch (error) {
    if (!(error instanceof PreconditionError)) throw error;
    return [error.message];
  }
}

function missingSources(clusters: readonly ClusterSpec[], test: TestSpec | undefined): string[] {
  const ofTest = typeof test?.image === "object" ? [test.image] : [];
  const lines = [...clusters.flatMap(imageSources), ...ofTest, test?.upgrade?.build?.image].flatMap(
    (source) => {
      const place = pathOf(source);
      return source === undefined || place === undefined || hasFiles(source)
        ? []
        : [`${source.kind}: ${path.resolve(place)} does not exist\n  create it first, or correct the path`];
    },
  );
  return [...new Set(lines)];
}

/** Warns of settings that are indented too little. They are no error, because a user's program may read them. */
function outdentedSettings(document: unknown, key: string): string[] {
  const config = valueAt(document, ["config"]);
  return Object.keys(isMapping(config) && key in config ? config : {})
    .filter((name) => keysOf(clusterSchema).includes(name))
    .map((name) =>
      withRemedy(`${name} is next to ${key}, so the cluster ignores it`, `indent it below ${key}:`),
    );
}
