import { advise } from "../../../core/base/advice";
import { marathonFailover } from "../../../core/mesos/services/marathon-exit-codes";
import { deployedPlan } from "../../../core/inventory/deployed";
import { requireHoldable } from "../../../core/records/holds/hold";
import { killNode } from "../../operations/kill";
import type { Interruption } from "../../terminal/interruption";
import { answer, commandCaller, warn } from "../messages";

export interface KillCommandOptions {
  readonly whenTaskRuns?: boolean;
  readonly json?: boolean;
}

/**
 * `mesos-matrix kill NAME leader|NODE`: kills the node to simulate a crash, then restarts it. If the node is the
 * leading master, the restart waits until another master has taken over. Exits with 4 if no master takes over, or
 * if the user asked to wait for a task and no task ran.
 */
export async function killCommand(
  name: string,
  wanted: string,
  options: KillCommandOptions,
  interruption: Interruption,
): Promise<number> {
  requireHoldable(name, "fault");
  const plan = await deployedPlan(name);
  const request = { node: wanted, whenTaskRuns: options.whenTaskRuns === true, restart: true };
  const outcome = await killNode(plan, request, commandCaller(interruption));
  if (outcome.kind === "timeout") {
    warn(outcome.message);
    return 4;
  }
  const { killed: key, wasLeader, leader, failover } = outcome;
  const hasMarathon = plan.containers.some(({ role }) => role === "marathon");
  const led = failover === undefined ? "" : `; ${leader ?? ""} leads after ${failover.toFixed(1)} s`;
  answer(
    options,
    { cluster: name, killed: key, leader: leader ?? null },
    [
      `${key} was killed${led}`,
      `${key} starts again at its old address (only its port at 127.0.0.1 may change); to wait for it: ${advise("wait", name)}`,
      ...(wasLeader && hasMarathon ? [marathonFailover] : []),
      ...(failover !== undefined ? [`for a test that begins now:  eval "$(${advise("env", name)})"`] : []),
      "",
    ].join("\n"),
  );
  return 0;
}
