import { setTimeout as pause } from "node:timers/promises";
import { recordsOf } from "../integration/record-io";

interface Event {
  readonly type: string;
  readonly subscribed?: { readonly framework_id: Value };
  readonly offers?: { readonly offers: readonly Offer[] };
  readonly update?: { readonly status: Status };
}

interface Value {
  readonly value: string;
}

interface Offer {
  readonly id: Value;
  readonly agent_id: Value;
}

interface Status {
  readonly task_id: Value;
  readonly agent_id?: Value;
  readonly state: string;
  readonly message?: string;
  readonly uuid?: string;
}

const resources = [
  { name: "cpus", type: "SCALAR", scalar: { value: 0.05 } },
  { name: "mem", type: "SCALAR", scalar: { value: 32 } },
];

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
  #id: Value | undefined;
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
    const id = this.#id === undefined ? {} : { id: this.#id };
    const { checkpoint } = this;
    const framework = {
      ...{ user: this.user, name: checkpoint ? "steady" : "hasty", checkpoint },
      ...{ failover_timeout: checkpoint ? 600 : 0, ...id },
    };
    const subscribe = { type: "SUBSCRIBE", subscribe: { framework_info: framework } };
    const response = await this.#call(master, undefined, subscribe);
    if (response.status !== 200 || response.body === null) return;
    const stream = response.headers.get("Mesos-Stream-Id") ?? "";
    for await (const event of recordsOf<Event>(response.body)) await this.#take(event, master, stream);
  }

  async #take({ subscribed, offers, update }: Event, master: string, stream: string): Promise<void> {
    if (subscribed !== undefined) {
      this.#id = subscribed.framework_id;
      this.subscribedTo = master;
      // Reconcile the tasks, to learn about state changes that happened while the framework was disconnected.
      await this.#call(master, stream, { type: "RECONCILE", reconcile: { tasks: [] } });
    }
    for (const offer of offers?.offers ?? []) await this.#answer(offer, master, stream);
    const status = update?.status;
    if (status === undefined) return;
    this.updateLines.push([status.task_id.value, status.state, status.message ?? ""].join(" ").trim());
    const { agent_id, task_id, uuid } = status;
    if (uuid !== undefined)
      await this.#call(master, stream, { type: "ACKNOWLEDGE", acknowledge: { agent_id, task_id, uuid } });
  }

  async #answer({ id, agent_id }: Offer, master: string, stream: string): Promise<void> {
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
    await this.#call(
      master,
      stream,
      count === 0
        ? { type: "DECLINE", decline: { offer_ids: [id], filters } }
        : { type: "ACCEPT", accept: { offer_ids: [id], operations, filters } },
    );
  }

  #call(master: string, stream: string | undefined, body: object): Promise<Response> {
    const id = stream === undefined ? {} : { "Mesos-Stream-Id": stream };
    return fetch(`http://${master}/api/v1/scheduler`, {
      method: "POST",
      redirect: "manual",
      headers: { "Content-Type": "application/json", Accept: "application/json", ...id },
      body: JSON.stringify(this.#id === undefined ? body : { ...body, framework_id: this.#id }),
      signal: this.#cancel.signal,
    });
  }
}
