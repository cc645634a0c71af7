import assert from "node:assert/strict";
import { docker } from "../../../core/engine/docker";
import { atLeast } from "../../../core/mesos/versions";
import type { ReadinessNode } from "../../../core/model/plan";
import { resumeProgram, stopProgram } from "../../../core/readiness/rollout/keeper";
import { eventually, Framework, type Json, type Offer } from "../../helpers/framework";
import { role, scalar, taskInfo, type TaskSpec } from "./messages";
import { Task } from "./task";

/** The cluster that the behaviour tests run on. */
export interface Stage {
  /** The cluster's name, which prefixes its container names. */
  readonly cluster: string;
  readonly master: string;
  readonly version: string;
  /** This machine's address as seen from the cluster. */
  readonly host: string;
  /** The URL of server.py on this machine. */
  readonly files: string;
  /** A Docker image that contains Python and is already on the Docker engine. */
  readonly image: string;
}

let lastPort = 31_000;

/**
 * The framework for one behaviour test. It holds an offer only while launching a task, so that many tests can
 * run concurrently.
 */
export class Scene implements AsyncDisposable {
  /** A port that no concurrently running test uses. */
  readonly port = ++lastPort;
  #launched = 0;
  #declining: NodeJS.Timeout | undefined;
  /**
   * A callback that is set while a task is waiting to be launched. It receives each offer and returns whether
   * it accepted the offer.
   */
  #wanted: ((offer: Offer) => boolean) | undefined;

  private constructor(
    readonly stage: Stage,
    readonly framework: Framework,
  ) {}

  static async open(stage: Stage, killingState: boolean): Promise<Scene> {
    const capabilities = ["MULTI_ROLE", ...(killingState ? ["TASK_KILLING_STATE"] : [])];
    const info = { name: role, roles: [role], capabilities: capabilities.map((type) => ({ type })) };
    const framework = new Framework([stage.master], { ...info, failover_timeout: 0 });
    await framework.subscribe();
    const scene = new Scene(stage, framework);
    scene.#declining = setInterval(() => void scene.#declineAll().catch(() => undefined), 50);
    return scene;
  }

  since(version: string): boolean {
    return atLeast(this.stage.version, version);
  }

  /** Returns a Mesos URI for a path that server.py serves on this machine. */
  uri(path: string, fields: Json = {}): Json {
    return { value: `${this.stage.files}/${path}`, ...fields };
  }

  /**
   * Launches a task. Mesos uses the Docker executor if the spec has a Docker container, and otherwise the
   * command executor.
   */
  async launch(spec: TaskSpec): Promise<Task> {
    const offer = await this.#offer(spec.agent);
    const id = this.#nextId();
    await this.#accept(offer, spec, { type: "LAUNCH", launch: { task_infos: [taskInfo(id, offer, spec)] } });
    return new Task(this.framework, offer, id, id);
  }

  /** Launches a task group with the default executor. All groups of this framework share one executor. */
  async launchGroup<const Specs extends readonly TaskSpec[]>(
    ...specs: Specs
  ): Promise<{ [Index in keyof Specs]: Task }> {
    const offer = await this.#offer(undefined);
    const members = specs.map((spec) => ({ spec, id: this.#nextId() }));
    const executor = {
      type: "DEFAULT",
      executor_id: { value: "group" },
      framework_id: this.framework.id,
      resources: [scalar("cpus", 0.1), scalar("mem", 32), scalar("disk", 8)],
    };
    const task_group = { tasks: members.map(({ id, spec }) => taskInfo(id, offer, spec)) };
    await this.#accept(offer, specs[0] ?? {}, {
      type: "LAUNCH_GROUP",
      launch_group: { executor, task_group },
    });
    const tasks = members.map(({ id }) => new Task(this.framework, offer, id, "group"));
    return tasks as { [Index in keyof Specs]: Task };
  }

  /** Runs a task that must finish, and returns its stdout without the trailing newline. */
  async output(spec: TaskSpec): Promise<string> {
    return (await this.launch(spec)).output();
  }

  /**
   * Asserts that the task fails during the fetch step, before its command starts. Returns the sandbox's
   * stderr.
   */
  async failsToFetch(spec: TaskSpec): Promise<string> {
    const task = await this.launch({ shell: "true", ...spec });
    const { reason } = await task.ends("TASK_FAILED");
    assert.equal(reason, "REASON_CONTAINER_LAUNCH_FAILED");
    assert.deepEqual(task.states(), ["TASK_FAILED"]);
    return task.file("stderr");
  }

  /**
   * Kills the Mesos process of the "restarted" agent, and starts it again once `script` succeeds in the agent's
   * container. Only one behaviour may do this, because behaviours run concurrently.
   */
  async restartAgent(script: string): Promise<void> {
    const node = { container: `${this.stage.cluster}-agent-5-1` } as ReadinessNode;
    await stopProgram(node, undefined);
    try {
      await eventually(script, () => docker(["exec", node.container, "sh", "-c", script]));
    } finally {
      await resumeProgram(node, undefined);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#declining);
    await this.framework.close();
  }

  #nextId(): string {
    return `task-${++this.#launched}`;
  }

  /**
   * Declines any offers that are not needed to launch a task, so that other tests' frameworks can use them.
   */
  async #declineAll(): Promise<void> {
    const offers = this.framework.takeOffers().filter((offer) => this.#wanted?.(offer) !== true);
    if (offers.length === 0) return;
    const filters = { refuse_seconds: this.#wanted === undefined ? 5 : 0.5 };
    await this.framework.call({
      type: "DECLINE",
      decline: { offer_ids: offers.map(({ id }) => id), filters },
    });
  }

  async #offer(agent: string | undefined): Promise<Offer> {
    let found: Offer | undefined;
    this.#wanted = (offer) => {
      // Skip small offers, which contain only the resources that a finished task released.
      const isLargeOffer = offer.resources.some(
        ({ name, scalar }) => name === "cpus" && (scalar?.value ?? 0) >= 2,
      );
      if (!isLargeOffer || offer.attributes?.[0]?.name !== agent) return false;
      found = offer;
      this.#wanted = undefined;
      return true;
    };
    await this.framework.call({ type: "REVIVE" });
    return eventually("offer", () => Promise.resolve(found));
  }

  async #accept(offer: Offer, { before = [] }: TaskSpec, operation: Json): Promise<void> {
    const accept = {
      offer_ids: [offer.id],
      operations: [...before, operation],
      filters: { refuse_seconds: 5 },
    };
    await this.framework.call({ type: "ACCEPT", accept });
  }
}
