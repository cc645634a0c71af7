import { redactSecretsOf } from "../../../core/engine/container-log";
import { byTime, docker, stamp } from "../../../core/engine/docker";
import { inspectContainers } from "../../../core/engine/docker-queries";
import type { ReadinessNode } from "../../../core/model/plan";

/** The end of a container's previous run. Docker forgets the exit code when it restarts a container. */
export interface LastExit {
  /** The ISO time, in whole seconds. */
  readonly at: string;
  /** The fatal log line, or else the last one. Undefined if the node logged nothing just before it exited. */
  readonly line: string | undefined;
}

/** Older lines are unlikely to be about the exit. */
const recentMilliseconds = 5000;
/** Matches the fatal messages of Mesos and of Go programs, which a stack trace may follow. */
const fatal = /^F\d{4} |EXIT with status|^panic: /;

/** Finds out when a restarted node last exited, and what it logged then. */
export async function lastExit(
  node: ReadinessNode,
  engine: string | undefined,
): Promise<LastExit | undefined> {
  const [container] = await inspectContainers([node.container], { engine });
  const ended = Date.parse(container?.State.FinishedAt ?? "");
  if (container === undefined || !(ended > 0)) return undefined;
  const started = Date.parse(container.State.StartedAt);
  const iso = (time: number): string => new Date(time).toISOString();
  // The engine may stamp a line a little after the exit, or a little before it notes the next start.
  const until = started > ended ? ["--until", iso((ended + started) / 2)] : [];
  const args = ["logs", "--timestamps", "--since", iso(ended - recentMilliseconds), ...until, node.container];
  // An engine may keep no readable logs.
  const log = await docker(args, { both: true, engine }).catch(() => "");
  const lines = log
    .split("\n")
    .sort(byTime)
    .map((one) => one.slice(stamp(one).length + 1).trim())
    .filter(Boolean);
  const found =
    lines.findLast((one) => fatal.test(one)) ??
    lines.findLast((one) => one.startsWith("*** SIG")) ??
    lines.at(-1);
  const [line] = found === undefined ? [] : await redactSecretsOf(node, [found], engine);
  return { at: iso(ended).replace(/\.\d+/, ""), line };
}
