// Impure.
import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  openSync,
  readFileSync,
  readSync,
  realpathSync,
  statSync,
} from "node:fs";
import { basename, dirname, isAbsolute, join, resolve } from "node:path";
import { withFilesAfterBuild, withoutUnbuiltFiles } from "./build-outputs";
import { composeOnDisk } from "../compose/run";
import { withResourceFiles } from "../fields/resource-files";
import { withAppFiles } from "../services/app-files";
import { type ClusterFileOptions, parseCluster, stemOf } from "../cluster/cluster-file";
import {
  type Locate,
  locatorFor,
  locatedImage,
  locatedMounts,
  locatedUpgrade,
  locatedValues,
  withLocatedFiles,
} from "./files-beside";
import { testMounts, withMountedPaths, type MountedPath, type PathInspector } from "./mounted-paths";
import { parseMatrix } from "../matrix/matrix";
import { fileSettings, type NamedCluster, programSettings, stackSettings } from "./named-cluster";
import type { Finding } from "../../validation/fault";
import { STILL_ENCRYPTED } from "../stack/encrypted-values";
import { type Evaluation, type EvaluationOptions, evaluateProgram, hasOwnProgram } from "../stack/evaluation";
import { nearestName } from "../../validation/name";
import { decrypt } from "../stack/passphrase";
import { ConfigError, fileError } from "../../validation/problem";
import { withoutFile } from "./without-file";
import { parseSettings, type Settings } from "../cluster/settings";
import type { ClusterSpec, MatrixSpec } from "../../model/spec/spec";
import { readSource } from "../yaml/source";
import {
  hasOwnValue,
  projectCandidates,
  projectNames,
  type ProjectFile,
  type WrittenValue,
} from "../stack/project-config";
import { inheritedCluster, parseStackConfig, type StackOptions } from "../stack/stack";
import { unreadableByPulumi } from "../stack/pulumi-yaml";
import { valueAt } from "../../base/json";
import { documentKind } from "./wrong-kind";
import { printable } from "../../base/text";
import { newestRelease } from "../../mesos/versions";
import { exactText, saveAsUtf8 } from "../../base/decode";
import { orUndefined } from "../../base/errors";
import type { ClusterOverrides } from "../../model/spec/cluster-overrides";

/** The size limit for a config file. Even a matrix with thousands of cells needs less than a tenth of this. */
const MAX_BYTES = 1024 * 1024;

const WHY: Readonly<Record<string, string>> = {
  EACCES: "permission denied",
  ENOTDIR: "a part of its path is a file, not a directory",
  ELOOP: "its symbolic links form a loop",
  ENAMETOOLONG: "its path is too long",
};

/** The location of a stack's config file, together with the values that Pulumi supplies at run time. */
export interface StackFile extends Omit<StackOptions, "key" | "project"> {
  /** The path of `Pulumi.<stack>.yaml`. */
  readonly file: string;
  /** The config key that holds the cluster: `mesos-matrix:cluster`. */
  readonly projectKey: string;
}

/** Reads and validates a `kind: Matrix` file. Throws a ConfigError that lists every problem. */
export function loadMatrixFile(path: string): MatrixSpec {
  return withDiskFiles(parseMatrix(readText(path), path, { readCluster: clusterReader(path) }), path);
}

/** Resolves the files that the matrix in the file `path` names, for a run. */
export function withDiskFiles(written: MatrixSpec, path: string): MatrixSpec {
  return withFilesAfterBuild(written, (matrix) => matrixWithFiles(matrix, diskFiles(path), path));
}

/** Reads and validates a `kind: Cluster` file. Throws a ConfigError that lists every problem. */
export function loadClusterFile(path: string, overrides?: ClusterOverrides): ClusterSpec {
  return withFiles(parseClusterFile(path, overrides), diskFiles(path), path);
}

/** Like `loadClusterFile`, but reads none of the files that the cluster names. */
export function parseClusterFile(path: string, overrides?: ClusterOverrides): ClusterSpec {
  return parseCluster(readText(path), path, { ...namedAfter(path), overrides });
}

function namedAfter(path: string): Pick<ClusterFileOptions, "defaultName" | "nameFrom"> {
  return { defaultName: stemOf(path), nameFrom: resolve(path) };
}

/** A parsed config file, which describes either a cluster or a matrix. */
export type AnyFile =
  | { readonly kind: "Cluster"; readonly cluster: ClusterSpec }
  | { readonly kind: "Matrix"; readonly matrix: MatrixSpec };

/**
 * Reads and validates a Cluster file, a Matrix file, a `Pulumi.<stack>.yaml` or the cluster in a `Pulumi.yaml`. Stack
 * secrets are not decrypted. Throws a ConfigError that lists every problem. If a matrix has a `test.build`, a missing file only gets a note.
 */
export function loadAnyFile(path: string): AnyFile {
  const text = readText(path);
  if (!projectNames.includes(basename(path))) return parseAny(text, path);
  // With some secrets providers, a stack that has no config of its own has no file either.
  const options = { key: stackKey, name: "project", project: () => ({ file: path, text }) };
  return {
    kind: "Cluster",
    cluster: withFiles(parseStackConfig("{}", path, options), diskFiles(path), path),
  };
}

/**
 * Checks that Pulumi can read a stack's or a project's file, and the project's file that goes with a stack's. Other
 * commands read such a file without Pulumi, and need not refuse it.
 * @throws ConfigError
 */
export function requireReadableByPulumi(path: string): void {
  const isStack = stackOfFile(path) !== undefined;
  if (!isStack && !projectNames.includes(basename(path))) return;
  const files = [{ file: path, text: readText(path) }, isStack ? projectOnDisk(path) : undefined];
  const problems = files.flatMap((one) => (one === undefined ? [] : unreadableByPulumi(one.text, one.file)));
  if (problems.length > 0) throw new ConfigError(problems);
}

function withExistingFiles(written: MatrixSpec, path: string): MatrixSpec {
  const disk = diskFiles(path);
  const missing = new Set<string>();
  const locate: Locate = (file) => {
    const found = disk.locate(file);
    if (!existsSync(found)) missing.add(file);
    return found;
  };
  const isMissing = (file: string): boolean => !existsSync(locate(file));
  const inspect: PathInspector = (file) => disk.inspect(file) ?? { real: resolve(file), kind: "file" };
  const cells = written.cells.map((cell) => ({
    ...cell,
    cluster: withoutUnbuiltFiles(cell.cluster, isMissing),
  }));
  const matrix = matrixWithFiles({ ...written, cells }, { ...disk, locate, inspect }, path);
  const notes = [...missing].map(
    (file) => `${printable(file)} does not exist yet; run checks it after test.build`,
  );
  return { ...matrix, notes: [...(matrix.notes ?? []), ...notes] };
}

/**
 * Parses and checks a Cluster, Matrix or stack config from text, such as an earlier revision of the file.
 * @param shown the file's name in messages; defaults to the path
 */
export function parseAny(text: string, path: string, shown = path): AnyFile {
  const config = parseWithoutFiles(text, path, shown);
  return config.kind === "Matrix" && config.matrix.test.build !== undefined
    ? { kind: "Matrix", matrix: withExistingFiles(config.matrix, path) }
    : withNamedFiles(config, diskFiles(path), path);
}

/**
 * Parses a config without opening the files that it names, except for a Compose file and a matrix's cluster.
 * @param decrypted the values of a stack's secrets, as in `StackOptions`
 * @param project reads a stack's Pulumi.yaml
 * @param access reads the cluster that a matrix names
 */
export function parseWithoutFiles(
  text: string,
  path: string,
  shown = path,
  decrypted?: unknown,
  compose = composeOnDisk(path),
  project = (): ProjectFile | undefined => projectOnDisk(path),
  access = withoutSecrets,
): AnyFile {
  const stack = stackOfFile(path);
  if (stack !== undefined) {
    const cluster = parseStackConfig(text, shown, {
      key: stackKey,
      name: stack,
      decrypted,
      compose,
      project,
    });
    return { kind: "Cluster", cluster };
  }
  const { value } = readSource(text, shown);
  return isCluster(value)
    ? { kind: "Cluster", cluster: parseCluster(text, shown, { ...namedAfter(path), compose }) }
    : {
        kind: "Matrix",
        matrix: parseMatrix(text, shown, { compose, readCluster: clusterReader(path, access) }),
      };
}

/** Access to the files that a config names, which may be on disk or in a git revision. */
export interface Files {
  readonly locate: Locate;
  readonly read: (path: string) => string;
  readonly inspect: PathInspector;
}

/** Accesses the files on disk. Relative paths are first looked up in the config file's folder. */
export function diskFiles(config: string): Files {
  return {
    locate: locatorFor(dirname(config), existsSync, process.env.HOME ?? "~"),
    read: readText,
    inspect: inspectPath,
  };
}

/** Resolves the paths in a config, and inlines its app and resource files. */
export function withNamedFiles(config: AnyFile, files: Files, shown: string): AnyFile {
  return config.kind === "Cluster"
    ? { kind: "Cluster", cluster: withFiles(config.cluster, files, shown) }
    : { kind: "Matrix", matrix: matrixWithFiles(config.matrix, files, shown) };
}

/** Whether a file describes a single cluster. If `kind` is missing or invalid, infers this from the top-level keys. */
export function isCluster(document: unknown): boolean {
  const kind = documentKind(document);
  if (kind !== undefined) return kind === "Cluster";
  const has = (key: string): boolean => valueAt(document, [key]) !== undefined;
  return ["cluster", "mesos", "masters", "agents"].some(has) && !has("axes") && !has("test");
}

/** The stack config key that holds the cluster definition. */
export const stackKey = "mesos-matrix:cluster";

/** Returns the stack name for a file named `Pulumi.<stack>.yaml`, and undefined for any other file. */
export function stackOfFile(path: string): string | undefined {
  return /^Pulumi\.(.+)\.ya?ml$/.exec(basename(path))?.[1];
}

/** Whether a file is a stack's config. A cluster or matrix file may have a name of the same form. */
export function isStackConfig(path: string, document: unknown): boolean {
  return stackOfFile(path) !== undefined && documentKind(document) === undefined;
}

/** Finds the cluster of a stack's config: its own, or else its project's. @throws ConfigError */
export function clusterOfStackFile(file: string): WrittenValue {
  const source = readSource(readText(file), file);
  const inherited = inheritedCluster(source, file, { key: stackKey, project: () => projectOnDisk(file) });
  return inherited ?? { file, source, path: ["config", stackKey] };
}

/** How to get at the cluster of another file, which may be on disk or in a git revision. */
export interface FileAccess {
  readonly exists: (path: string) => boolean;
  readonly read: (path: string) => string;
  /** Returns the text that stands for a `secure:` value of `stack`, or why there is none. */
  readonly reveal: (ciphertext: string, stack: unknown) => string | Finding;
  /** Evaluates the program of a stack's config. Returns undefined if the config alone describes the cluster. */
  readonly evaluate: (stackFile: string) => Evaluation | undefined;
}

/** Needs no passphrase, but the result can only be validated and planned. */
export const withoutSecrets: FileAccess = {
  exists: existsSync,
  read: readText,
  reveal: () => STILL_ENCRYPTED,
  evaluate: (file) => evaluateOnDisk(file, { reveal: () => STILL_ENCRYPTED }),
};

export const withPassphrase: FileAccess = {
  ...withoutSecrets,
  reveal: (ciphertext, stack) => decrypt(ciphertext, stack, passphrase()),
  evaluate: (file) => {
    const { value: stack } = readSource(readText(file), file);
    let refused: Finding | undefined;
    const reveal = (ciphertext: string): string => {
      const text = decrypt(ciphertext, stack, passphrase(), "a value");
      if (typeof text !== "string") refused = text;
      return typeof text === "string" ? text : STILL_ENCRYPTED;
    };
    const evaluation = evaluateOnDisk(file, { reveal, savesKeys: true });
    // The stack's other secrets need no passphrase, but any of the cluster's may be derived from them.
    const needsSecret = ({ value, secrets }: Settings): boolean =>
      secrets.length > 0 || JSON.stringify(value).includes(STILL_ENCRYPTED);
    if (refused !== undefined && evaluation?.clusters.some(needsSecret) === true)
      throw fileError(file, refused.message, refused.remedy);
    return evaluation;
  },
};

function evaluateOnDisk(file: string, options: EvaluationOptions): Evaluation | undefined {
  const project = projectOnDisk(file);
  if (project === undefined || !hasOwnProgram(project)) return undefined;
  return evaluateProgram(
    { stack: stackOfFile(file) ?? "", project, config: { file, text: readText(file) } },
    options,
  );
}

/** Looks where Pulumi does, and then in the file that `bin/pulumi` gives it. */
function passphrase(): string | undefined {
  const { PULUMI_CONFIG_PASSPHRASE: given, PULUMI_CONFIG_PASSPHRASE_FILE: file = "" } = process.env;
  const { XDG_CONFIG_HOME: configs = "", HOME: home = "/" } = process.env;
  // This is `passphraseFile` of core/launch/layout.js, which this layer may not import.
  const ours = join(isAbsolute(configs) ? configs : join(home, ".config"), "mesos-matrix", "passphrase");
  return given ?? orUndefined(() => readFileSync(file === "" ? ours : file, "utf8").trim());
}

/** Returns the function that reads the cluster which the file `matrix` names. */
export function clusterReader(matrix: string, access = withPassphrase): (name: string) => NamedCluster {
  return (name) => {
    const file = locatorFor(dirname(matrix), access.exists, process.env.HOME ?? "~")(name);
    // Paths next to the matrix are resolved later, when its build may have written them.
    return readNamedCluster(file, access, resolve(dirname(matrix)));
  };
}

/**
 * Reads the cluster of a cluster file or of a stack. Its user validates the settings.
 * @param unresolved a folder whose paths stay relative
 * @throws ConfigError
 */
export function readNamedCluster(file: string, access = withPassphrase, unresolved?: string): NamedCluster {
  const own = readSource(access.read(file), file);
  const isStack = isStackConfig(file, own.value);
  if (!isStack && !isCluster(own.value))
    throw fileError(
      file,
      "this file does not describe one cluster",
      "name a cluster file, or a Pulumi.<stack>.yaml",
    );
  const project = (): ProjectFile | undefined => {
    const found = projectCandidates(file).find((one) => access.exists(one));
    return found === undefined ? undefined : { file: found, text: access.read(found) };
  };
  const program = isStack ? access.evaluate(file) : undefined;
  const name = valueAt(own.value, ["config", stackKey, "name"]) ?? nearestName(stackOfFile(file) ?? "");
  const { folders = [resolve(dirname(file))], ...settings } = program
    ? programSettings(program, file, name)
    : isStack
      ? stackSettings(own, file, { key: stackKey, project }, access.reveal)
      : fileSettings(own, file);
  const locate: Locate = (path) => {
    const places = folders.filter((one) => one !== unresolved).map((folder) => resolve(folder, path));
    return path === "" || isAbsolute(path) ? path : (places.find((one) => access.exists(one)) ?? path);
  };
  return { ...settings, locate };
}

/**
 * Finds the project whose cluster a stack's config may get, among files that can be in a git revision.
 * @param read returns undefined if the file is missing
 */
export async function projectAmong(
  text: string,
  stackFile: string,
  read: (file: string) => Promise<string | undefined>,
): Promise<ProjectFile | undefined> {
  if (stackOfFile(stackFile) === undefined || hasOwnValue(readSource(text, stackFile).value, stackKey))
    return undefined;
  for (const file of projectCandidates(stackFile)) {
    const found = await read(file);
    if (found !== undefined) return { file, text: found };
  }
  return undefined;
}

function projectOnDisk(stackFile: string): ProjectFile | undefined {
  const file = projectCandidates(stackFile).find((one) => existsSync(one));
  return file === undefined ? undefined : { file, text: readText(file) };
}

/** Reads a user's file. Throws ConfigError if it is unreadable or not UTF-8. */
export function readConfigText(path: string): string {
  return readText(path);
}

/** The number of masters and agents in a cluster that is started without a config file. Both default to one. */
export interface ClusterSize {
  readonly masters?: number | undefined;
  readonly agents?: number | undefined;
}

/** Builds a cluster from command-line options alone. Throws a ConfigError that lists every problem. */
export function defaultCluster(
  overrides: ClusterOverrides,
  { masters = 1, agents = 1 }: ClusterSize = {},
): ClusterSpec {
  const version = overrides.version ?? newestRelease();
  const text = `apiVersion: mesos-matrix/v1\nkind: Cluster\ncluster: { masters: { count: ${masters} }, agents: [{ count: ${agents} }] }\n`;
  const options = { defaultName: `mesos-${version}`, overrides: { ...overrides, version } };
  try {
    return parseCluster(text, "command line", options);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    throw new ConfigError(error.problems.map((one) => withoutFile(one, overrides.isUpgrade)));
  }
}

/** Reads and validates the cluster in a stack's config. Throws a ConfigError that lists every problem. */
export function loadStackConfig(stack: StackFile): ClusterSpec {
  return withFiles(parseStackFile(stack), diskFiles(stack.file), stack.file);
}

/** Like `loadStackConfig`, but reads none of the files that the cluster names. */
export function parseStackFile({ file, projectKey, ...options }: StackFile): ClusterSpec {
  return parseStackConfig(readText(file), file, {
    ...options,
    key: projectKey,
    project: () => projectOnDisk(file),
  });
}

/**
 * Validates cluster settings that are passed in by a Pulumi program.
 * Throws a ConfigError if the settings are invalid.
 */
export function loadSettings(settings: Settings): ClusterSpec {
  return withFiles(parseSettings(settings), diskFiles(settings.file ?? "settings"), settings.shown);
}

/** Resolves the paths in a cluster, and inlines its app and resource files. */
export function withFiles(spec: ClusterSpec, { locate, read, inspect }: Files, shown: string): ClusterSpec {
  const located = withLocatedFiles(spec, locate);
  return withMountedPaths(withResourceFiles(withAppFiles(located, read, locate), read), shown, inspect);
}

/** Inspects a local path. Returns undefined if it is missing or inaccessible. */
export function inspectPath(path: string): MountedPath | undefined {
  try {
    const real = realpathSync(path);
    const stat = statSync(real);
    return { real, kind: stat.isDirectory() ? "folder" : stat.isFile() ? "file" : "other" };
  } catch {
    return undefined;
  }
}

function matrixWithFiles(matrix: MatrixSpec, files: Files, shown: string): MatrixSpec {
  const { locate, inspect } = files;
  const env = locatedValues(matrix.test.env, locate);
  const { mounts, image: written } = matrix.test;
  const image = typeof written === "object" ? locatedImage(written, locate) : written;
  const seen =
    mounts === undefined ? {} : { mounts: testMounts(locatedMounts(mounts, locate), shown, inspect) };
  const cells = matrix.cells.map((cell) => ({ ...cell, cluster: withFiles(cell.cluster, files, shown) }));
  return {
    ...matrix,
    cells,
    test: { ...matrix.test, env, image, ...seen, ...locatedUpgrade(matrix.test, locate) },
  };
}

function readText(file: string): string {
  return decodeText(readBytes(file), file);
}

/** Decodes a user's file. Throws ConfigError if it is not UTF-8. */
export function decodeText(bytes: Uint8Array, file: string): string {
  const text = exactText(bytes);
  if (text === undefined) throw fileError(file, "the file is not UTF-8 text", saveAsUtf8);
  return text;
}

/** Reads a regular file up to the size limit, without trusting the size that `stat` reports. */
function readBytes(file: string): Uint8Array {
  const descriptor = open(file);
  try {
    const stat = fstatSync(descriptor);
    if (stat.isDirectory()) throw fileError(file, "this is a directory", "give the path of a file in it");
    if (!stat.isFile())
      throw fileError(
        file,
        "this is not a regular file",
        "write its text to a file, and give that file's path",
      );
    const buffer = Buffer.alloc(MAX_BYTES + 1);
    let length = 0;
    for (;;) {
      const read = readSync(descriptor, buffer, length, buffer.length - length, null);
      length += read;
      if (read === 0) return buffer.subarray(0, length);
      if (length > MAX_BYTES) {
        const size = `${(Math.max(stat.size, length) / MAX_BYTES).toFixed(1)} MiB`;
        throw fileError(
          file,
          `the file is larger than 1 MiB (${size}), too large for a config`,
          "check whether it is the right file",
        );
      }
    }
  } finally {
    closeSync(descriptor);
  }
}

function open(file: string): number {
  try {
    // Use O_NONBLOCK, because opening a named pipe that has no writer would otherwise block forever.
    return openSync(file, constants.O_RDONLY | constants.O_NONBLOCK);
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code ?? "";
    if (code === "ENOENT")
      throw fileError(file, "there is no such file", "check the path, and the directory that you are in");
    throw fileError(
      file,
      `the file cannot be read (${WHY[code] ?? code})`,
      "give the path of a file that you may read",
      { cause: error },
    );
  }
}
