import assert from "node:assert/strict";
import { parseCluster } from "../../../core/config/cluster/cluster-file";
import { parseMatrix } from "../../../core/config/matrix/matrix";
import { longSentences } from "../sentences";
import { ConfigError, type Problem } from "../../../core/validation/problem";
import type { ClusterSpec, MatrixSpec } from "../../../core/model/spec/spec";
import { parseStackConfig } from "../../../core/config/stack/stack";

/** Marks the position of an expected error in a test's YAML. The marker is removed before parsing. */
const MARK = "«";

export const KEY = "mesos-matrix:cluster";

export function cluster(text: string, defaultName = "test"): ClusterSpec {
  return parseCluster(text, "cluster.yaml", { defaultName });
}

export function matrix(text: string): MatrixSpec {
  return parseMatrix(text, "matrix.yaml");
}

export function stack(text: string, decrypted?: unknown): ClusterSpec {
  return parseStackConfig(text, "Pulumi.dev.yaml", { key: KEY, decrypted, name: "dev" });
}

/** Calls `read`, which must throw a ConfigError, and returns the problems listed in that error. */
export function refusals(read: () => unknown): readonly Problem[] {
  try {
    read();
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    return error.problems;
  }
  return assert.fail("expected a ConfigError");
}

/** Like `refusals`, but returns only each problem's path and kind, as in `cluster.agnets: unknown-key`. */
export function mistakes(read: () => unknown): string[] {
  return refusals(read).map(({ path, kind }) => `${path}: ${kind}`);
}

/** Returns the message of the ConfigError that `read` throws, or an empty string if it succeeds. */
export function refusalOf(read: () => unknown): string {
  try {
    read();
  } catch (error) {
    assert.ok(error instanceof ConfigError, String(error));
    return error.message;
  }
  return "";
}

/** A config error that a test expects. Its expected position is marked with `«` in the test's YAML text. */
export interface Expected {
  readonly path?: string;
  /** If left out, the problem must come from a rule. */
  readonly kind?: Problem["kind"];
  /** Tells apart the rules of one kind. Only test/unit/config/mistake.test.ts checks the renderer's sentences. */
  readonly message?: RegExp;
  readonly remedy?: RegExp;
}

/** The kind of a mistake, or words that identify the rule which it breaks. */
export type Reason = Problem["kind"] | RegExp;

/** Builds the expectation for a row of a table. */
export function expecting(reason: Reason, remedy?: RegExp): Expected {
  return {
    ...(typeof reason === "string" ? { kind: reason } : { message: reason }),
    ...(remedy && { remedy }),
  };
}

/** Asserts that `read` reports exactly one error for the text, at the position marked with `«`. */
export function assertRefused(read: (text: string) => unknown, marked: string, expected: Expected): void {
  const before = marked.slice(0, marked.indexOf(MARK)).split("\n");
  const problems = refusals(() => read(marked.replace(MARK, "")));
  assert.equal(problems.length, 1, `expected exactly one problem:\n${new ConfigError(problems).message}`);
  const [problem] = problems;
  assert.ok(problem !== undefined);
  const kinds = expected.kind === undefined ? ["invalid", "incompatible"] : [expected.kind];
  assert.ok(kinds.includes(problem.kind), `${problem.kind}: ${problem.message}`);
  if (expected.message !== undefined) assert.match(problem.message, expected.message);
  if (expected.remedy !== undefined) assert.match(problem.cure, expected.remedy);
  // The remedy for an unknown name may be a list.
  assert.deepEqual(
    longSentences(`${problem.message}\n${problem.kind.startsWith("unknown") ? "" : problem.cure}`),
    [],
  );
  if (expected.path !== undefined) assert.equal(problem.path, expected.path);
  assert.equal(
    `${problem.place.line}:${problem.place.column}`,
    `${before.length}:${(before.at(-1)?.length ?? 0) + 1}`,
    `wrong position for: ${problem.message}`,
  );
}

/** Returns the text of a Cluster file that contains these cluster settings. */
export function clusterFile(keys: string): string {
  return `apiVersion: mesos-matrix/v1\nkind: Cluster\ncluster:\n${indent(keys, 2)}\n`;
}

/**
 * Returns the text of a Matrix file that contains the given cluster settings. By default, the matrix has one axis
 * with a single value that leaves those settings unchanged.
 */
export function matrixFile(
  keys: string,
  rest = 'axes: { masters.env.AXIS: [a] }\ntest: { command: ["true"] }',
): string {
  return `apiVersion: mesos-matrix/v1\nkind: Matrix\ncluster:\n${indent(keys, 2)}\n${rest}\n`;
}

/** Returns the text of a Pulumi stack config that contains these cluster settings. */
export function stackFile(keys: string): string {
  return `config:\n  ${KEY}:\n${indent(keys, 4)}\n`;
}

/** The kinds of file that can hold a cluster's settings. `prefix` is the path of those settings in the file. */
export const fileKinds: readonly [
  name: string,
  prefix: string,
  wrap: (keys: string) => string,
  read: (text: string) => unknown,
][] = [
  ["a Cluster file", "cluster", clusterFile, cluster],
  ["a Matrix file", "cluster", matrixFile, matrix],
  ["a stack's config", KEY, stackFile, stack],
];

function indent(text: string, by: number): string {
  return text
    .split("\n")
    .map((line) => (line === "" ? line : " ".repeat(by) + line))
    .join("\n");
}
