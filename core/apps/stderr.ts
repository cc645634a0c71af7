// Reads the output of a task. The agents are looked up on the engines, because an app's resource lists only the
// Marathons: listing the agents too would redeploy every app whenever one of them changes.
import { printable, withCounts } from "../base/text";
import { docker } from "../engine/docker";
import { inspectContainers, listContainers } from "../engine/docker-queries";
import type { DockerContainer } from "../engine/docker-types";
import { type HostLinks, linkOf } from "../connection/host-links";
import { redact } from "../redaction/redact";
import { isTaskLine } from "../mesos/log-noise";
import { LABEL } from "../model/labels";
import type { ReadinessNode } from "../model/plan";
import { commandFault } from "../observation/command-fault";

/** A task, as an app's `lastTaskFailure` describes it. */
export interface AppTask {
  readonly taskId: string;
  readonly host: string;
}

const bytesRead = 64 * 1024;
const linesQuoted = 12;
const longestLine = 300;

/** The layout of an agent's work_dir is in apache/mesos src/slave/paths.hpp. */
const readSandbox = `for file in "$1"/slaves/*/frameworks/*/executors/"$2"/runs/latest/"$3"; do
  exec tail -c ${bytesRead} "$file"
done`;

/** Returns the end of a task's output, or undefined if its sandbox is out of reach. Never rejects. */
export async function readOutput(
  { taskId, host }: AppTask,
  stream: "stdout" | "stderr",
  marathon: ReadinessNode,
  links: HostLinks,
): Promise<string | undefined> {
  const agents = await agentsOf(marathon, links).catch(() => []);
  const named = agents.filter(({ agent }) => flagOf(agent, "hostname") === host);
  for (const { agent, engine } of named.length > 0 ? named : agents) {
    const script = ["sh", "-c", readSandbox, "sh", flagOf(agent, "work_dir") ?? "", taskId, stream];
    const text = await docker(["exec", agent.Id, ...script], { engine }).catch(() => undefined);
    // Drop the first word, which may be the end of a secret that the filter would no longer recognise.
    if (text !== undefined) return Buffer.byteLength(text) < bytesRead ? text : text.replace(/^\S+/, "");
  }
  return undefined;
}

/** Quotes the last lines that the task itself wrote, without its secrets or control characters. */
export function stderrQuote(id: string, text: string, secrets: readonly string[]): string {
  const clipped = ownLines(text, secrets).map((line) =>
    line.length > longestLine ? `${line.slice(0, longestLine)}…` : line,
  );
  const lines = withCounts(clipped)
    .slice(-linesQuoted)
    .map((line) => `  | ${line}`);
  return lines.length === 0
    ? `the last failed task of ${id} wrote nothing to its stderr`
    : [`the stderr of the last failed task of ${id} ends with:`, ...lines].join("\n");
}

/** Returns the lines that a task wrote, and the executor's reason if it could not start the task. */
export function ownLines(text: string, secrets: readonly string[]): string[] {
  return redact(text, secrets)
    .split(/\r?\n/)
    .filter((line) => line.trim() !== "" && (isTaskLine(line) || commandFault(undefined, [line])))
    .map((line) => printable(line.replaceAll("\t", "  ")));
}

async function agentsOf(
  marathon: ReadinessNode,
  links: HostLinks,
): Promise<{ agent: DockerContainer; engine: string | undefined }[]> {
  const [own] = await inspectContainers([marathon.container], {
    engine: linkOf(links, marathon.host).engine,
  });
  const cluster = own?.Config.Labels?.[LABEL.cluster] ?? "";
  const filters = { label: [`${LABEL.cluster}=${cluster}`, `${LABEL.role}=agent`], status: ["running"] };
  const perHost = [...links.values()].map(async ({ engine }) => {
    const ids = (await listContainers(filters, { engine })).map(({ id }) => id);
    return (await inspectContainers(ids, { engine })).map((agent) => ({ agent, engine }));
  });
  return (await Promise.all(perHost)).flat();
}

function flagOf({ Config }: DockerContainer, name: string): string | undefined {
  return Config.Cmd?.findLast((word) => word.startsWith(`--${name}=`))?.slice(name.length + 3);
}
