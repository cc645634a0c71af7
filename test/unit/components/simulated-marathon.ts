import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import type { MarathonAnswer } from "../../../core/apps/client";
import type { ClusterPlan } from "../../../core/model/plan";
import { leaderReply } from "../../../packages/simulator/src/marathon/api";
import { marathonConfig } from "../../../packages/simulator/src/marathon/config";
import { checkedPort } from "../../../packages/simulator/src/marathon/health-checker";
import type { Offer } from "../../../packages/simulator/src/marathon/launch";
import { advanceMarathon, type MarathonEvent } from "../../../packages/simulator/src/marathon/machine";
import { newMarathonState, Step, type Task } from "../../../packages/simulator/src/marathon/model";
import type { FakeMachine } from "../fake/machine";

const chance = { uuid: randomUUID };

/**
 * Runs the simulated Marathon's state machine in this process. There are three agents, each with one CPU and 512 MB
 * of memory. Tasks start and stop immediately, and they pass any health check that specifies a port.
 */
export class SimulatedMarathon {
  /** A log of all requests other than GET, each in the form `PUT /v2/apps/web`. */
  readonly changes: string[] = [];
  readonly #state;
  readonly #sizes = new Map<string, { cpus: number; mem: number }>();

  constructor(version = "1.7.216") {
    this.#state = newMarathonState(marathonConfig(version, new Map()));
    this.#happen({ kind: "subscribed", frameworkId: "f" });
  }

  /** Lets the Marathon of a plan answer on a fake machine, with these apps. */
  static async serving(
    machine: FakeMachine,
    plan: ClusterPlan,
    apps: readonly { id: string }[],
  ): Promise<SimulatedMarathon> {
    const marathon = new SimulatedMarathon();
    for (const one of apps) await marathon.byHand("PUT", `/v2/apps${one.id}`, one);
    const node = plan.readiness.nodes.find(({ role }) => role === "marathon")!;
    await machine.serve(node, async (url, text, method) => {
      if (url === "/v2/leader") return {};
      const { status, body } = await marathon.ask(method, url, text === "" ? undefined : JSON.parse(text));
      return Response.json(body ?? {}, { status });
    });
    return marathon;
  }

  get tasks(): Task[] {
    return [...this.#state.tasks.values()];
  }

  get running(): string[] {
    return this.tasks.map(({ appId }) => appId).sort();
  }

  get groups(): string[] {
    return [...this.#state.groups].sort();
  }

  ask(method: string, address: string, body?: unknown): Promise<MarathonAnswer> {
    const { pathname: path, searchParams: query } = new URL(address, "http://marathon");
    if (method !== "GET") this.changes.push(`${method} ${path}`);
    const request = { method, path, query, headers: {}, body: Buffer.from(JSON.stringify(body ?? {})) };
    const facts = { elected: true, leader: "marathon:8080", mesosLeader: undefined };
    const reply = leaderReply(new Step(this.#state, Date.now(), chance), facts, request);
    for (let round = 0; round < 4; round++) this.#runAgents();
    return Promise.resolve({ status: reply.status, body: JSON.parse(String(reply.body)) as unknown });
  }

  /** Sends a request to simulate a manual change by a user, then clears the `changes` log. */
  async byHand(method: string, path: string, body?: unknown): Promise<void> {
    const { status } = await this.ask(method, `${path}?force=true`, body);
    assert.ok(status < 300, `${method} ${path}: ${status}`);
    this.changes.length = 0;
  }

  async app(id: string): Promise<Record<string, unknown>> {
    return ((await this.ask("GET", `/v2/apps${id}`)).body as { app: Record<string, unknown> }).app;
  }

  #runAgents(): void {
    this.#happen({ kind: "offers", offers: ["a", "b", "c"].map((host) => this.#offer(host)) });
    for (const task of this.tasks) {
      const state = task.killAt === undefined ? "TASK_RUNNING" : "TASK_KILLED";
      const app = this.#state.apps.get(task.appId)?.definition;
      if (app !== undefined && !this.#sizes.has(task.id)) this.#sizes.set(task.id, app);
      this.#happen({ kind: "update", status: { task_id: { value: task.id }, state } });
      for (const [index, check] of (app?.healthChecks ?? []).entries()) {
        const alive = checkedPort(task, check) !== undefined;
        this.#happen({ kind: "health", result: { taskId: task.id, index, alive, cause: undefined } });
      }
    }
  }

  #offer(host: string): Offer {
    const used = this.tasks.flatMap((task) => (task.host === host ? (this.#sizes.get(task.id) ?? []) : []));
    const free = (name: "cpus" | "mem", all: number): Offer["resources"] => {
      const value = used.reduce((left, size) => left - size[name], all);
      return value > 0 ? [{ name, type: "SCALAR", scalar: { value } }] : [];
    };
    const ports = { name: "ports", type: "RANGES", ranges: { range: [{ begin: 31000, end: 31099 }] } };
    const resources = [...free("cpus", 1), ...free("mem", 512), ports];
    return { id: { value: randomUUID() }, agent_id: { value: host }, hostname: host, resources };
  }

  #happen(event: MarathonEvent): void {
    advanceMarathon(this.#state, event, Date.now(), chance);
  }
}
