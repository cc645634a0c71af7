import { visibleDeployment } from "../../../core/inventory/deployed";
import { requireHoldable } from "../../../core/records/holds/hold";
import { startNodes } from "../../operations/start";
import type { Interruption } from "../../terminal/interruption";
import { answer, commandCaller, warn } from "../messages";

/**
 * `mesos-matrix start NAME [NODE]`: starts the given node, or all nodes that are down. Once every node is
 * running, the command waits for the cluster to become ready, and exits with 4 if that fails.
 */
export async function startCommand(
  name: string,
  wanted: string | undefined,
  options: { readonly json?: boolean },
  interruption: Interruption,
): Promise<number> {
  requireHoldable(name, "fault");
  const deployment = await visibleDeployment(name);
  const { started, isDone, stillDown, problem } = await startNodes(
    deployment,
    wanted,
    commandCaller(interruption),
  );
  const already = `${wanted ?? "every node"} ${isDone ? "has finished" : "runs"} already`;
  const did = started.length === 0 ? already : `started ${started.join(", ")}`;
  const ready = stillDown.length === 0 && problem === undefined;
  const lines = [ready ? `${did}; ${name} is ready` : did, ...stillDown, ""];
  answer(options, { cluster: name, started, ready }, lines.join("\n"));
  if (problem === undefined) return 0;
  warn(problem);
  return 4;
}
