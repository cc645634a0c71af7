import { homedir } from "node:os";
import * as path from "node:path";
import type { RunCompose } from "../../core/config/compose/request";
import { runCompose } from "../../core/config/compose/run";
import {
  type Locate,
  locatedMounts,
  locatedValues,
  withHome,
  withLocatedFiles,
} from "../../core/config/files/files-beside";
import { withoutUnbuiltFiles } from "../../core/config/files/build-outputs";
import {
  type AnyFile,
  type FileAccess,
  diskFiles,
  type Files,
  parseWithoutFiles,
  projectAmong,
  stackKey,
  stackOfFile,
  withNamedFiles,
} from "../../core/config/files/load";
import { isClusterSpec, parseSettings } from "../../core/config/cluster/settings";
import { type EvaluatedCluster, type Evaluation, EvaluationError } from "../../core/config/stack/evaluation";
import { list } from "../../core/base/text";
import { isMapping, valueAt } from "../../core/base/json";
import { ConfigError, fileError } from "../../core/validation/problem";
import type { ClusterSpec } from "../../core/model/spec/spec";
import { readSource } from "../../core/config/yaml/source";
import { withComposeCopies } from "./compose-copy";
import { type FileTree, type FoundPath, UnreadableError } from "./files/file-tree";
import { isInside } from "../../core/base/paths";
import { isResourceFile } from "../../core/model/spec/resource-list";

/** A config, and the files among which it is read. All paths are absolute. */
export interface ConfigSide {
  readonly tree: FileTree;
  readonly file: string;
  /** The folder in which a relative path is looked up if it is not next to the config. */
  readonly cwd: string;
  /** The top of the checkout. */
  readonly top: string;
  /** Whether git ignores a path. Absent if the sides are not read through git. */
  readonly ignores?: (file: string) => Promise<boolean>;
  /** Evaluates the program of a stack's config, if it has one. Absent if only the configs are compared. */
  readonly evaluate?: (stackFile: string) => Promise<Evaluation | undefined>;
  /** The cluster to read instead of the config, and the working directory of the program that declares it. */
  readonly declared?: EvaluatedCluster & Pick<Evaluation, "folder">;
}

export interface LoadedSide {
  /** The config, with its paths as `shownPath` writes them. */
  readonly config: AnyFile;
  /** The app and resource files whose contents are part of `config`. */
  readonly inlined: readonly FoundPath[];
  /** The app and resource files that are left out of `config`, by the names that the config gives them. */
  readonly unbuilt: ReadonlySet<string>;
  /** Whether its Compose file names an env file that git ignores, and that this checkout does not have. */
  readonly lacksEnvFile: boolean;
}

/**
 * Reads a config and everything that it inlines from one side. Mounts are not checked, so that a folder that was
 * missing does not hide the other changes.
 * @param shown the config's name in messages
 * @param unbuiltElsewhere the files that the other side left out, and that this side must therefore leave out too
 * @param checksFiles whether to check the files on disk first, as `checkFiles` does
 * @throws ConfigError if the config is invalid, and UnreadableError if it inlines a file that cannot be read
 */
export async function loadSide(
  side: ConfigSide,
  shown: string,
  unbuiltElsewhere: ReadonlySet<string> = new Set(),
  checksFiles = false,
): Promise<LoadedSide> {
  const inlined: FoundPath[] = [];
  const read = async (file: string): Promise<string> => {
    const found = await side.tree.find(file);
    if (found === undefined) throw new UnreadableError(`${shownPath(side, file)} does not exist there`);
    if (file !== side.file) inlined.push(found);
    // Line endings depend on the checkout, and mean nothing in YAML or JSON.
    return (await side.tree.read(found)).replaceAll("\r\n", "\n");
  };
  const text = side.declared === undefined ? await read(side.file) : "{}";
  let lacksEnvFile = false;
  const mayLack = async (file: string): Promise<boolean> =>
    (lacksEnvFile = (await side.ignores?.(file)) === true);
  const written = await parsedAmong(side, text, shown, mayLack);
  if (checksFiles) await checkFiles(side, written, shown);

  const places = new Map<string, string>();
  withPaths(written, (file) => (places.set(file, file), file));
  for (const file of places.keys()) places.set(file, await placeOf(side, file));
  const locate: Locate = (file) => places.get(file) ?? file;
  const texts = new Map<string, string>();
  const unbuilt = new Set<string>();
  for (const name of new Set(clustersOf(written).flatMap(inlinedFiles))) {
    const file = locate(name);
    if (unbuiltElsewhere.has(name) || (await isUnbuilt(side, written, file))) unbuilt.add(name);
    else texts.set(file, await read(file));
  }

  const config = withNamedFiles(
    withoutFiles(written, unbuilt),
    { locate, read: (file) => texts.get(file) ?? "", inspect: () => ({ real: side.file, kind: "folder" }) },
    shown,
  );
  return { config: withPaths(config, (file) => shownPath(side, file)), inlined, unbuilt, lacksEnvFile };
}

/**
 * Parses a config with the cluster and the Compose file that its own side has.
 * @param mayLack whether a missing env file counts as empty
 */
async function parsedAmong(
  side: ConfigSide,
  text: string,
  shown: string,
  mayLack: (file: string) => Promise<boolean>,
): Promise<AnyFile> {
  const found = new Map<string, FoundPath | undefined>();
  const texts = new Map<string, string>();
  const programs = new Map<string, Evaluation | undefined>();
  // Parsing cannot wait for git, so it is repeated until it asks for nothing new.
  for (;;) {
    const wanted = new Map<string, "path" | "text" | "program">();
    const exists = (name: string): boolean => {
      if (!found.has(name)) wanted.set(name, "path");
      return found.get(name) !== undefined;
    };
    const read = (name: string): string => {
      const known = texts.get(name);
      if (known !== undefined) return known;
      if (!found.has(name) || exists(name)) wanted.set(name, "text");
      throw fileError(
        shownPath(side, path.resolve(side.cwd, name)),
        "there is no such file",
        "correct cluster",
      );
    };
    const evaluate = (name: string): Evaluation | undefined => {
      if (!programs.has(name)) wanted.set(name, "program");
      return programs.get(name);
    };
    try {
      // A secret cannot change without its ciphertext, so a preview needs no passphrase.
      const config = await parsedWith(side, text, shown, mayLack, {
        exists,
        read,
        evaluate,
        reveal: (ciphertext) => ciphertext,
      });
      if (wanted.size === 0) return config;
    } catch (error) {
      if (wanted.size === 0) throw error;
    }
    for (const [name, need] of wanted) {
      const place = await side.tree.find(path.resolve(side.cwd, name));
      found.set(name, place);
      if (place !== undefined && need === "text") texts.set(name, await side.tree.read(place));
      if (need === "program") programs.set(name, await side.evaluate?.(path.resolve(side.cwd, name)));
    }
  }
}

async function parsedWith(
  side: ConfigSide,
  text: string,
  shown: string,
  mayLack: (file: string) => Promise<boolean>,
  access: FileAccess,
): Promise<AnyFile> {
  const { declared } = side;
  const project = await projectAmong(text, side.file, async (file) => {
    const found = await side.tree.find(file);
    return found && side.tree.read(found);
  });
  const parse = (compose: RunCompose): AnyFile =>
    declared === undefined
      ? parseWithoutFiles(
          text,
          side.file,
          shown,
          ciphertexts(text, side.file),
          compose,
          () => project,
          access,
        )
      : { kind: "Cluster", cluster: declaredSpec(declared, compose) };
  // Parsing cannot wait for git, so a first attempt only finds out which files Compose needs.
  const needed: string[] = [];
  try {
    return parse(({ files }) => {
      needed.push(...files);
      throw new ConfigError([]);
    });
  } catch (error) {
    if (needed.length === 0) throw error;
  }
  const places = new Map<string, string>();
  for (const file of needed) places.set(file, await placeOf(side, file));
  return withComposeCopies(side.tree, [...places.values()], mayLack, (root) =>
    parse((request) => runCompose(request, (file) => places.get(file) ?? file, root)),
  );
}

function declaredSpec(declared: EvaluatedCluster, compose: RunCompose): ClusterSpec {
  try {
    return isClusterSpec(declared.value) ? declared.value : parseSettings(declared, compose);
  } catch (error) {
    // The placeholder of an unknown value is not valid for every key.
    const isUnknown =
      error instanceof ConfigError && error.problems.some(({ path: key }) => declared.unknown.includes(key));
    if (!isUnknown) throw error;
    throw new EvaluationError(declared.shown, `only an update knows ${list(declared.unknown, 4)}`);
  }
}

/**
 * Checks the files on disk that a config names, as `up` would, but lets a mount or a build's output be missing. The
 * job that previews a pull request has neither.
 * @throws ConfigError listing every problem
 */
async function checkFiles(side: ConfigSide, written: AnyFile, shown: string): Promise<void> {
  const unbuilt = new Set<string>();
  for (const name of new Set(clustersOf(written).flatMap(inlinedFiles)))
    if (await isUnbuilt(side, written, await placeOf(side, name))) unbuilt.add(name);
  const disk = diskFiles(shown);
  const { declared } = side;
  const locate: Locate =
    declared === undefined
      ? disk.locate
      : (file) => path.resolve(declared.folder, diskFiles(homeOf(side)).locate(file));
  const inspect: Files["inspect"] = (file) =>
    disk.inspect(file) ?? { real: path.resolve(file), kind: "file" };
  withNamedFiles(withoutFiles(written, unbuilt), { ...disk, locate, inspect }, shown);
}

export function hasBuild(config: AnyFile): boolean {
  return config.kind === "Matrix" && config.matrix.test.build !== undefined;
}

/** Whether a file is missing, but may be written by `test.build` or by a build whose output git ignores. */
async function isUnbuilt({ tree, ignores }: ConfigSide, config: AnyFile, file: string): Promise<boolean> {
  return (await tree.find(file)) === undefined && (hasBuild(config) || (await ignores?.(file)) === true);
}

/** Writes a path inside the checkout relative to the working directory, so that it is the same in every checkout. */
export function shownPath({ top, cwd }: ConfigSide, file: string): string {
  if (!isInside(file, top)) return file;
  return path.relative(isInside(cwd, top) ? cwd : top, file) || ".";
}

/** The inverse of `shownPath`. */
export function absolutePath({ top, cwd }: ConfigSide, shown: string): string {
  return path.resolve(isInside(cwd, top) ? cwd : top, shown);
}

/** Applies the rule of `locatorFor` to a side's own files. */
async function placeOf(side: ConfigSide, file: string): Promise<string> {
  const { tree, declared, cwd } = side;
  if (isUrl(file)) return file;
  if (path.isAbsolute(file)) return path.resolve(file);
  const near = path.resolve(path.dirname(homeOf(side)), file);
  const exists = await tree.find(near).then(Boolean, (error: unknown) => {
    // Assume that a path in an unavailable submodule exists. Comparing it reports the reason.
    if (error instanceof UnreadableError) return true;
    throw error;
  });
  return exists ? near : path.resolve(declared?.folder ?? cwd, withHome(file, homedir()));
}

/** Returns the file next to which a relative path is looked up first. */
function homeOf({ file, declared }: ConfigSide): string {
  return declared === undefined ? file : path.resolve(declared.folder, declared.file ?? "settings");
}

/** Whether a value that may name a file, such as Clusterd's key, is a URL instead. */
export function isUrl(file: string): boolean {
  return /^https?:\/\//.test(file);
}

function clustersOf(config: AnyFile): ClusterSpec[] {
  return config.kind === "Cluster" ? [config.cluster] : config.matrix.cells.map(({ cluster }) => cluster);
}

function inlinedFiles({ apps, agents }: ClusterSpec): string[] {
  return [
    ...apps.flatMap((app) => ("file" in app ? [app.file] : [])),
    ...agents.flatMap(({ resources = "" }) =>
      isResourceFile(resources) ? [resources.slice("file://".length)] : [],
    ),
  ];
}

function withoutFiles(config: AnyFile, names: ReadonlySet<string>): AnyFile {
  if (config.kind === "Cluster")
    return { ...config, cluster: withoutUnbuiltFiles(config.cluster, (name) => names.has(name)) };
  const cells = config.matrix.cells.map((cell) => ({
    ...cell,
    cluster: withoutUnbuiltFiles(cell.cluster, (name) => names.has(name)),
  }));
  return { ...config, matrix: { ...config.matrix, cells } };
}

function withPaths(config: AnyFile, locate: Locate): AnyFile {
  if (config.kind === "Cluster") return { ...config, cluster: withLocatedFiles(config.cluster, locate) };
  const { cells, test } = config.matrix;
  const mounts = test.mounts === undefined ? {} : { mounts: locatedMounts(test.mounts, locate) };
  const matrix = {
    ...config.matrix,
    cells: cells.map((cell) => ({ ...cell, cluster: withLocatedFiles(cell.cluster, locate) })),
    test: { ...test, env: locatedValues(test.env, locate), ...mounts },
  };
  return { ...config, matrix };
}

/**
 * Returns a stack's cluster with each ciphertext in the place of its secret. Only Pulumi can decrypt them, but a
 * secret cannot change without its ciphertext.
 */
function ciphertexts(text: string, file: string): unknown {
  const open = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(open);
    if (!isMapping(value)) return value;
    if (typeof value.secure === "string") return value.secure;
    return Object.fromEntries(Object.entries(value).map(([key, child]) => [key, open(child)]));
  };
  return stackOfFile(file) === undefined
    ? undefined
    : open(valueAt(readSource(text, file).value, ["config", stackKey]));
}
