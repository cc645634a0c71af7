import { setTimeout as pause } from "node:timers/promises";
import { type Offer, scalars, type SchedulerEvent, TestScheduler } from "./scheduler";
import { until } from "./until";

const resources = scalars({ cpus: 0.05, mem: 32 });

/**
 * A v1 HTTP framework that follows the leading master and records every status update. It never relaunches a
 * task, so a lost task stays lost.
 */
export class SteadyFramework implements AsyncDisposable {
  /** The status updates in order of arrival, as lines like `task-1 TASK_RUNNING`. */
  readonly updateLines: string[] = [];
  /** The address of the master that accepted the latest subscription. */
  subscribedTo: string | undefined;
  readonly #cancel = new AbortController();
  readonly #work: Promise<void>;
  #id: object | undefined;
  #launched = 0;

  /**
   * @param masters the `host:port` of each master
   * @param perOffer the maximum number of tasks per agent
   * @param checkpoint whether agents checkpoint the tasks; if false, tasks end when the framework disconnects
   * @param image if set, every fifth task runs in a Docker container from this image
   */
  constructor(
    readonly masters: readonly string[],
    readonly tasks: number,
    readonly perOffer: number,
    readonly checkpoint = true,
    readonly image?: string,
    readonly user = "root",
  ) {
    this.#work = this.#stay();
  }

  /** Returns the tasks whose latest state is `state`. */
  now(state: string): string[] {
    const newest = new Map(this.updateLines.map((line) => line.split(" ", 2) as [string, string]));
    return [...newest].flatMap(([task, last]) => (last === state ? [task] : []));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#cancel.abort();
    await this.#work;
  }

  async #stay(): Promise<void> {
    const { signal } = this.#cancel;
    while (!signal.aborted) {
      for (const master of this.masters) await this.#listen(master).catch(() => undefined);
      await pause(200, undefined, { signal }).catch(() => undefined);
    }
  }

  /**
   * Subscribes to a master and handles its events. Returns if the master is not the leader or the stream
   * ends.
   */
  async #listen(master: string): Promise<void> {
    const { checkpoint, user } = this;
    const info = {
      ...{ user, name: checkpoint ? "steady" : "hasty", checkpoint },
      ...{ failover_timeout: checkpoint ? 600 : 0, id: this.#id },
    };
    // Handle one event after another, or a launch could overtake the reconciliation and be reported by it.
    let handled = Promise.resolve();
    using scheduler = await TestScheduler.subscribe(master, info, {
      signal: this.#cancel.signal,
      // A call that fails ends the subscription, because the master may no longer lead.
      onEvent: (event, own) => {
        handled = handled.then(() => this.#take(event, master, own)).catch(() => own[Symbol.dispose]());
      },
    });
    await until("the end of the subscription", () => scheduler.ended || undefined, Infinity);
  }

  async #take(
    { subscribed, offers, update }: SchedulerEvent,
    master: string,
    scheduler: TestScheduler,
  ): Promise<void> {
    if (subscribed !== undefined) {
      this.#id = subscribed.framework_id;
      this.subscribedTo = master;
      // Reconcile the tasks, to learn about state changes that happened while the framework was disconnected.
      await scheduler.call({ type: "RECONCILE", reconcile: { tasks: [] } });
    }
    for (const offer of offers?.offers ?? []) await scheduler.call(this.#answerTo(offer));
    if (update === undefined) return;
    const { task_id, state, message = "" } = update.status;
    this.updateLines.push([task_id.value, state, message].join(" ").trim());
  }

  #answerTo({ id, agent_id }: Offer): Record<string, unknown> {
    const count = Math.min(this.perOffer, this.tasks - this.#launched);
    const task_infos = Array.from({ length: count }, () => {
      const name = `task-${++this.#launched}`;
      const inDocker = this.image !== undefined && this.#launched % 5 === 0;
      const container = { type: "DOCKER", docker: { image: this.image, network: "HOST" } };
      return {
        ...{ name, task_id: { value: name }, agent_id, resources },
        ...{ command: { value: "exec sleep 100000" }, ...(inDocker ? { container } : {}) },
      };
    });
    const operations = [{ type: "LAUNCH", launch: { task_infos } }];
    // Refuse further offers for the rest of the test.
    const filters = { refuse_seconds: 3600 };
    return count === 0
      ? { type: "DECLINE", decline: { offer_ids: [id], filters } }
      : { type: "ACCEPT", accept: { offer_ids: [id], operations, filters } };
  }
}
