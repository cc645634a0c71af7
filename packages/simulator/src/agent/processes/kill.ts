import { taskHas } from "../../releases/task-life";
import { isTerminal } from "../../wire/messages";
import type { AgentStep, Executor, Run } from "../model";
import { killUndelivered } from "../executors/undelivered";
import { report, retire } from "../updates";

/** Time a task has between SIGTERM and SIGKILL. Source: DEFAULT_KILL_POLICY in src/launcher/executor.cpp. */
const GRACE_MS = 3_000;

/** Ends a task of the agent's own executors: SIGTERM now, SIGKILL after the grace period. */
export function kill(step: AgentStep, run: Run, graceMs: number | undefined): void {
  if (isTerminal(run.state)) return;
  if (run.pid === undefined && run.state === "TASK_STAGING") {
    killUndelivered(step, run);
    afterEnd(step, run);
    return;
  }
  const grace = graceOf(step, run, graceMs);
  if (run.killBy !== undefined) {
    hurry(run, grace);
    return;
  }
  run.killedAt = step.now;
  run.killBy = step.now + grace;
  delete run.health;
  delete run.check;
  delete run.completeBy;
  step.change(run.executor);
  if (run.pid === undefined) return;
  if (run.timedOut !== true && run.framework.capabilities.some(({ type }) => type === "TASK_KILLING_STATE"))
    report(step, run, "TASK_KILLING");
  step.effects.push({ kind: "signal", key: run.key, signal: "SIGTERM" });
}

/** A task that is dying may be given less time by another kill, never more; in a group the first one counts. */
function hurry(run: Run, grace: number): void {
  if (run.executor.kind === "default" || run.killBy === undefined || run.killedAt === undefined) return;
  if (Number.isFinite(run.killBy)) run.killBy = Math.min(run.killBy, run.killedAt + grace);
}

/** Milliseconds between SIGTERM and SIGKILL, by the call's policy or the task's. */
function graceOf({ state }: AgentStep, { executor, task }: Run, graceMs: number | undefined): number {
  const { tag } = state.config;
  if (executor.kind === "default" && !taskHas("groupKillPolicy", tag)) return 0;
  if (!taskHas("killPolicy", tag)) return GRACE_MS;
  const policy = task.kill_policy?.grace_period?.nanoseconds;
  return graceMs ?? (policy === undefined ? GRACE_MS : policy / 1e6);
}

/** Ends tasks that ran longer than they may. */
export function endOverdue(step: AgentStep): void {
  for (const run of step.state.runs.values()) {
    if (run.completeBy === undefined || run.completeBy > step.now) continue;
    run.timedOut = true;
    step.log(`Killing task ${run.task.task_id.value}, which exceeded its maximum completion time`);
    kill(step, run, 0);
  }
}

/** Ends an executor of the agent's own with its tasks. */
export function killAll(step: AgentStep, executor: Executor): void {
  for (const run of [...executor.tasks.values()]) kill(step, run, undefined);
}

/** One failed or killed task ends its group; an executor of the agent's own ends with its last task. */
export function afterEnd(step: AgentStep, run: Run): void {
  const { executor } = run;
  if (run.state === "TASK_FAILED" || run.state === "TASK_KILLED") {
    for (const key of run.group) {
      const other = step.state.runs.get(key);
      if (other !== undefined && other !== run) kill(step, other, undefined);
    }
  }
  if ([...executor.tasks.values()].every(({ state }) => isTerminal(state))) retire(step, executor, 0);
}
