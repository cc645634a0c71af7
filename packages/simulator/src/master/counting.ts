import type { SchedulerCall, TaskStatus } from "../wire/messages";
import { frameworkKey, type Framework } from "./model";
import type { Step } from "./step";

/** A framework's own counters of one call; SUBSCRIBE is counted once the framework is known. */
export function countCall(step: Step, framework: Framework, call: SchedulerCall): void {
  const prefix = frameworkKey(framework);
  step.count(`${prefix}calls`);
  step.count(`${prefix}calls/${(call.type ?? "").toLowerCase()}`);
  if (call.type === "DECLINE") step.count(`${prefix}offers/declined`, call.decline?.offer_ids.length ?? 0);
  if (call.type !== "ACCEPT" || call.accept === undefined) return;
  const { offer_ids, operations } = call.accept;
  const valid = offer_ids.filter(({ value }) => step.state.offers.has(value)).length;
  // An ACCEPT without operations is a DECLINE under another name.
  step.count(`${prefix}offers/${operations.length === 0 ? "declined" : "accepted"}`, valid);
  for (const { type } of operations) {
    step.count(`${prefix}operations`);
    step.count(`${prefix}operations/${(type ?? "unknown").toLowerCase()}`);
  }
}

/** A task that ended, by the word of an agent or of the master. */
export function countEnd(step: Step, frameworkId: string, status: TaskStatus): void {
  const state = status.state.toLowerCase();
  step.count(`master/${state.replace("task_", "tasks_")}`);
  if (status.reason !== undefined) {
    // Metrics kept the names that reasons had before v1.
    const reason = status.reason.toLowerCase().replace("reason_agent_", "reason_slave_");
    step.count(`master/${state}/${status.source.toLowerCase()}/${reason}`);
  }
  const framework = step.state.frameworks.get(frameworkId);
  if (framework !== undefined) step.count(`${frameworkKey(framework)}tasks/terminal/${state}`);
}

/** A framework that even the completed ones no longer hold has no metrics. */
export function dropCounters(step: Step, framework: Framework): void {
  for (const key of [...step.state.counters.keys()]) {
    if (key.startsWith(frameworkKey(framework))) step.state.counters.delete(key);
  }
}
