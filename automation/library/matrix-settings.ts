// The types of a matrix that TypeScript derives from the generated ones.
import type { DrillName } from "../../core/model/spec/drill-spec";
import type { ClusterSettings, MesosBuild } from "../../components/settings/cluster.generated";
// eslint-disable-next-line import/no-cycle -- these types and the generated ones contain each other
import type { MatrixSettings, TestSettings, VersionRange } from "./matrix-settings.generated";

/** The settings of {@link runMatrix}, which may take the cluster from a file. */
export interface RunMatrixSettings extends Omit<MatrixSettings, "cluster"> {
  /**
   * The settings that all cells share, or the path of a cluster file or of a `Pulumi.<stack>.yaml`, whose secrets need its passphrase.
   * All relative paths are then looked up beside that file first.
   * @default one master and one agent on this machine
   */
  readonly cluster?: string | Partial<ClusterSettings>;
}

/** The name of an axis: `drill`, a key of the cluster, or a path such as `agents[0].version` or `agents.*.image`. */
export type AxisName = "drill" | Exclude<VariableKey, CollectionKey> | `${VariableKey}${"." | "["}${string}`;

/** @inline */
type VariableKey = Exclude<keyof ClusterSettings, "name" | "target">;

/**
 * An axis sets single values, so these need a path.
 * @inline
 */
type CollectionKey = "masters" | "agents" | "containers" | "apps" | "flags" | "allow" | "confirm";

/** The values of each axis. Any other {@link AxisName} is a key too. */
export type Axes = {
  /**
   * Versions such as `"1.11.0"`, ranges such as `">=1.8 latest-patch"`, or builds of your own.
   * @default the version under cluster
   */
  readonly mesos?: string | VersionRange | readonly (string | VersionRange | MesosBuild)[];
  /**
   * The fault to cause during the test.
   * @default the drill under test
   */
  readonly drill?: readonly (DrillName | "none")[];
  /**
   * `fast` shortens Mesos' timeouts.
   * @default the timings under cluster
   */
  readonly timings?: readonly ("default" | "fast")[];
} & Readonly<
  Partial<
    Record<
      Exclude<AxisName, "mesos" | "drill" | "timings">,
      string | VersionRange | readonly (string | number | boolean | VersionRange | MesosBuild)[]
    >
  >
>;

/** A value for some or all axes, such as `{ mesos: "1.4.3" }`. */
export type CellPattern = Readonly<Partial<Record<AxisName, string | number | boolean | MesosBuild>>>;

/** A test that is one of the cluster's containers. Its `junit` may be an absolute pattern in that container. */
export interface ServiceTestSettings extends Omit<TestSettings, "command" | "image" | "mounts"> {
  /** The container whose exit code is the result, as with `docker compose up --exit-code-from`. */
  readonly service: string;
  /**
   * The program and its arguments.
   * @default the container's own
   */
  readonly command?: readonly string[];
}
