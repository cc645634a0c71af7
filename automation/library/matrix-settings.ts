import type {
  ClaimId,
  DifferenceKind,
  DrillMoment,
  DrillName,
  Guarantee,
} from "../../core/config/drills/drill-spec";
import type { ClusterSettings, MesosBuild } from "../../components/settings/cluster";
import type { ContainerBuild } from "../../components/settings/containers";
import type { SchedulerCall, SchedulerEvent, TaskState } from "../../components/settings/messages";
import type { Duration, Environment, Mount } from "../../components/settings/values";

/** The keys of a matrix file (docs/matrix.md). Relative paths start at the working directory. */
export interface MatrixSettings {
  /**
   * The matrix's name in reports.
   * @default "matrix"
   */
  readonly name?: string;
  /**
   * The settings that all cells share.
   * @default one master and one agent on this machine
   */
  readonly cluster?: Partial<ClusterSettings>;
  /** What varies. Each combination of values is a cell, with its own cluster. */
  readonly axes: Axes;
  /**
   * Further cells, each with a value for every axis.
   * @default none
   */
  readonly include?: readonly CellPattern[];
  /**
   * Drops every cell that matches one of these.
   * @default none
   */
  readonly exclude?: readonly CellPattern[];
  /** What runs against each cluster. */
  readonly test: TestSettings | ServiceTestSettings;
}

/** The settings of {@link runMatrix}, which may take the cluster from a file. */
export interface RunMatrixSettings extends Omit<MatrixSettings, "cluster"> {
  /**
   * The settings that all cells share, or the path of a cluster file or of a `Pulumi.<stack>.yaml` without encrypted values.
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

/** A range of Mesos versions. */
export interface VersionRange {
  /** Such as `">=1.4 <1.8 latest-patch"`. */
  readonly range: string;
  /**
   * Whether it covers release candidates.
   * @default "exclude"
   */
  readonly rc?: "include" | "exclude";
  /**
   * Whether it covers Clusterd's releases.
   * @default "exclude"
   */
  readonly clusterd?: "include" | "exclude";
}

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

/** The test of a matrix. It finds its cluster in variables such as `MESOS_MATRIX_MASTER`, and passes by exiting with 0. */
export interface TestSettings {
  /** The program and its arguments, such as `["npm", "test"]`. No shell reads them. */
  readonly command: readonly string[];
  /**
   * One of the cluster's `containers`, which runs the command in place of its own.
   * @default none
   */
  readonly service?: string;
  /**
   * A command that runs once, before any cluster is created.
   * @default none
   */
  readonly build?: readonly string[];
  /**
   * The Docker image to run the command in, or how to build it.
   * @default none: the command runs on this machine
   */
  readonly image?: string | TestImage;
  /**
   * How long the command may run.
   * @default "10m"
   */
  readonly timeout?: Duration;
  /**
   * A pattern for the JUnit files that the test writes below `MESOS_MATRIX_OUT`.
   * @default none
   */
  readonly junit?: string;
  /**
   * Whether two tests can run in this folder at once.
   * @default true
   */
  readonly parallel?: boolean;
  /**
   * Whether the test is expected to register a framework.
   * @default true
   */
  readonly framework?: boolean;
  /**
   * What happens if a test passes without having tested its cluster.
   * @default "warn"
   */
  readonly untested?: "fail" | "warn";
  /**
   * Whether to record the messages between the test and Mesos.
   * @default true
   */
  readonly record?: boolean;
  /**
   * The variables and labels whose values may appear in records and reports.
   * @default none
   */
  readonly show?: readonly string[];
  /**
   * An upgrade of the cluster while the test runs.
   * @default none
   */
  readonly upgrade?: TestUpgrade;
  /**
   * A fault to cause while the test runs.
   * @default none
   */
  readonly drill?: DrillName | TestDrillSettings;
  /**
   * Further variables. A value can contain `${MESOS_MATRIX_MASTER}` and the like.
   * @default none
   */
  readonly env?: Environment;
  /**
   * The folders and files that the test's `image` gets from this machine.
   * @default none
   */
  readonly mounts?: readonly Mount[];
}

/** An image that is built for the test. */
export interface TestImage {
  /** A folder with a Dockerfile, or the settings of a build. */
  readonly build: string | ContainerBuild;
}

/** An upgrade during a matrix's test. */
export interface TestUpgrade {
  /** The version or build to upgrade to. */
  readonly to: string | MesosBuild;
  /**
   * The delay between the start of the test and the upgrade.
   * @default "5s"
   */
  readonly after?: Duration;
}

/** A fault during a matrix's test (docs/drills.md). Durations have a unit, such as `"20s"`. */
export interface TestDrillSettings {
  /** Which fault to cause. Required unless the matrix has a `drill` axis. */
  readonly name?: DrillName;
  /**
   * What the fault waits for. `every` makes a cell for each message.
   * @default "task"
   */
  readonly when?: DrillMoment | "every" | DrillMessage;
  /**
   * The delay between that moment and the fault.
   * @default none
   */
  readonly after?: Duration;
  /**
   * How long the fault lasts.
   * @default until it has taken effect
   */
  readonly for?: Duration;
  /**
   * How long the recovery may take.
   * @default "90s"
   */
  readonly recovery?: Duration;
  /**
   * How long the framework's work takes from its first call. The runs without a fault last at least this long.
   * @default until the framework has launched a task and become idle
   */
  readonly work?: Duration;
  /**
   * The claims and differences that must not fail the drill. `coverage` accepts an incomplete sweep or comparison.
   * @default none
   */
  readonly waive?: readonly (ClaimId | DifferenceKind | "coverage")[];
  /**
   * How often the scheduler runs each piece of work.
   * @default "exactly-once"
   */
  readonly guarantee?: Guarantee;
  /**
   * The container that `scheduler-dies` kills.
   * @default "scheduler"
   */
  readonly container?: string;
}

/** One call or one event of the scheduler API. */
export interface DrillMessage {
  /** The type of a call. Give this or `event`. */
  readonly call?: SchedulerCall;
  /** The type of an event. Give this or `call`. */
  readonly event?: SchedulerEvent;
  /**
   * The task's state in an `UPDATE` or `ACKNOWLEDGE`.
   * @default any
   */
  readonly state?: TaskState;
  /**
   * Which of the matching messages.
   * @default 1
   */
  readonly occurrence?: number;
  /**
   * When the fault begins.
   * @default "before" an event or a lost message is delivered, and "after" a call
   */
  readonly delivery?: "before" | "after";
}
