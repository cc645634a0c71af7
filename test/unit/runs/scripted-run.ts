// Whole runs on the fake machine. A script takes the place of each worker, so no cluster is started.
import assert from "node:assert/strict";
import { mock } from "node:test";
import { setImmediate as tick } from "node:timers/promises";
import * as engineEvents from "../../../automation/observation/evidence/engine-events";
import type { RunReport } from "../../../automation/report/run-report";
import { outcomeOf } from "../../../automation/runs/cell/judge";
import type { RunEvent } from "../../../automation/runs/events";
import { runMatrixSpec } from "../../../automation/runs/run";
import type { RunnerOptions } from "../../../automation/runs/run-options";
import { WorkerPool } from "../../../automation/worker/pool";
import type { CellJob, Phase, Progress } from "../../../automation/worker/protocol";
import type { CellLink } from "../../../automation/worker/spawn";
import * as changes from "../../../core/change/change";
import * as images from "../../../core/images/resolve";
import type { MatrixSpec } from "../../../core/model/spec/spec";
import { planCluster } from "../../../core/plan/cluster";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import * as plugins from "../../../core/pulumi/plugins";
import * as processes from "../../../core/system/leftover-processes";
import { verifiedMatrixFile } from "../../helpers/matrix-file";
import { replace } from "../../helpers/replace";
import { matrix } from "../config/problems";
import { useSharedHosts } from "../hosts/shared-hosts";
import { factsOf, plain } from "./attempt-facts";

export const passed = outcomeOf(factsOf(), plain);
export const failed = outcomeOf(factsOf({ code: 1 }), plain);

export interface Worker extends CellLink {
  readonly job: CellJob;
  readonly enter: (phase: Phase) => void;
  readonly killed: AbortSignal;
}

/** Returns the worker's answer, or the signal of which it dies. With neither, the runner must kill it. */
export type Script = (worker: Worker) => unknown;

/** Changes to a matrix of one cell, and the run's options. */
export type Setting = Parameters<typeof verifiedMatrixFile>[0] & RunnerOptions & { readonly file?: object };

/** Most tests share a few files, and parsing one is a tenth of a run. */
const parsed = new Map<string, MatrixSpec>();

export function useScriptedRun() {
  const machines = useSharedHosts();
  const events: RunEvent[] = [];
  /** The clusters whose leftover processes the runner has ended. */
  const ended: string[] = [];

  beforeEach(() => {
    events.length = ended.length = 0;
    replace(plugins, "installPlugins", () => undefined);
    replace(images, "resolveImages", (spec) => Promise.resolve(unresolvedInputs(spec).images));
    replace(changes, "planChange", (spec, options) => {
      const plan = planCluster(spec, { ...unresolvedInputs(spec), images: options.images! });
      return Promise.resolve({ after: { spec, plan } });
    });
    replace(engineEvents, "listenToEngine", () => ({ stop: () => undefined }));
    replace(processes, "endLeftoverProcesses", (cluster) => (ended.push(cluster), {}));
    replace(processes, "endSparedProcesses", () => undefined);
    replace(WorkerPool.prototype, "addSpare", () => undefined);
    replace(process, "availableMemory", () => 2 ** 36);
    // A probe of an engine succeeds.
    machines.on(/docker create/, { stdout: "id\n" });
    machines.on(/docker (?:start|rm) .*mesos-matrix-probe/, {});
  });

  /** @param scripts one for each worker, in the order in which they start */
  async function withWorkers<T>(scripts: readonly Script[], work: () => Promise<T>): Promise<T> {
    const waiting = [...scripts];
    const errors: unknown[] = [];
    const start = (job: CellJob, _log: string, onProgress: (news: Progress) => void, link: CellLink) => {
      const end = Promise.withResolvers();
      const killed = new AbortController();
      const enter = (phase: Phase): void => onProgress({ kind: "progress", phase, text: "" });
      const perform = async (): Promise<void> => {
        await tick();
        const answer = await waiting.shift()!({ ...link, job, enter, killed: killed.signal });
        if (answer === undefined) assert.ok(await tick().then(() => killed.signal.aborted), "not killed");
        end.resolve(typeof answer === "object" ? { answer } : { died: answer, killed: false });
      };
      perform().catch((error: unknown) => end.resolve({ answer: passed, error: errors.push(error) }));
      const kill = (): void => {
        killed.abort();
        end.resolve({ died: "SIGKILL", killed: true });
      };
      return { ended: end.promise, abort: () => undefined, kill };
    };
    const starts = mock.method(WorkerPool.prototype, "start", start as never);
    const result = await work().finally(() => starts.mock.restore());
    if (errors.length > 0) throw errors[0];
    assert.equal(waiting.length, 0, "fewer workers have started than expected");
    return result;
  }

  function run(scripts: readonly Script[], setting: Setting = {}): Promise<RunReport> {
    const usual = { out: machines.at("out"), concurrency: 1, lookAhead: "never" } as const;
    const options = { ...usual, ...setting, onEvent: (event: RunEvent) => events.push(event) };
    const spec = parsed.getOrInsertComputed(fileWith(setting), matrix);
    return withWorkers(scripts, () => runMatrixSpec(spec, options));
  }

  return { machines, events, ended, run, withWorkers };
}

export function fileWith(setting: Setting): string {
  const text = verifiedMatrixFile({
    command: ["true"],
    ...setting,
    test: { record: false, ...setting.test },
  });
  return JSON.stringify({ ...JSON.parse(text), ...setting.file });
}
