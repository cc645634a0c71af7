import { downLinesNow } from "../../../core/checks/stopped-nodes";
import { type NodeLogLine, readLogs } from "../../operations/logs";
import type { Interruption } from "../../terminal/interruption";
import { commandCaller, warn } from "../messages";

export interface LogsCommandOptions {
  readonly follow?: boolean;
  readonly tail?: number;
  /** Show only lines after this ISO timestamp. */
  readonly since?: string;
  readonly json?: boolean;
}

/**
 * `mesos-matrix logs NAME [leader|NODE]`: prints the containers' output, with the node's name on each line.
 */
export async function logsCommand(
  name: string,
  node: string | undefined,
  options: LogsCommandOptions,
  interruption: Interruption,
): Promise<number> {
  const logs = await readLogs(name, { ...options, node }, commandCaller(interruption));
  const show = (lines: readonly NodeLogLine[]): void => {
    for (const line of lines)
      process.stdout.write(options.json === true ? `${JSON.stringify(line)}\n` : logs.format(line));
  };
  if (options.json === true && options.follow !== true)
    process.stdout.write(`${JSON.stringify(logs.byNode(), null, 2)}\n`);
  else show(logs.inOrder());
  logs.unreachable.forEach(warn);
  // Say if a node is down, so that the user knows why its log has ended.
  const down =
    logs.unreachable.length === 0 && logs.readiness ? await downLinesNow(name, logs.readiness) : [];
  if (down.length > 0) warn(down.join("\n"));
  if (options.follow === true) await logs.follow(show);
  return logs.unreachable.length > 0 ? 3 : 0;
}
