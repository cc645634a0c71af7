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

function problemsOf(read: () => unknown): readonly Problem[] {
  try {
    read();
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    return error.problems;
  }
  return assert.fail("expected a ConfigError");
}

/** A problem's path and kind, as in `cluster.agnets: unknown-key`. */
export type Mistake = `${string}: ${Problem["kind"]}`;

const mistakeOf = ({ path, kind }: Problem): Mistake => `${path}: ${kind}`;

/** Calls `read`, which must throw a ConfigError, and returns the path and kind of each problem. */
export function mistakes(read: () => unknown): Mistake[] {
  return problemsOf(read).map(mistakeOf);
}

/** Asserts that `read` reports these mistakes, in order and each at least once, and no others. Returns the problems. */
export function refusals(read: () => unknown, first: Mistake, ...others: Mistake[]): readonly Problem[] {
  const problems = problemsOf(read);
  assert.deepEqual([...new Set(problems.map(mistakeOf))], [first, ...others]);
  return problems;
}

/** Like `refusals`, but returns the error's text. */
export function refusalOf(...args: Parameters<typeof refusals>): string {
  return new ConfigError(refusals(...args)).message;
}

/** A config error that a test expects. Its expected position is marked with `«` in the test's YAML text. */
export interface Expected {
  readonly path: string;
  readonly kind: Problem["kind"];
  /**
   * The values, keys or few words that tell apart the rules of one path and kind. Only
   * test/unit/config/mistake.test.ts checks sentences.
   */
  readonly message?: RegExp;
  /** The values or keys that the remedy offers. */
  readonly remedy?: RegExp;
}

/** Asserts that `read` reports exactly one error for the text, at the position marked with `«`. */
export function assertRefused(read: (text: string) => unknown, marked: string, expected: Expected): void {
  const before = marked.slice(0, marked.indexOf(MARK)).split("\n");
  const problems = problemsOf(() => read(marked.replace(MARK, "")));
  assert.equal(problems.length, 1, `expected exactly one problem:\n${new ConfigError(problems).message}`);
  const [problem] = problems;
  assert.ok(problem !== undefined);
  assert.equal(mistakeOf(problem), `${expected.path}: ${expected.kind}`, problem.message);
  if (expected.message !== undefined) assert.match(problem.message, expected.message);
  if (expected.remedy !== undefined) assert.match(problem.cure, expected.remedy);
  // The remedy for an unknown name may be a list.
  assert.deepEqual(
    longSentences(`${problem.message}\n${problem.kind.startsWith("unknown") ? "" : problem.cure}`),
    [],
  );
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
