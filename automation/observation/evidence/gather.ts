import * as path from "node:path";
import { errorMessage } from "../../../core/base/errors";
import type { ClusterPlan, ContainerPlan } from "../../../core/model/plan";
import { containerStates, containerStateOf, withSharedPorts } from "../../../core/engine/container-state";
import { timedLines } from "../../../core/engine/docker";
import { inspectContainers } from "../../../core/engine/docker-queries";
import type { DockerContainer } from "../../../core/engine/docker-types";
import { linkOf, withHosts, type HostLink, type HostLinks } from "../../../core/connection/host-links";
import { type NodeRequest, send } from "../../../core/observation/ask";
import { describeStatus, failureReason } from "../../../core/observation/observe";
import { exchangeFile, readExchange } from "../exchange/message";
import type { EngineStop } from "./facts";
import type { UpOutcome } from "../../../core/model/cluster-change";
import { emptiedAt } from "../../clusters/warm/empty-zookeeper";
import { engineEventsFile, readEngineEvents, pastEngineEvents } from "./engine-events";
import {
  containerStatusOf,
  moment,
  type EngineEvent,
  type Evidence,
  type LogLine,
  type MesosState,
  type NodeEvidence,
  type TaskOutput,
  type TestEvidence,
} from "./evidence";
import { withoutOwnRequests } from "./own-requests";
import { taskOutputs } from "./task-output";
import { zookeeperTree } from "./zookeeper-tree";
import { parseJson } from "../../../core/base/json";

/** Only the last lines of each container's log are kept, since a log may be too large for a report. */
const maxLines = 20_000;
/** The timeout for dumping ZooKeeper's tree, so that a hung ZooKeeper cannot delay the cell. */
const treeSeconds = 10;

/** Identifies the cluster to gather evidence from, and the output folder of its cell. */
export interface EvidenceSource {
  readonly plan: ClusterPlan;
  readonly out: string;
  readonly engineStop?: EngineStop | undefined;
  /** Stops the user's containers. Their logs are read after it, and everything else as the test left it. */
  readonly stopContainers?: (() => Promise<void>) | undefined;
}

/** The collected evidence, together with the raw responses that are saved as files. */
export interface Gathered {
  readonly evidence: Evidence;
  /** The output of `docker container inspect`. */
  readonly inspected: readonly DockerContainer[];
  /** Raw `/state` and `/metrics/snapshot` responses, by file name. */
  readonly answers: ReadonlyMap<string, string>;
  readonly zookeeper: readonly string[];
  /** Evidence that could not be collected. */
  readonly warnings: readonly string[];
}

/** Collects evidence about a failed cell from the engines, containers, Mesos and ZooKeeper. */
export async function gather(
  { plan, out, engineStop, stopContainers }: EvidenceSource,
  up: UpOutcome,
  test: TestEvidence | undefined,
): Promise<Gathered> {
  const found = {
    inspected: [] as DockerContainer[],
    answers: new Map<string, string>(),
    warnings: [] as string[],
    unanswered: [] as string[],
    remembered: [] as EngineEvent[],
    tasks: [] as TaskOutput[],
  };
  const [nodes, zookeeper] = await withHosts(plan.hosts, (links) =>
    Promise.all([
      Promise.all(
        plan.hosts.map(async ({ key }) => {
          const link = linkOf(links, key);
          const own = plan.containers.filter(({ host }) => host === key);
          const described = await inspectContainersOn(link, own, found.warnings);
          found.inspected.push(...described.values());
          if (link.engine !== undefined) {
            found.remembered.push(...(await pastEventsOn(plan.cluster, link.engine, found.warnings)));
          }
          return Promise.all(
            own.map((container) => inspectNode(plan, container, link, described.get(container.name), found)),
          );
        }),
      ),
      treeOf(plan, links),
    ]),
  ).catch((error: unknown): [NodeEvidence[][], string[]] => {
    found.warnings.push(`the containers could not be inspected: ${errorMessage(error)}`);
    return [[], []];
  });
  const { inspected, answers, remembered, tasks } = found;
  const engine = [...readEngineEvents(path.join(out, engineEventsFile)), ...remembered];
  await stopContainers?.();
  const logs = stopContainers === undefined ? undefined : await finalLogs(plan, nodes.flat());
  // The verdict of a cluster that was not ready already says which nodes did not answer.
  const warnings = [...found.warnings, ...(up.kind === "ready" ? found.unanswered.sort() : [])];
  const exchange = test && readExchange(path.join(out, exchangeFile));
  return {
    evidence: {
      plan,
      up,
      test,
      nodes: nodes.flat().map((node) => ({ ...node, log: logs?.get(node) ?? node.log })),
      tasks,
      engine,
      engineStop,
      exchange,
      folder: path.basename(out),
    },
    inspected,
    answers,
    zookeeper,
    warnings,
  };
}

/** Reads the logs of the user's containers again. One that cannot be read now is left out. */
async function finalLogs(
  { hosts }: ClusterPlan,
  nodes: readonly NodeEvidence[],
): Promise<Map<NodeEvidence, LogLine[]>> {
  const stopped = nodes.filter(
    ({ plan, finalState }) => plan.role === "user" && finalState?.status === "running",
  );
  const own = hosts.filter(({ key }) => key === stopped[0]?.plan.host);
  const read = async (node: NodeEvidence, links: HostLinks): Promise<[NodeEvidence, LogLine[]]> => [
    node,
    await logOf(node.plan.name, linkOf(links, node.plan.host), []),
  ];
  const logs = await withHosts(own, (links) => Promise.all(stopped.map((node) => read(node, links)))).catch(
    () => [],
  );
  return new Map(logs.filter(([, log]) => log.length > 0));
}

/** Collects the responses of all nodes. */
interface Findings {
  readonly answers: Map<string, string>;
  readonly warnings: string[];
  readonly unanswered: string[];
  readonly tasks: TaskOutput[];
}

async function inspectNode(
  plan: ClusterPlan,
  container: ContainerPlan,
  link: HostLink,
  described: DockerContainer | undefined,
  { answers, warnings, unanswered, tasks }: Findings,
): Promise<NodeEvidence> {
  const { key, name } = container;
  const about = plan.readiness.nodes.find((node) => node.key === key);
  const route =
    about === undefined || described === undefined
      ? undefined
      : await link.route(about, containerStateOf(described)).catch(() => undefined);
  const answerOf = async (request: NodeRequest): Promise<string | undefined> => {
    if (about === undefined || ["zookeeper", "user"].includes(about.role)) return undefined;
    if (described?.State.Status !== "running") return undefined;
    const response =
      route === undefined
        ? "there is no route to it"
        : await send({ route, node: about, engine: link.engine }, request).catch(failureReason);
    if (typeof response !== "string" && response.status === 200) return response.body;
    // A standby master's redirect is not followed, because the leader is queried separately.
    const isStandby = typeof response !== "string" && response.status === 307;
    if (request === "/state" && ["master", "agent"].includes(about.role) && !isStandby) {
      const why = typeof response === "string" ? response : describeStatus(response.status);
      unanswered.push(`the state of ${key} could not be saved: ${why}`);
    }
    return undefined;
  };
  const ask = async (folder: string, request: NodeRequest): Promise<unknown> => {
    const body = await answerOf(request);
    if (body === undefined) return undefined;
    answers.set(`${folder}/${key}.json`, body);
    return parseJson(body);
  };
  const since = container.role === "zookeeper" ? emptiedAt(plan.cluster) : undefined;
  const [log, state, metrics] = await Promise.all([
    described === undefined ? [] : logOf(name, link, warnings, since),
    ask("state", "/state"),
    // Query /health first, because Mesos can crash if its metrics are requested before /health responds. See
    // core/observation/observe.ts.
    answerOf("/health").then((health) =>
      health === undefined ? undefined : ask("metrics", "/metrics/snapshot"),
    ),
  ]);
  if (about?.role === "agent" && state !== undefined) {
    const outputs = taskOutputs(key, state as MesosState, answerOf);
    tasks.push(
      ...(await outputs.catch((error: unknown) => {
        warnings.push(`the output of tasks on ${key} could not be saved: ${errorMessage(error)}`);
        return [];
      })),
    );
  }
  return {
    plan: container,
    version: about?.version,
    finalState: described === undefined ? undefined : containerStatusOf(described),
    argv: described?.Args ?? [],
    env: described?.Config.Env ?? [],
    log,
    state: state as MesosState | undefined,
    metrics: (metrics ?? {}) as Record<string, number>,
  };
}

/** Inspects the containers that exist on a host, keyed by name. */
async function inspectContainersOn(
  { engine }: HostLink,
  containers: readonly ContainerPlan[],
  warnings: string[],
): Promise<ReadonlyMap<string, DockerContainer>> {
  try {
    const all = await inspectContainers(
      containers.map(({ name }) => name),
      { engine },
    );
    return new Map(withSharedPorts(all).map((one) => [one.Name.replace(/^\//, ""), one]));
  } catch (error) {
    warnings.push(`the containers could not be described: ${errorMessage(error)}`);
    return new Map();
  }
}

async function pastEventsOn(cluster: string, engine: string, warnings: string[]): Promise<EngineEvent[]> {
  try {
    return await pastEngineEvents(cluster, engine);
  } catch (error) {
    warnings.push(`the events of an engine could not be saved: ${errorMessage(error)}`);
    return [];
  }
}

async function logOf(
  container: string,
  { engine }: HostLink,
  warnings: string[],
  since?: string,
): Promise<LogLine[]> {
  try {
    const lines = (await timedLines(container, maxLines, engine, since)).map((line) => {
      const stamp = line.split(" ", 1)[0] ?? "";
      return { at: moment(stamp), text: line.slice(stamp.length + 1) };
    });
    return withoutOwnRequests(lines);
  } catch (error) {
    warnings.push(`the log of ${container} could not be saved: ${errorMessage(error)}`);
    return [];
  }
}

async function treeOf({ containers }: ClusterPlan, links: HostLinks): Promise<string[]> {
  const servers = containers
    .filter(({ role }) => role === "zookeeper")
    .map(({ name, host, address, listen: [port = 2181] }) => ({ name, host, address, port }));
  try {
    const addresses = await Promise.all(
      servers.map(async (server) => {
        const link = linkOf(links, server.host);
        const state = (await containerStates([server.name], link)).get(server.name);
        return state?.status === "running" ? [await link.tcpAddress(server, state)] : [];
      }),
    );
    if (addresses.flat().length === 0) throw new Error("no server is running");
    return await zookeeperTree(addresses.flat().join(","), treeSeconds);
  } catch (error) {
    const own = servers.map(({ address, port }) => `${address}:${port}`);
    return [`ZooKeeper at ${own.join(",")} does not answer from here: ${errorMessage(error)}`];
  }
}
