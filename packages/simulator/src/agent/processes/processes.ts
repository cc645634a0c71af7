import { taskHas } from "../../releases/task-life";
import { sendsTaskStarting } from "../../releases/wire";
import { isTerminal, type TaskState } from "../../wire/messages";
import { startChecks } from "../checks";
import { failExecutor } from "../launch";
import type { AgentStep, Executor, Run } from "../model";
import { complete, dropFramework, report, retire } from "../updates";
import { afterEnd } from "./kill";

/** How a process ended; both null where nobody saw it. */
export interface Exit {
  readonly code: number | null;
  readonly signal: string | null;
}

/** A task's process runs; one that an earlier life started goes on. */
export function started(step: AgentStep, run: Run, pid: number): void {
  run.pid = pid;
  run.executor.pid ??= pid;
  step.change(run.executor);
  if (isTerminal(run.state)) {
    step.effects.push({ kind: "signal", key: run.key, signal: "SIGKILL" });
    return;
  }
  if (run.state === "TASK_STAGING") {
    if (sendsTaskStarting(step.state.config.tag)) report(step, run, "TASK_STARTING");
    report(step, run, "TASK_RUNNING");
    const limit = run.task.max_completion_time?.nanoseconds ?? 0;
    if (limit > 0 && taskHas("maxCompletionTime", step.state.config.tag)) {
      run.completeBy = step.now + limit / 1e6;
    }
  }
  if (run.killBy === undefined) startChecks(step, run);
  else {
    const signal = Number.isFinite(run.killBy) ? "SIGTERM" : "SIGKILL";
    step.effects.push({ kind: "signal", key: run.key, signal });
  }
}

/** A task's process could not be started. */
export function notStarted(step: AgentStep, run: Run, why: string): void {
  if (run.executor.kind === "command") failExecutor(step, run.executor, why);
  else {
    report(step, run, "TASK_FAILED", { message: `Failed to launch container: ${why}` });
    afterEnd(step, run);
  }
}

/** A task's process ended. */
export function exited(step: AgentStep, run: Run, exit: Exit): void {
  const asked = run.killBy !== undefined;
  delete run.killBy;
  if (isTerminal(run.state)) return;
  const { code, signal } = exit;
  if (code === null && signal === null) {
    report(step, run, "TASK_FAILED", {
      message: "Executor terminated",
      reason: "REASON_EXECUTOR_TERMINATED",
      source: "SOURCE_SLAVE",
    });
  } else {
    const message =
      signal === null
        ? `Command exited with status ${code ?? 0}`
        : `Command terminated with signal ${signalName(signal)}`;
    report(step, run, run.timedOut === true ? "TASK_FAILED" : endOf(step, asked, code), {
      message,
      ...(run.timedOut === true ? { reason: "REASON_MAX_COMPLETION_TIME_REACHED" } : {}),
      ...(run.unhealthy === true ? { healthy: false } : {}),
    });
  }
  afterEnd(step, run);
}

/** Source: CommandExecutor::reaped in src/launcher/executor.cpp. */
function endOf({ state }: AgentStep, killed: boolean, code: number | null): TaskState {
  if (killed && (code !== 0 || taskHas("killedWins", state.config.tag))) return "TASK_KILLED";
  return code === 0 ? "TASK_FINISHED" : "TASK_FAILED";
}

/** The framework is gone, and nobody is left to acknowledge: records go at once, processes have their time to end. */
export function shutDownFramework(step: AgentStep, frameworkId: string): void {
  const { state } = step;
  dropFramework(state, frameworkId);
  for (const executor of [...state.executors.values()]) {
    if (executor.frameworkId !== frameworkId) continue;
    if (executor.kind === "custom" && executor.state !== "TERMINATED") shutDown(step, executor);
    for (const run of [...executor.tasks.values()]) {
      const ended = isTerminal(run.state);
      complete(step, run);
      if (ended) continue;
      run.state = "TASK_KILLED";
      if (executor.kind === "custom") continue;
      step.effects.push({ kind: "signal", key: run.key, signal: "SIGTERM" });
      state.doomed.set(run.key, step.now + shutdownMs(step));
    }
    if (executor.kind !== "custom") retire(step, executor, -1);
  }
}

/** What an executor of the agent's own leaves its tasks of its own time. Source: shutdown in src/launcher/executor.cpp. */
function shutdownMs({ state }: AgentStep): number {
  return Math.max(0, state.config.executorShutdownGraceMs - 2_000);
}

/** Asks a custom executor to end; it is killed where it does not within its grace period. */
export function shutDown(step: AgentStep, executor: Executor): void {
  const own = executor.info.shutdown_grace_period?.nanoseconds;
  executor.state = "TERMINATING";
  delete executor.registerBy;
  executor.killBy = step.now + (own === undefined ? step.state.config.executorShutdownGraceMs : own / 1e6);
  step.tell(executor, { type: "SHUTDOWN" });
  step.change(executor);
}

/** Kills what did not end within its grace period. */
export function killOverdue(step: AgentStep): void {
  const { doomed } = step.state;
  for (const [key, killBy] of [...doomed]) {
    if (killBy > step.now) continue;
    step.effects.push({ kind: "signal", key, signal: "SIGKILL" });
    doomed.delete(key);
  }
  for (const { key, killBy } of overdue(step)) {
    step.effects.push({ kind: "signal", key, signal: "SIGKILL" });
    const held = step.state.runs.get(key) ?? step.state.executors.get(key);
    if (held !== undefined && killBy !== undefined) held.killBy = Number.POSITIVE_INFINITY;
  }
}

function overdue({ state, now }: AgentStep): readonly (Run | Executor)[] {
  return [...state.runs.values(), ...state.executors.values()].filter(
    ({ killBy }) => killBy !== undefined && killBy <= now,
  );
}

/** Names as strsignal has them for the signals that end tasks in practice. */
function signalName(signal: string): string {
  const names: Readonly<Record<string, string>> = {
    SIGTERM: "Terminated",
    SIGKILL: "Killed",
    SIGINT: "Interrupt",
    SIGSEGV: "Segmentation fault",
    SIGABRT: "Aborted",
  };
  return names[signal] ?? signal;
}
