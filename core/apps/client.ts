import { request } from "node:http";
import { errorMessage } from "../base/errors";
import type { ReadinessNode, ReadinessPlan } from "../model/plan";
import { containerStates } from "../engine/container-state";
import { type HostLinks, linkOf } from "../connection/host-links";
import { answerTo, directAgent, type Route } from "../engine/http-get";
import { activeAgentIds } from "../readiness/rollout/gone-agents";
import { type AppTask, readOutput } from "./stderr";
import { parseJson } from "../base/json";

export interface MarathonAnswer {
  readonly status: number;
  readonly body: unknown;
}

/** The request timeout is long because Marathon may hold a request open while it processes a deployment. */
const timeoutMilliseconds = 15_000;

/** Sends requests to the first Marathon instance that responds. A standby instance proxies them to the leader. */
export class MarathonClient {
  /** Looking a route up asks the engine, which takes longer than the request. */
  readonly #routes = new Map<ReadinessNode, Promise<Route | undefined>>();

  constructor(
    private readonly nodes: readonly ReadinessNode[],
    private readonly links: HostLinks,
    private readonly cluster?: ReadinessPlan,
    /** The ids of the only apps that may be deleted. Default: any. */
    readonly deletable?: readonly string[],
  ) {}

  /** Sends a request to each Marathon instance in turn until one responds. Rejects if none does. */
  async ask(method: string, path: string, body?: unknown): Promise<MarathonAnswer> {
    const refusals: string[] = [];
    for (const node of this.nodes) {
      const known = this.#routes.get(node) ?? this.routeTo(node);
      this.#routes.set(node, known);
      try {
        const route = await known;
        if (route !== undefined) return await send(route, method, path, body);
        refusals.push(`${node.key} does not run`);
      } catch (error) {
        refusals.push(`${node.key}: ${errorMessage(error)}`);
      }
      // A restarted container may have a new port.
      if (this.#routes.get(node) === known) this.#routes.delete(node);
    }
    throw new Error(`no Marathon answers (${refusals.join("; ")})`);
  }

  /** Returns the end of the stderr of one of Marathon's tasks, if its sandbox can be read. */
  async stderrOf(task: AppTask): Promise<string | undefined> {
    const [marathon] = this.nodes;
    return marathon && readOutput(task, "stderr", marathon, this.links);
  }

  async stdoutOf(task: AppTask): Promise<string | undefined> {
    const [marathon] = this.nodes;
    return marathon && readOutput(task, "stdout", marathon, this.links);
  }

  /** Returns the ids of the agents that are connected to the leading master, or undefined if no master lists them. */
  async activeAgents(): Promise<ReadonlySet<string> | undefined> {
    return this.cluster && activeAgentIds(this.cluster, this.links);
  }

  private async routeTo(node: ReadinessNode): Promise<Route | undefined> {
    const link = linkOf(this.links, node.host);
    const state = (await containerStates([node.container], { engine: link.engine })).get(node.container);
    return state?.status === "running" ? link.route(node, state) : undefined;
  }
}

/** Returns a client for the Marathons among a cluster's nodes. */
export function marathonOf(
  plan: ReadinessPlan,
  links: HostLinks,
  deletable?: readonly string[],
): MarathonClient {
  return new MarathonClient(
    plan.nodes.filter(({ role }) => role === "marathon"),
    links,
    plan,
    deletable,
  );
}

async function send(route: Route, method: string, path: string, body: unknown): Promise<MarathonAnswer> {
  const place = "port" in route ? { host: "127.0.0.1", ...route } : route;
  const text = body === undefined ? undefined : JSON.stringify(body);
  const outgoing = request({
    ...place,
    agent: directAgent,
    method,
    path,
    headers: { "Content-Type": "application/json", Accept: "application/json" },
    signal: AbortSignal.timeout(timeoutMilliseconds),
  });
  const answer = await answerTo(outgoing.end(text));
  return { status: answer.status, body: parsed(answer.body) };
}

function parsed(text: string): unknown {
  const value = parseJson(text);
  return value === undefined ? text : value;
}
