// A matrix may name files that its own `test.build` creates: mounts, apps, resources, flag files and images.
import { ConfigError } from "../../validation/problem";
import type { ClusterSpec, MatrixSpec } from "../../model/spec/spec";

/**
 * Resolves a matrix's files, but leaves the last word to `afterBuild` if the matrix has a build. Until the build
 * has run, a file may be missing, out of date or invalid.
 * @param resolve locates, checks and inlines the files
 */
export function withFilesAfterBuild(
  written: MatrixSpec,
  resolve: (matrix: MatrixSpec) => MatrixSpec,
): MatrixSpec {
  if (written.test.build === undefined) return resolve(written);
  let early = written;
  try {
    early = resolve(written);
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
  }
  const originals = new Map(early.cells.map(({ cluster }, i) => [cluster, written.cells[i]?.cluster]));
  // Start from the matrix that is about to run, because the caller may have dropped or changed cells.
  const afterBuild = (current: MatrixSpec): MatrixSpec =>
    resolve({
      ...current,
      test: current.test === early.test ? written.test : current.test,
      cells: current.cells.map((cell) => ({ ...cell, cluster: originals.get(cell.cluster) ?? cell.cluster })),
    });
  return { ...early, afterBuild };
}

/** Drops the app and resource files that do not exist yet, so that the rest of a cluster can be checked. */
export function withoutUnbuiltFiles(cluster: ClusterSpec, isMissing: (path: string) => boolean): ClusterSpec {
  return {
    ...cluster,
    apps: cluster.apps.filter((app) => "definition" in app || !isMissing(app.file)),
    agents: cluster.agents.map((group) => {
      const file = /^file:\/\/(.+)$/.exec(group.resources ?? "")?.[1];
      return file !== undefined && isMissing(file) ? { ...group, resources: undefined } : group;
    }),
  };
}
