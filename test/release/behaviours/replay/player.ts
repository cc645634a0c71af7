import { setTimeout as pause } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import type { ReadinessNode } from "../../../../core/model/plan";
import { resumeProgram, stopProgram } from "../../../../core/readiness/rollout/keeper";
import { eventually, Framework, type Json, type Offer, type Status } from "../../../helpers/framework";
import { scalar } from "../messages";
import { Task } from "../task";
import type { AgentKind, Case } from "./recordings";

/** The cluster and the agent on which a case runs. */
export interface Venue {
  readonly master: string;
  readonly agent: AgentKind;
  /** The name of the agent's container. */
  readonly container: string;
}

export interface Replay {
  /** The status updates, without repeated ones. */
  readonly updates: readonly Status[];
  readonly agentIp: string;
  /** When the first task was launched, in seconds since the Unix epoch. */
  readonly launchedAt: number;
}

const terminal = /FINISHED|FAILED|KILLED|LOST|ERROR|DROPPED|GONE/;
const caseKeys = ["name", "framework", "operation", "tasks", "steps", "hold_acknowledgements", "recorded"];

/** Runs a case in a new framework. Throws if the case has a key or step that the player does not know. */
export async function play(definition: Case, venue: Venue): Promise<Replay> {
  const unknown = Object.keys(definition).find((key) => !caseKeys.includes(key));
  if (unknown !== undefined) throw new Error(`unknown key ${unknown}`);
  await using player = new Player(definition, venue);
  return await player.play();
}

/** A framework that can hold back its acknowledgements. */
class HoldingFramework extends Framework {
  held: Json[] | undefined;

  override async call(call: Json): Promise<void> {
    if (call.type === "ACKNOWLEDGE" && this.held !== undefined) this.held.push(call);
    else await super.call(call);
  }
}

class Player implements AsyncDisposable {
  readonly #framework: HoldingFramework;
  /** The tasks by id, each with the number of updates that earlier tasks with that id had received. */
  readonly #tasks = new Map<string, { readonly task: Task; readonly earlier: number }>();
  /** How long to wait for an event. A recording that gave up waiting must not be overtaken by a late one. */
  readonly #patience: number;
  #declining: NodeJS.Timeout | undefined;
  #tornDown = false;

  constructor(
    private readonly definition: Case,
    private readonly venue: Venue,
  ) {
    const { capabilities = [], ...info } = definition.framework;
    this.#framework = new HoldingFramework([venue.master], {
      ...{ name: definition.name, roles: ["probe"], failover_timeout: 0, ...info },
      capabilities: ["MULTI_ROLE", ...capabilities].map((type) => ({ type })),
    });
    if (definition.hold_acknowledgements === true) this.#framework.held = [];
    this.#patience =
      definition.recorded.notes?.some((note) => !note.includes("executor exit")) === true ? 30 : 90;
  }

  async play(): Promise<Replay> {
    await this.#framework.subscribe();
    await this.#launch(this.definition.operation, this.definition.tasks);
    const launchedAt = Date.now() / 1000;
    for (const step of this.definition.steps)
      for (const [action, argument] of Object.entries(step)) await this.#step(action, argument);
    await this.#until(() => this.#tornDown || [...this.#tasks.keys()].every((id) => this.#hasEnded(id)));
    // Leave time for updates that should not come.
    await pause(1000);
    const updates = [...this.#tasks.values()].flatMap(({ task }) => task.updates());
    return { updates, launchedAt, agentIp: this.#task().offer.url.address.ip };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#declining);
    if (!this.#tornDown) await this.#framework.close();
  }

  async #step(action: string, argument: unknown): Promise<void> {
    const { task: id, ...fields } = argument as Json & { task?: string };
    const task = this.#task(id);
    const { agent_id } = task.offer;
    switch (action) {
      case "sleep":
        return pause(Number(argument) * 1000);
      case "await":
        return this.#await(task, fields);
      case "kill":
        return this.#hasEnded(task.id) ? undefined : task.kill(fields);
      case "shutdown_executor":
        return task.shutDownExecutor();
      case "launch":
      case "launch_group":
        return this.#launch(action.toUpperCase(), argument as Json[]);
      case "message": {
        const message = { agent_id, executor_id: { value: task.executor }, ...fields };
        return this.#framework.call({ type: "MESSAGE", message });
      }
      case "reconcile":
        return this.#framework.call({
          type: "RECONCILE",
          reconcile: { tasks: [{ task_id: { value: task.id } }] },
        });
      case "acknowledge": {
        const { held = [] } = this.#framework;
        this.#framework.held = undefined;
        for (const call of held) await this.#framework.call(call);
        return undefined;
      }
      case "teardown":
        this.#tornDown = true;
        clearInterval(this.#declining);
        return this.#framework.close();
      case "restart_agent":
        return this.#restartAgent(task.offer, Number(fields.down_seconds ?? 0));
      default:
        throw new Error(`unknown step ${action}`);
    }
  }

  async #await(task: Task, conditions: Json): Promise<void> {
    for (const [name, wanted] of Object.entries(conditions)) {
      const fits = (status: Status): boolean =>
        Object.entries(wanted as Json).every(([key, value]) =>
          isDeepStrictEqual(status[key as keyof Status], value),
        );
      const wrote = async (): Promise<boolean> => (await task.file(name)).includes(String(wanted));
      const holds = {
        status: () => task.updates().some(fits),
        updates_after_starting: () => task.states().length >= Number(wanted),
        stdout: wrote,
        stderr: wrote,
      }[name];
      if (holds === undefined) throw new Error(`unknown condition ${name}`);
      await this.#until(() => this.#hasEnded(task.id) || holds());
    }
  }

  /** Waits for a condition. A timeout is no error, because the comparison will show what is missing. */
  async #until(condition: () => boolean | Promise<boolean>): Promise<void> {
    await eventually("", async () => condition(), this.#patience).catch(() => undefined);
  }

  async #launch(type: string, definitions: readonly Json[]): Promise<void> {
    if (type !== "LAUNCH" && type !== "LAUNCH_GROUP") throw new Error(`unknown operation ${type}`);
    const offer = await this.#offer();
    const tasks = definitions.map((definition) => {
      const { value: id } = definition.task_id as { value: string };
      const task = new Task(this.#framework, offer, id, type === "LAUNCH" ? id : "group");
      this.#tasks.set(id, { task, earlier: task.updates().length });
      const resources = [scalar("cpus", 0.5), scalar("mem", 64), ...((definition.resources ?? []) as Json[])];
      return { name: id, agent_id: offer.agent_id, ...definition, resources };
    });
    const executor = {
      ...{ type: "DEFAULT", executor_id: { value: "group" }, framework_id: this.#framework.id },
      resources: [scalar("cpus", 0.1), scalar("mem", 32), scalar("disk", 8)],
    };
    const content = type === "LAUNCH" ? { task_infos: tasks } : { executor, task_group: { tasks } };
    const accept = { offer_ids: [offer.id], operations: [{ type, [type.toLowerCase()]: content }] };
    await this.#framework.call({ type: "SUPPRESS" });
    await this.#framework.call({ type: "ACCEPT", accept });
    this.#declining = setInterval(
      () => void this.#decline(this.#framework.takeOffers()).catch(() => undefined),
      100,
    );
  }

  /** Waits for an offer of most of the case's agent, and declines all others. */
  async #offer(): Promise<Offer> {
    clearInterval(this.#declining);
    await this.#framework.call({ type: "REVIVE" });
    return eventually("an offer", async () => {
      const offers = this.#framework.takeOffers();
      const own = offers.filter(({ attributes }) => attributes?.[0]?.name === this.venue.agent);
      const found = own.find(({ resources }) =>
        resources.some(({ name, scalar }) => name === "cpus" && (scalar?.value ?? 0) >= 32),
      );
      await this.#decline(
        offers.filter((offer) => !own.includes(offer)),
        600,
      );
      await this.#decline(own.filter((offer) => offer !== found));
      return found;
    });
  }

  async #decline(offers: readonly Offer[], seconds = 0.5): Promise<void> {
    const decline = { offer_ids: offers.map(({ id }) => id), filters: { refuse_seconds: seconds } };
    if (offers.length > 0) await this.#framework.call({ type: "DECLINE", decline });
  }

  async #restartAgent({ url: { address } }: Offer, downSeconds: number): Promise<void> {
    const node = { container: this.venue.container } as ReadinessNode;
    await stopProgram(node, undefined);
    await pause(downSeconds * 1000);
    await resumeProgram(node, undefined);
    const agent = `http://${address.ip}:${address.port}`;
    await eventually(
      "the agent to register again",
      async () => {
        // Ask for /health first, because an early request for metrics can crash the agent.
        if (!(await fetch(`${agent}/health`)).ok) return false;
        return ((await (await fetch(`${agent}/metrics/snapshot`)).json()) as Json)["slave/registered"] === 1;
      },
      120,
    );
    await pause(1000);
  }

  /** Returns the task with this id, or the case's first task. */
  #task(id?: string): Task {
    const found = id === undefined ? [...this.#tasks.values()][0] : this.#tasks.get(id);
    if (found === undefined) throw new Error(`unknown task ${id ?? ""}`);
    return found.task;
  }

  #hasEnded(id: string): boolean {
    const updates = this.#task(id).updates().slice(this.#tasks.get(id)?.earlier);
    return updates.some(({ state }) => terminal.test(state));
  }
}
