import { setTimeout as pause } from "node:timers/promises";
import { type SchedulerEvent, TestScheduler } from "./scheduler";

/** A JSON object in a message of the v1 scheduler API. */
export type Json = Readonly<Record<string, unknown>>;

export interface Status {
  readonly task_id: { readonly value: string };
  readonly agent_id?: { readonly value: string };
  readonly state: string;
  readonly uuid?: string;
  readonly message?: string;
  readonly reason?: string;
  readonly healthy?: boolean;
  readonly source?: string;
  readonly executor_id?: { readonly value: string };
  /** The time of the update, in seconds since the Unix epoch. */
  readonly timestamp?: number;
  /** The status update's data, encoded in base64. */
  readonly data?: string;
  readonly labels?: Json;
  readonly check_status?: Json;
  readonly container_status?: {
    readonly container_id?: { readonly value: string; readonly parent?: object };
    readonly network_infos?: readonly { readonly ip_addresses: readonly { readonly ip_address: string }[] }[];
  };
}

export interface Offer {
  readonly id: { readonly value: string };
  readonly agent_id: { readonly value: string };
  readonly hostname: string;
  readonly url: { readonly address: { readonly ip: string; readonly port: number } };
  readonly attributes?: readonly { readonly name: string }[];
  readonly resources: readonly { readonly name: string; readonly scalar?: { readonly value: number } }[];
}

/** A framework on the v1 scheduler API that records every update and can resubscribe with a new leader. */
export class Framework {
  readonly updates: Status[] = [];
  readonly #offers: Offer[] = [];
  #id: Json | undefined;
  #scheduler: TestScheduler | undefined;

  /** @param info FrameworkInfo fields that override the defaults */
  constructor(
    private readonly masters: readonly string[],
    private readonly info: Json = {},
  ) {}

  /** Subscribes to the current leading master, reusing the framework's id if it already has one. */
  async subscribe(): Promise<void> {
    await eventually("a leading master to subscribe to", async () => {
      this.#scheduler?.[Symbol.dispose]();
      this.#offers.length = 0;
      const info = {
        ...{ name: "releases", checkpoint: true, failover_timeout: 600, roles: ["*"] },
        ...(this.#id === undefined ? {} : { id: this.#id }),
        capabilities: [{ type: "MULTI_ROLE" }],
        ...this.info,
      };
      await TestScheduler.subscribe(await leaderOf(this.masters), info, {
        // Acknowledge through `call`, which a subclass may intercept.
        acknowledges: false,
        onEvent: (event, scheduler) => this.#take(event, scheduler),
      });
      return true;
    });
  }

  /**
   * Applies `operation` to the next offer that contains most of an agent's resources. Smaller offers, which
   * appear when a task finishes, are skipped.
   */
  async launch(operation: (offer: Offer) => Json): Promise<Offer> {
    const isLarge = ({ resources }: Offer): boolean =>
      resources.some(({ name, scalar }) => name === "cpus" && (scalar?.value ?? 0) > 1) &&
      resources.some(({ name }) => name === "ports");
    const offer = await eventually("an offer", () => Promise.resolve(this.#offers.find(isLarge)));
    this.#offers.splice(this.#offers.indexOf(offer), 1);
    await this.call({
      type: "ACCEPT",
      accept: { offer_ids: [offer.id], operations: [operation(offer)], filters: { refuse_seconds: 0 } },
    });
    return offer;
  }

  /** Returns the offers that have arrived. The caller must accept or decline them. */
  takeOffers(): Offer[] {
    return this.#offers.splice(0);
  }

  /** Waits for an update of the task. Fails at once if the task ended in another state. */
  async reached(
    task: string,
    state: string,
    fits: (status: Status) => boolean = () => true,
  ): Promise<Status> {
    return eventually(`${state} of ${task}`, () => {
      const own = this.updates.filter(({ task_id: id }) => id.value === task);
      const found = own.find((status) => status.state === state && fits(status));
      const end = own.find((status) => /FINISHED|FAILED|KILLED|LOST|ERROR|DROPPED|GONE/.test(status.state));
      if (found === undefined && end !== undefined)
        throw new Failure(`${task} ended in ${end.state}: ${end.message ?? end.reason ?? "no message"}`);
      return Promise.resolve(found);
    });
  }

  async call(call: Json): Promise<void> {
    if (this.#scheduler === undefined)
      throw new Error(`${String(call.type)}: the framework has not subscribed`);
    await this.#scheduler.call({ ...call, framework_id: this.#id });
  }

  get id(): Json {
    return this.#id ?? {};
  }

  async close(): Promise<void> {
    await this.call({ type: "TEARDOWN" });
    this.#scheduler?.[Symbol.dispose]();
  }

  #take({ subscribed, offers, update }: SchedulerEvent, scheduler: TestScheduler): void {
    if (subscribed !== undefined) {
      this.#id = subscribed.framework_id;
      this.#scheduler = scheduler;
    }
    this.#offers.push(...((offers?.offers ?? []) as readonly Offer[]));
    if (update === undefined) return;
    const { status } = update;
    this.updates.push(status);
    if (status.uuid === undefined) return;
    const acknowledge = { agent_id: status.agent_id, task_id: status.task_id, uuid: status.uuid };
    // Ignore errors, because the agent resends an update whose acknowledgement is lost.
    this.call({ type: "ACKNOWLEDGE", acknowledge }).catch(() => undefined);
  }
}

/** An error that stops polling at once, because retrying cannot help. */
export class Failure extends Error {}

/** Polls until there is a result. A `Failure` is rethrown at once, and any other error leads to a retry. */
export async function eventually<T>(
  what: string,
  probe: () => Promise<T | undefined | false>,
  seconds = 60,
): Promise<T> {
  const end = Date.now() + seconds * 1000;
  let last = "";
  while (Date.now() < end) {
    try {
      const found = await probe();
      if (found !== undefined && found !== false) return found;
    } catch (error) {
      if (error instanceof Failure) throw error;
      last = error instanceof Error ? `: ${error.message}` : "";
    }
    await pause(100);
  }
  throw new Error(`timed out after ${seconds} s waiting for: ${what}${last}`);
}

/** Returns the `host:port` of the leading master, according to the masters' redirects. */
export async function leaderOf(masters: readonly string[]): Promise<string> {
  for (const master of masters) {
    const answer = await fetch(`http://${master}/master/redirect`, {
      redirect: "manual",
      signal: AbortSignal.timeout(2000),
    }).catch(() => undefined);
    const leader = /^(?:http:)?\/\/([^/]+)/.exec(answer?.headers.get("location") ?? "")?.[1];
    if (leader === undefined) continue;
    const state = await fetch(`http://${leader}/health`, { signal: AbortSignal.timeout(2000) }).catch(
      () => undefined,
    );
    if (state?.status === 200) return leader;
  }
  throw new Error("there is no leading master");
}
