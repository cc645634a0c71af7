import { setTimeout as pause } from "node:timers/promises";
import { advise } from "../../core/base/advice";
import { byTime, DockerError, dockerStream, stamp, timedLines } from "../../core/engine/docker";
import { LogPosition } from "../../core/engine/log-position";
import { fileText } from "../../core/engine/container-log";
import { SecretFilter } from "../../core/redaction/filter";
import type { ReadinessNode, ReadinessPlan } from "../../core/model/plan";
import { leaderOf, unknownNode } from "./leader";
import { locatedPlan } from "../../core/inventory/deployed";
import { findCluster, usable } from "../../core/inventory/find-cluster";
import { leftoversOf } from "../../core/inventory/engine-labels";
import { PreconditionError } from "../../core/base/errors";
import { type AllEnginesResult, onEngines } from "../../core/inventory/all-engines";
import { printable } from "../../core/base/text";
import { emptiedAt } from "../clusters/warm/empty-zookeeper";
import { isStandby } from "../clusters/warm/standby-recorders";
import type { Caller } from "./caller";

export interface LogRequest {
  /** A node's key, or `leader`. Default: all nodes. */
  readonly node?: string | undefined;
  readonly tail?: number | undefined;
  /** Only lines after this ISO timestamp. */
  readonly since?: string | undefined;
}

/** A line of a node's output, without its secrets. */
export interface NodeLogLine {
  readonly node: string;
  readonly at: string;
  readonly line: string;
}

export interface ClusterLogs {
  /** The plan of the selected nodes, if the cluster has one. */
  readonly readiness: ReadinessPlan | undefined;
  readonly byNode: () => { readonly node: string; readonly lines: readonly string[] }[];
  readonly inOrder: () => NodeLogLine[];
  /** Why some hosts' logs are missing. */
  readonly unreachable: readonly string[];
  /** Formats a line for people, with its node's name if several are selected. */
  readonly format: (line: NodeLogLine) => string;
  /** Streams new lines until all containers are removed or the caller's signal aborts. */
  readonly follow: (show: (lines: readonly NodeLogLine[]) => void) => Promise<void>;
}

/** The maximum number of lines per container. The newest lines are kept. */
const maxLines = 20_000;
/** How long to buffer log lines, so that lines from several containers can be sorted. */
const sortBufferMilliseconds = 200;
/** How long to wait before reattaching to the log of a container that has exited. */
const reattachMilliseconds = 1000;
/** A timeout in seconds that is effectively infinite. It is close to the maximum that Node's timers support. */
const forever = 2_000_000;

/** A container's output, with a timestamp on each line. */
interface Log {
  readonly container: string;
  readonly lines: readonly string[];
}

/**
 * Reads the output of a cluster's containers.
 * @throws PreconditionError if the cluster or the node is unknown
 */
export async function readLogs(
  name: string,
  request: LogRequest,
  { signal, warn }: Caller,
): Promise<ClusterLogs> {
  // A ZooKeeper that a reset has emptied still has the log of earlier tests.
  const starts = [request.since ?? [], emptiedAt(name) ?? []].flat();
  const options = { ...request, since: starts.sort((a, b) => Date.parse(b) - Date.parse(a))[0] };
  const { node } = options;
  const cluster = await findCluster(name);
  // Reading harms nothing, so a user who has no cluster of this name gets the one that `ls` shows.
  const isOfOthers = cluster.kind === "absent" && cluster.record === undefined;
  const readiness = isOfOthers ? undefined : locatedPlan(await usable(cluster))?.readiness;
  const containers = (await containersOf(name)).sort();
  if (containers.length === 0)
    throw new PreconditionError(
      isOfOthers
        ? `there is no cluster ${name} on this machine\nsee ${advise("ls")}`
        : `${name} has no containers\nsee ${advise("status", name)}`,
    );
  const key = node === "leader" ? ((await leaderOf(name)) ?? node) : node;
  const wanted =
    key === undefined ? containers : containers.filter((c) => c === `${name}-${key}` || c === key);
  if (wanted.length === 0) {
    const nodes = containers.map((c) => c.slice(name.length + 1));
    throw new PreconditionError(unknownNode(name, key ?? "", nodes));
  }
  const nodeOf = (container: string): string => container.slice(name.length + 1);
  const known = readiness?.nodes ?? [];
  const filter = new SecretFilter();
  const { found, unreachable } = await forSelectedContainers(name, wanted, async (container, engine) => {
    const secrets = await secretsOf(
      known.find((one) => one.container === container),
      engine,
      warn,
    );
    if (secrets === undefined) return [];
    filter.declare(secrets);
    return [
      { container, lines: await timedLines(container, options.tail ?? maxLines, engine, options.since) },
    ];
  });
  const textOf = (line: string): string => filter.known(line.slice(stamp(line).length + 1));
  const logs = found.flat().sort((a, b) => (a.container < b.container ? -1 : 1));
  const merged = (some: readonly Log[]): NodeLogLine[] =>
    some
      .flatMap(({ container, lines }) => lines.map((line) => ({ container, line })))
      .sort((a, b) => byTime(a.line, b.line))
      .map(({ container, line }) => ({ node: nodeOf(container), at: stamp(line), line: textOf(line) }));
  return {
    readiness: readiness && {
      ...readiness,
      nodes: known.filter(({ container }) => wanted.includes(container)),
    },
    byNode: () => logs.map(({ container, lines }) => ({ node: nodeOf(container), lines: lines.map(textOf) })),
    inOrder: () => merged(logs),
    unreachable: unreachable.map(({ why }) => why),
    format: ({ node, line }) => {
      const prefix = wanted.length > 1 ? `${node} | ` : "";
      return line === "" ? "" : `${prefix}${line.split("\t").map(printable).join("\t")}\n`;
    },
    follow: (show) => follow(name, logs, options, signal, (some) => show(merged(some))),
  };
}

/** Reads the secrets that a node was given. If that fails, warns that its log is left out and returns undefined. */
async function secretsOf(
  node: ReadinessNode | undefined,
  engine: string | undefined,
  warn: Caller["warn"],
): Promise<string[] | undefined> {
  if (node === undefined) return [];
  const { key, container, secretFiles = [] } = node;
  try {
    return await Promise.all(secretFiles.map((file) => fileText(container, file, engine)));
  } catch (error) {
    if (!(error instanceof DockerError)) throw error;
    warn(`the log of ${key} is left out, because its secrets cannot be hidden\nsee docker logs ${container}`);
    return undefined;
  }
}

async function follow(
  name: string,
  logs: readonly Log[],
  options: LogRequest,
  signal: AbortSignal,
  show: (logs: readonly Log[]) => void,
): Promise<void> {
  const waiting: Log[] = [];
  const flush = (): void => show(waiting.splice(0));
  const timer = setInterval(flush, sortBufferMilliseconds);
  const began = new Date().toISOString();
  const positions = new Map(logs.map(({ container, lines }) => [container, new LogPosition(lines)]));
  try {
    await forSelectedContainers(name, [...positions.keys()], async (container, engine) => {
      const position = positions.get(container) ?? new LogPosition([]);
      // Keep reattaching to the log, because an exited container may restart (for example, a leader that a test
      // killed). The loop only fails if the container has been removed.
      for (;;) {
        const seen = position.rewind();
        const since = seen === "" ? (options.tail === 0 ? began : options.since) : seen;
        const words = [
          "logs",
          "--follow",
          "--timestamps",
          ...(since === undefined ? [] : ["--since", since]),
        ];
        const onLine = (line: string): void => {
          // Skip lines that were already printed, and the docker client's own messages, which have no
          // timestamp.
          if (/^\d{4}-/.test(line) && position.isNew(line)) waiting.push({ container, lines: [line] });
        };
        try {
          await dockerStream([...words, container], { engine, signal, both: true, timeout: forever, onLine });
          await pause(reattachMilliseconds, undefined, { signal });
        } catch (error) {
          if (signal.aborted || error instanceof DockerError) return;
          throw error;
        }
      }
    });
  } finally {
    clearInterval(timer);
    flush();
  }
}

async function containersOf(name: string): Promise<string[]> {
  const { found, unreachable } = await onEngines(name, ({ engine }) => leftoversOf(name, engine));
  const containers = found.flat().filter((one) => one.kind === "container" && !isStandby(name, one.name));
  if (containers.length === 0 && unreachable.length > 0) {
    throw new PreconditionError(unreachable.map(({ why }) => why).join("\n"));
  }
  return containers.map((container) => container.name);
}

/** Runs `work` for each selected container, on the Docker engine that runs the container. */
async function forSelectedContainers<T>(
  cluster: string,
  wanted: readonly string[],
  work: (container: string, engine: string | undefined) => Promise<T>,
): Promise<AllEnginesResult<T>> {
  const { found, unreachable } = await onEngines(cluster, async ({ engine }) => {
    const here = new Set((await leftoversOf(cluster, engine)).map(({ name }) => name));
    return Promise.all(wanted.filter((name) => here.has(name)).map((name) => work(name, engine)));
  });
  return { found: found.flat(), unreachable };
}
