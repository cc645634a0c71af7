import type {
  ClaimId,
  DifferenceKind,
  DrillMoment,
  DrillName,
  Guarantee,
} from "../../config/drills/drill-spec";
import type { ClusterSettings, MesosBuild } from "./settings/cluster";
import type { ContainerBuild } from "./settings/containers";
import type { Duration, Environment, Mount } from "./settings/values";

/** The keys of a matrix file (docs/matrix.md). Relative paths start at the working directory. */
export interface MatrixSettings {
  /** The matrix's name in reports. Default: `matrix`. */
  readonly name?: string;
  /** The settings that all cells share. Default: one master and one agent on this machine. */
  readonly cluster?: Partial<ClusterSettings>;
  /** What varies. Each combination of values is a cell, with its own cluster. */
  readonly axes: Axes;
  /** Further cells, each with a value for every axis. */
  readonly include?: readonly CellPattern[];
  /** Drops every cell that matches one of these. */
  readonly exclude?: readonly CellPattern[];
  /** What runs against each cluster. */
  readonly test: TestSettings;
}

/** The name of an axis: `drill`, a key of the cluster, or a path such as `agents[0].version` or `agents.*.image`. */
export type AxisName = "drill" | VariableKey | `${VariableKey}${"." | "["}${string}`;

/** @inline */
type VariableKey = Exclude<keyof ClusterSettings, "name" | "target">;

/** The values of each axis. Any other {@link AxisName} is a key too. */
export type Axes = {
  /** Versions such as `"1.11.0"`, ranges such as `">=1.8 latest-patch"`, or builds of your own. */
  readonly mesos?: string | VersionRange | readonly (string | VersionRange | MesosBuild)[];
  /** The fault to cause during the test. */
  readonly drill?: readonly (DrillName | "none")[];
  /** `fast` shortens Mesos' timeouts. */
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
  /** Whether it covers release candidates. Default: `exclude`. */
  readonly rc?: "include" | "exclude";
  /** Whether it covers Clusterd's releases. Default: `exclude`. */
  readonly clusterd?: "include" | "exclude";
}

/** The test of a matrix. It finds its cluster in variables such as `MESOS_MATRIX_MASTER`, and passes by exiting with 0. */
export interface TestSettings {
  /** The program and its arguments, such as `["npm", "test"]`. No shell reads them. */
  readonly command: readonly string[];
  /** A command that runs once, before any cluster is created. */
  readonly build?: readonly string[];
  /** The Docker image to run the command in, or how to build it. By default, the command runs on this machine. */
  readonly image?: string | { readonly build: string | ContainerBuild };
  /** Default: `"10m"`. */
  readonly timeout?: Duration;
  /** A pattern for the JUnit files that the test writes below `MESOS_MATRIX_OUT`. */
  readonly junit?: string;
  /** Whether two tests can run in this folder at once. Default: true. */
  readonly parallel?: boolean;
  /** Whether the test is expected to register a framework. Default: true. */
  readonly framework?: boolean;
  /** What happens if a test passes without having tested its cluster. Default: `warn`. */
  readonly untested?: "fail" | "warn";
  /** Whether to record the messages between the test and Mesos. Default: true. */
  readonly record?: boolean;
  /** The variables and labels whose values may appear in records and reports. */
  readonly show?: readonly string[];
  /** Upgrades the cluster while the test runs, by default after `"5s"`. */
  readonly upgrade?: { readonly to: string | MesosBuild; readonly after?: Duration };
  /** A fault to cause while the test runs. */
  readonly drill?: DrillName | TestDrillSettings;
  /** Further variables. A value can contain `${MESOS_MATRIX_MASTER}` and the like. */
  readonly env?: Environment;
  /** The folders and files that the test's `image` gets from this machine. */
  readonly mounts?: readonly Mount[];
}

/** A fault during a matrix's test (docs/drills.md). Durations have a unit, such as `"20s"`. */
export interface TestDrillSettings {
  /** Required unless the matrix has a `drill` axis. */
  readonly name?: DrillName;
  /** What the fault waits for. `every` makes a cell for each message. Default: `task`. */
  readonly when?: DrillMoment | "every" | DrillMessage;
  /** The delay between that moment and the fault. Default: none. */
  readonly after?: Duration;
  /** How long the fault lasts. Default: until it has taken effect. */
  readonly for?: Duration;
  /** How long the recovery may take. Default: `"90s"`. */
  readonly recovery?: Duration;
  /** The claims and differences that must not fail the drill. */
  readonly waive?: readonly (ClaimId | DifferenceKind)[];
  /** How often the scheduler runs each piece of work. Default: `exactly-once`. */
  readonly guarantee?: Guarantee;
  /** The container that `scheduler-dies` kills. Default: `scheduler`. */
  readonly container?: string;
}

/** One call or one event of the scheduler API. */
export interface DrillMessage {
  /** Such as `ACCEPT`. */
  readonly call?: string;
  /** Such as `UPDATE`. */
  readonly event?: string;
  /** The task's state in an `UPDATE` or `ACKNOWLEDGE`, such as `TASK_RUNNING`. */
  readonly state?: string;
  /** Which of the matching messages. Default: 1. */
  readonly occurrence?: number;
  /** When the fault begins. Default: `before` an event or a lost message is delivered, and `after` a call. */
  readonly delivery?: "before" | "after";
}
