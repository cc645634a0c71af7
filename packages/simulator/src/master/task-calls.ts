import { schedulerHas } from "../releases/scheduler-wire";
import { isTerminal, type SchedulerCall, type TaskState } from "../wire/messages";
import { hasCapability, taskKey, type Framework, type Task } from "./model";
import type { Step } from "./step";
import { masterStatus, moveToCompleted, sendStatus } from "./tasks";

/** ACKNOWLEDGE: told to the agent; after a terminal update the task is completed. */
export function acknowledge(
  step: Step,
  framework: Framework,
  call: NonNullable<SchedulerCall["acknowledge"]>,
): void {
  const agent = step.state.agents.get(call.agent_id.value);
  if (agent?.connected !== true) {
    const why = agent === undefined ? "not registered" : "disconnected";
    const task = call.task_id.value;
    step.log(`Cannot acknowledge an update of task ${task}: agent ${call.agent_id.value} is ${why}`);
    return;
  }
  const task = agent.tasks.get(taskKey(framework.id, call.task_id.value));
  const last = task?.forwarded;
  if (task !== undefined && last?.uuid === call.uuid && isTerminal(last.state)) {
    moveToCompleted(step, task);
  }
  step.tell(agent, {
    kind: "acknowledge",
    frameworkId: framework.id,
    taskId: call.task_id.value,
    uuid: call.uuid,
  });
}

/** KILL: told to the agent, now or when it is back; an unknown task is answered as by RECONCILE. */
export function kill(step: Step, framework: Framework, call: NonNullable<SchedulerCall["kill"]>): void {
  const taskId = call.task_id.value;
  const task = framework.tasks.get(taskId);
  if (task === undefined) {
    reconcile(step, framework, { tasks: [call] });
    return;
  }
  const agent = step.state.agents.get(task.agentId);
  if (agent === undefined || (call.agent_id !== undefined && call.agent_id.value !== task.agentId)) return;
  agent.killed.add(taskKey(framework.id, taskId));
  const grace = call.kill_policy?.grace_period?.nanoseconds;
  step.tell(agent, {
    kind: "kill",
    frameworkId: framework.id,
    taskId,
    ...(grace === undefined ? {} : { graceMs: grace / 1e6 }),
  });
}

/** RECONCILE: the latest state of the named tasks, or of all. Source: Master::reconcile in src/master/master.cpp. */
export function reconcile(
  step: Step,
  framework: Framework,
  call: NonNullable<SchedulerCall["reconcile"]>,
): void {
  if (call.tasks.length === 0) {
    for (const task of framework.tasks.values()) sendLatest(step, framework, task);
    return;
  }
  for (const { task_id, agent_id } of call.tasks) {
    const task = framework.tasks.get(task_id.value);
    if (task !== undefined) sendLatest(step, framework, task);
    else reconcileUnknown(step, framework, task_id.value, agent_id?.value);
  }
}

function sendLatest(step: Step, framework: Framework, task: Task): void {
  const status = masterStatus(step, {
    taskId: task.info.task_id.value,
    agentId: task.agentId,
    state: task.forwarded?.state ?? task.state,
    message: "Reconciliation: Latest task state",
    reason: "REASON_RECONCILIATION",
    known: task,
  });
  sendStatus(step, framework, status);
}

function reconcileUnknown(
  step: Step,
  framework: Framework,
  taskId: string,
  agentId: string | undefined,
): void {
  const { agents, gone, operator, recovered, unreachable } = step.state;
  const { tag } = step.state.config;
  const stillOut = agentId === undefined ? recovered.size > 0 : recovered.has(agentId);
  if (stillOut) return;
  const [state, message]: [TaskState, string] =
    agentId !== undefined && agents.has(agentId)
      ? [
          schedulerHas("tellsGoneTasks", tag) ? "TASK_GONE" : "TASK_UNKNOWN",
          `Reconciliation: Task is unknown to the ${schedulerHas("wordAgent", tag) ? "agent" : "slave"}`,
        ]
      : agentId !== undefined && unreachable.has(agentId) && schedulerHas("saysUnreachable", tag)
        ? ["TASK_UNREACHABLE", "Reconciliation: Task is unreachable"]
        : agentId !== undefined && gone.has(agentId) && !operator.leaving.has(agentId)
          ? ["TASK_GONE_BY_OPERATOR", "Reconciliation: Task is gone"]
          : ["TASK_UNKNOWN", "Reconciliation: Task is unknown"];
  const aware = hasCapability(framework, "PARTITION_AWARE");
  sendStatus(
    step,
    framework,
    masterStatus(step, {
      taskId,
      agentId,
      state: aware ? state : "TASK_LOST",
      message,
      reason: "REASON_RECONCILIATION",
      unreachableAt: state === "TASK_UNREACHABLE" ? unreachable.get(agentId ?? "")?.at : undefined,
    }),
  );
}
