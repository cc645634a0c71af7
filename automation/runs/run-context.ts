import { setMaxListeners } from "node:events";
import * as path from "node:path";
import type { MatrixSpec, RunOnSpec } from "../../core/model/spec/spec";
import { PreconditionError } from "../../core/base/errors";
import { keyedFilter, newRedactionKey } from "../../core/redaction/redact";
import type { SecretFilter } from "../../core/redaction/filter";
import type { BaselineFacts } from "../drills/claims/baseline-facts";
import { setPulumiEnvironment } from "../../core/pulumi/environment";
import type { CellResult } from "../report/run-report";
import { LockedError, takeLock, type Lock } from "../../core/system/lock-file";
import { newRunId } from "../../core/system/names";
import { WorkerPool } from "../worker/pool";
import type { RunEvent } from "./events";
import { basicsOf } from "./results/cell-basics";
import { RunRecord } from "./results/run-record";
import { steadyClock } from "./results/timeline";
import { hadFramework } from "./results/verdicts";
import { withDefaults, type RunnerOptions, type RunSettings } from "./run-options";
import { chooseCells, type ChosenCell } from "./selection/selection";
import { runProgram } from "../../core/system/program";
import { hasDockerTasks } from "../../core/model/spec/nodes";
import { machinesOf } from "../../core/config/targets/run-on";
import { CloudPools } from "./machines/cloud-pools";
import { RunSources } from "./prepare/run-sources";

/** The context that every phase of a run gets. */
export interface Run {
  readonly id: string;
  readonly matrix: MatrixSpec;
  readonly options: RunSettings;
  /** The machines that run the cells. Undefined for this one. */
  readonly runOn: RunOnSpec | undefined;
  readonly cloud: CloudPools;
  /** The commit of the project under test. */
  readonly project: CellResult["project"];
  /** The cells of this shard. A sweep is still one cell. */
  readonly cells: readonly ChosenCell[];
  /** Collects the results, and writes the reports. */
  readonly record: RunRecord;
  /** That record, and the baselines' own if there are any. */
  readonly records: RunRecord[];
  /** The unfiltered facts of each baseline's last attempt, by the cell's name. */
  readonly baselineFacts: Map<string, BaselineFacts | undefined>;
  readonly sources: RunSources;
  /** Takes over the values that each cell learns to hide. */
  readonly filter: SecretFilter;
  /** The key for the marks of hidden values. It must never be written. */
  readonly key: string;
  readonly workers: WorkerPool;
  /** Aborts once the test has had a framework, in any cell or attempt. */
  readonly frameworkSeen: AbortController;
  readonly emit: (event: RunEvent) => void;
  readonly note: (text: string) => void;
}

/**
 * Creates a run's folder, with a first report. Disposing of the run ends its workers and unlocks the output folder.
 * @throws ConfigError if no cell is selected, or the cells cannot run on `runOn`; the folder is then not created
 * @throws PreconditionError if the output folder is in use or not writable
 */
export async function openRun(matrix: MatrixSpec, given: RunnerOptions): Promise<Run & AsyncDisposable> {
  setPulumiEnvironment();
  const options = withDefaults(given);
  const { cells, total } = chooseCells(matrix, options.select);
  const runOn = machinesOf({ ...matrix, cells: cells.map(({ cell }) => cell) }, options.runOn);
  const id = newRunId();
  // Look at the project before `test.build` can change it.
  const project = await projectCommit(process.cwd());
  const builtImages =
    runOn !== undefined &&
    matrix.test.build !== undefined &&
    cells.some(({ cell }) => hasDockerTasks(cell.cluster))
      ? await (await import("../../core/images/task-images.js")).watchLocalTags()
      : undefined;
  const lock = lockFolder(options.out, `run ${id} of ${matrix.name}`);
  let record: RunRecord;
  try {
    const out = path.join(options.out, id);
    options.onFolder?.(out);
    const { strict, earlier, confirm } = options;
    const { untested } = matrix.test;
    const basics = cells.map((cell) => basicsOf(cell, matrix, { id, project }));
    const about = { run: id, matrix: matrix.name, out, cells: basics, total };
    record = new RunRecord({ ...about, strict, untested, earlier, confirm }, steadyClock);
  } catch (error) {
    lock?.release();
    throw error;
  }
  const key = newRedactionKey();
  const workers = new WorkerPool();
  const sources = new RunSources(options.signal, builtImages);
  const frameworkSeen = new AbortController();
  // Every running cell listens.
  setMaxListeners(0, frameworkSeen.signal);
  if (options.earlier.some(hadFramework)) frameworkSeen.abort();
  return {
    ...{ id, matrix, options, project, cells, record, records: [record], key, workers, frameworkSeen },
    runOn,
    cloud: options.cloudPools ?? new CloudPools(),
    baselineFacts: new Map(),
    sources,
    filter: keyedFilter(key, matrix.test.show),
    emit: options.onEvent,
    note: (text) => options.onEvent({ kind: "note", text }),
    [Symbol.asyncDispose]: async () => {
      lock?.release();
      await sources[Symbol.asyncDispose]();
      await workers.close();
    },
  };
}

/** Locks the output folder, so that no other run changes the earlier results while this run uses them. */
function lockFolder(folder: string, work: string): Lock | undefined {
  try {
    return takeLock(path.join(folder, ".lock"), work);
  } catch (error) {
    // Ignore other errors, such as an unwritable folder. They surface when the first report is written.
    if (!(error instanceof LockedError)) return undefined;
    throw new PreconditionError(
      `another run is using ${folder}: ${error.message}\nwait until it finishes, or give this run a folder of its own with --out`,
      { cause: error },
    );
  }
}

/**
 * Returns the commit of the git repository that contains a folder, or undefined if git cannot tell. As in
 * `git describe --dirty`, untracked files do not count as changes, because a CI job creates some of its own.
 */
async function projectCommit(folder: string): Promise<CellResult["project"]> {
  // Refreshing the index would write to the repository, and wake watch mode.
  const status = ["--no-optional-locks", "status", "--porcelain=v2", "--branch", "--untracked-files=no"];
  const { code, stdout } = await runProgram("git", ["-C", folder, ...status], { timeout: 30 });
  const commit = /^# branch\.oid ([0-9a-f]+)$/m.exec(stdout)?.[1];
  return code === 0 && commit !== undefined ? { commit, changed: /^[^#\n]/m.test(stdout) } : undefined;
}
