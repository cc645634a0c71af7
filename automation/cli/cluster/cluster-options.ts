// What `up` and `lend` have in common.
import { InvalidArgumentError } from "commander";
import type { UpgradeBuildInput } from "../../../core/config/inferred.generated";
import { defaultCluster, loadClusterFile } from "../../../core/config/files/load";
import type { ClusterSpec } from "../../../core/model/spec/spec";

/** The command-line options that describe a cluster, or override its file. */
export interface ClusterOptions {
  readonly mesos?: string;
  /** Whether `mesos` also applies to masters and agents that have their own version. */
  readonly isUpgrade?: boolean;
  /** The target of an upgrade, if it has its own source. */
  readonly build?: UpgradeBuildInput;
  readonly image?: string;
  readonly name?: string;
  readonly masters?: number;
  readonly agents?: number;
}

/** The exit code for each way in which a cluster can fail to start. */
export const exitCodes = { "not-ready": 4, "wrong-version": 1, precondition: 3, locked: 3, error: 1 };

/** Loads the cluster config from a file, or uses the default config, and then applies the command-line options. */
export function clusterOf(
  file: string | undefined,
  { mesos, isUpgrade, build, image, name, masters, agents }: ClusterOptions,
): ClusterSpec {
  const overrides = {
    ...(mesos === undefined ? {} : { version: mesos, isUpgrade, build }),
    ...(image === undefined ? {} : { image }),
    ...(name === undefined ? {} : { name }),
  };
  if (file === undefined) return defaultCluster(overrides, { masters, agents });
  if (masters === undefined && agents === undefined) return loadClusterFile(file, overrides);
  const counts = [
    ...(masters === undefined ? [] : [`masters: { count: ${masters} }`]),
    ...(agents === undefined ? [] : [`agents: [{ count: ${agents} }]`]),
  ];
  throw new InvalidArgumentError(
    `--masters and --agents cannot be used with a file\nset the counts in ${file} instead: under cluster, write ${counts.join(" and ")}`,
  );
}
