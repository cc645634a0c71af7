import { maintenanceHas } from "../releases/maintenance";
import type { DrainConfig } from "../protocol";
import { killCustom } from "./executors/custom-executors";
import type { AgentStep, Run } from "./model";
import { kill } from "./processes/kill";

/** The leader has the agent drained: its tasks are killed, new ones refused until it is done. Source: Slave::drain in src/slave/slave.cpp. */
export function drain(step: AgentStep, config: DrainConfig): void {
  const { state, now } = step;
  if (state.executors.size === 0 && maintenanceHas("idleAgentsAreDrained", state.config.tag)) {
    step.log("Nothing runs here: draining is already complete");
    return;
  }
  step.log(`Initiating drain with DrainConfig ${JSON.stringify(config)}`);
  state.drain = { config, startedAt: now };
  step.effects.push({ kind: "keep-drain", config });
  for (const run of [...state.runs.values()]) killTask(step, run, graceMs(run, config));
}

/** Kills a task, whatever its executor. */
export function killTask(step: AgentStep, run: Run, grace: number | undefined): void {
  if (run.executor.kind === "custom") killCustom(step, run, grace);
  else kill(step, run, grace);
}

/** The grace period in place of the task's own, which may be shorter. */
function graceMs({ task }: Run, { max_grace_period: max }: DrainConfig): number | undefined {
  if (max === undefined) return undefined;
  const own = task.kill_policy?.grace_period?.nanoseconds;
  return own === undefined || max.nanoseconds < own ? max.nanoseconds / 1e6 : undefined;
}
