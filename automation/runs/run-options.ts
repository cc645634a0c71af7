import * as path from "node:path";
import type { CellResult } from "../report/report-types.generated";
import { defaultOut } from "../../core/system/paths";
import type { RunEvent } from "./events";
import type { CloudPools } from "./machines/cloud-pools";
import type { Timings } from "./scheduling/order";
import type { Selection } from "./selection/selection";
import type { TargetSpec } from "../../core/model/spec/spec";
import { defaultIdleTimeout } from "../../core/records/warm-record";

/** When a run works ahead of its tests: if processors are idle, even if none is, or not at all. */
export type LookAhead = "auto" | "always" | "never";

/** A run's options, with those that only our own commands and tests pass. */
export interface RunnerOptions extends PublicRunOptions {
  /** How many times a cell that did not pass is retried, on a new or reset cluster. */
  readonly retries?: number;
  readonly onEvent?: (event: RunEvent) => void;
  /** The cloud machines of a command that runs several matrices. The caller closes them. */
  readonly cloudPools?: CloudPools;
  /** Overrides the matrix's `runOn`. */
  readonly runOn?: TargetSpec | undefined;
  /** The command that repeats the run with a retry. Reports show it beside a lead. */
  readonly confirm?: string | undefined;
  /** The display names of cells that start before all others. */
  readonly first?: ReadonlySet<string>;
  /**
   * Earlier results of the same test, for a run that repeats only some cells. If one of them had a framework, a cell
   * that passes without one is marked as untested.
   * @default the cells of `select.failedIn`
   */
  readonly earlier?: readonly CellResult[];
  /** The module whose `makeHosts` creates the machines for `target: gcp`. Only tests override it. */
  readonly hostsProgram?: string;
  /** Called with the run's own folder, before anything is written to it. */
  readonly onFolder?: ((folder: string) => void) | undefined;
  /** Called when `test.build` has succeeded. The run waits for it before reading the files that the matrix names. */
  readonly onBuilt?: () => Promise<void>;
  /**
   * When this signal aborts, the run stops the running tests and skips the cells that have not started.
   * Clusters that are being created are allowed to finish starting.
   */
  readonly superseded?: AbortSignal;
  /** When this signal aborts, the run stops immediately, without cleaning up. */
  readonly giveUp?: AbortSignal;
}

/** The options that the library offers to scripts. */
export interface PublicRunOptions {
  /**
   * Which cells to run.
   * @default all
   */
  readonly select?: Selection;
  /**
   * How many tests run at once. `auto` runs one per CPU of the machines. Fewer run if there is not enough free memory.
   * @default "auto"
   */
  readonly concurrency?: number | "auto";
  /**
   * When the next cells' images and clusters are prepared while tests run. `auto` needs idle processors. With `never`, a
   * cell starts only when an earlier one's cluster is gone.
   * @default "auto"
   */
  readonly lookAhead?: LookAhead | undefined;
  /**
   * The cells' seconds by `displayName`, used to start the slowest cells first.
   * @default the matrix's order
   */
  readonly timings?: Timings;
  /**
   * Which clusters to keep after their cells finish.
   * @default "never"
   */
  readonly keep?: "never" | "on-failure" | "always";
  /**
   * Whether to reset each cell's cluster and keep it for the next run of that cell. Not for clusters that span hosts.
   * @default false
   */
  readonly reuse?: boolean;
  /**
   * How many seconds an unused cluster is kept if `reuse` is set.
   * @default 30 minutes
   */
  readonly idleTimeout?: number | undefined;
  /**
   * Whether to stop starting new cells after a cell does not pass. Running cells still finish.
   * @default false
   */
  readonly failFast?: boolean;
  /**
   * Whether the run also fails for a flaky cell, and for any combination that a compatibility rule refuses.
   * @default false
   */
  readonly strict?: boolean;
  /**
   * Whether to check registries again for images that the engine already has.
   * @default false
   */
  readonly refreshImages?: boolean;
  /**
   * The output folder, which gets one subfolder per run.
   * @default ".mesos-matrix/runs"
   */
  readonly out?: string;
  /**
   * When this signal aborts, the run stops starting cells, cleans up and reports.
   * @default none
   */
  readonly signal?: AbortSignal;
}

type WithoutDefault = "cloudPools" | "runOn" | "confirm" | "hostsProgram" | "onFolder" | "onBuilt";

/** A run's options, with their defaults. */
export type RunSettings = Pick<RunnerOptions, WithoutDefault> & {
  readonly [Key in Exclude<keyof RunnerOptions, WithoutDefault>]: NonNullable<RunnerOptions[Key]>;
};

export function withDefaults(options: RunnerOptions): RunSettings {
  const never = new AbortController().signal;
  return {
    ...options,
    select: options.select ?? {},
    concurrency: options.concurrency ?? "auto",
    lookAhead: options.lookAhead ?? "auto",
    timings: options.timings ?? new Map<string, number>(),
    first: options.first ?? new Set<string>(),
    retries: options.retries ?? 0,
    keep: options.keep ?? "never",
    reuse: options.reuse ?? false,
    idleTimeout: options.idleTimeout ?? defaultIdleTimeout,
    failFast: options.failFast ?? false,
    strict: options.strict ?? false,
    earlier: options.earlier ?? options.select?.failedIn?.cells ?? [],
    refreshImages: options.refreshImages ?? false,
    out: path.resolve(options.out ?? defaultOut),
    onEvent: options.onEvent ?? (() => undefined),
    signal: options.signal ?? never,
    superseded: options.superseded ?? never,
    giveUp: options.giveUp ?? never,
  };
}
