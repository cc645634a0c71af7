import { existsSync } from "node:fs";
import { homedir } from "node:os";
import * as path from "node:path";
import {
  locatedImage,
  locatedMounts,
  locatedUpgrade,
  locatedValues,
  locatorFor,
  withLocatedFiles,
} from "../../../core/config/files/files-beside";
import { clusterReader, inspectPath, readConfigText, withoutSecrets } from "../../../core/config/files/load";
import { parseMatrix } from "../../../core/config/matrix/matrix";
import { ConfigError } from "../../../core/validation/problem";
import type { ClusterSpec, MatrixSpec, MountSpec } from "../../../core/model/spec/spec";
import { isInside } from "../../../core/base/paths";

/** The files and folders that a matrix file names, as absolute paths. They need not exist. */
export interface NamedPaths {
  /** What a round reads: apps, flag files, secrets, read-only mounts, the sources of images, and scripts. */
  readonly inputs: readonly string[];
  /** The scripts of `test.build`. It may write any other input, because those are read after it. */
  readonly early: readonly string[];
  /** The sources of the cluster's writable mounts. The cluster also writes to them between rounds. */
  readonly clusterWrites: readonly string[];
  /** The sources of the test's writable mounts. */
  readonly testWrites: readonly string[];
}

/**
 * Lists the paths in a matrix file without opening them, so that a missing or broken file is watched too.
 * @param folder the working directory
 * @param earlier the paths that stay while the matrix is invalid
 */
export function namedPaths(
  matrixFile: string,
  folder: string,
  earlier: NamedPaths = { inputs: [], early: [], clusterWrites: [], testWrites: [] },
): NamedPaths {
  const named = new Set<string>();
  const matrix = parsed(matrixFile, (file) => named.add(path.resolve(folder, file)));
  // The mistake may be in the cluster's file, so that has to be watched for the correction.
  if (matrix === undefined) return { ...earlier, inputs: [...new Set([...earlier.inputs, ...named])] };
  const absolute = (name: string): string => path.resolve(folder, name);
  const beside = locatorFor(path.dirname(matrixFile), existsSync, homedir());
  const locate = (name: string): string => {
    const file = absolute(beside(name));
    if (name !== "") named.add(file);
    // A missing file may be created in either of the two places in which it is looked up.
    if (!existsSync(file)) named.add(path.resolve(path.dirname(matrixFile), name));
    return file;
  };
  const clusters = matrix.cells.map(({ cluster }) => withLocatedFiles(cluster, locate));
  for (const file of clusters.flatMap(({ composeFiles = [] }) => composeFiles)) named.add(file);
  const { env, mounts = [], command, image, build = [] } = matrix.test;
  if (typeof image === "object") locatedImage(image, locate);
  locatedValues(env, locate);
  locatedUpgrade(matrix.test, locate);
  const testWrites = writable(locatedMounts(mounts, locate));
  const clusterWrites = writable(clusters.flatMap(localMounts));
  // A missing mount stays, because creating it fixes an error.
  for (const source of [...testWrites, ...clusterWrites]) if (existsSync(source)) named.delete(source);
  const early = scripts(build, folder);
  const inputs = [...new Set([...named, ...early, ...scripts(command, folder)])];
  return { inputs, early, clusterWrites, testWrites };
}

/** @param onRead gets each file that is read for the cluster which the matrix names */
function parsed(matrixFile: string, onRead: (file: string) => void): MatrixSpec | undefined {
  const read = (file: string): string => {
    onRead(file);
    return readConfigText(file);
  };
  try {
    const readCluster = clusterReader(matrixFile, { ...withoutSecrets, read });
    return parseMatrix(readConfigText(matrixFile), matrixFile, { readCluster });
  } catch (error) {
    if (error instanceof ConfigError) return undefined;
    throw error;
  }
}

function localMounts({ target, masters, agents, containers = [] }: ClusterSpec): MountSpec[] {
  return target.kind === "local"
    ? [masters, ...agents, ...containers].flatMap(({ mounts = [] }) => mounts)
    : [];
}

function writable(mounts: readonly MountSpec[]): string[] {
  return [...new Set(mounts.filter(({ readOnly }) => !readOnly).map(({ source }) => source))];
}

/**
 * Finds the files among a command's program and arguments. Arguments inside the project are left to the ignore rules,
 * because they may be where the command writes its results.
 */
function scripts(argv: readonly string[], folder: string): string[] {
  return argv.flatMap((argument, i) => {
    const file = path.resolve(folder, argument);
    const isCandidate = argument.includes("/") && (i === 0 || !isInside(file, folder));
    return isCandidate && inspectPath(file)?.kind === "file" ? [file] : [];
  });
}
