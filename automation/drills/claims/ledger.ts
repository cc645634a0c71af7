// Pure.
import { isActive } from "../../../core/observation/operator-state";
import { hasArrived } from "../../observation/exchange/delivery";
import { type Message, textAt } from "../../observation/exchange/message";
import { statusIn, type TaskStatus } from "../../observation/exchange/fields";

/** A status update that a framework got on its latest subscription, and has not acknowledged. */
export interface OpenUpdate extends TaskStatus {
  /** Undefined if the recording joined the framework's event stream after it had begun. */
  readonly framework: string | undefined;
  readonly master: string;
  /** When it was first sent, in epoch milliseconds. */
  readonly since: number;
  readonly timesSent: number;
  /** The master's answer to an acknowledgement that it found invalid. */
  readonly refusal?: string;
  /** Set if an acknowledgement named another agent. The master accepts that call, but the update stays open. */
  readonly misdirected?: true;
}

export interface LateUpdate extends OpenUpdate {
  /** When it was acknowledged. */
  readonly answered: number;
}

/**
 * A framework has this long to acknowledge an update. After that, the agent assumes that it is lost, and repeats it.
 * Source: apache/mesos src/slave/constants.hpp, STATUS_UPDATE_RETRY_INTERVAL_MIN.
 */
export const acknowledgeMilliseconds = 10_000;

/** A call that may end a task: a KILL, or a SHUTDOWN or a MESSAGE for an executor. */
export interface Order {
  readonly at: number;
  /** The id of the task in a KILL. Empty for the other calls. */
  readonly task: string;
}

/** The frameworks' duties, as far as the record of the exchange shows them. */
export interface Duties {
  readonly open: readonly OpenUpdate[];
  /** The updates that were open for `acknowledgeMilliseconds` or longer before their acknowledgement. */
  readonly late: readonly LateUpdate[];
  /** The number of acknowledged updates, by framework id. */
  readonly acknowledged: ReadonlyMap<string, number>;
  /** The frameworks that were asked to end, by a call or through the operator's endpoints. */
  readonly tornDown: ReadonlySet<string>;
  /** The ids of the tasks that a framework has asked Mesos to kill, and whose end it has not been told. */
  readonly dying: ReadonlySet<string>;
  /** In the order in which they were sent. */
  readonly orders: readonly Order[];
}

/** The remedy for an update that is `misdirected`. */
export const wrongAgent = "its ACKNOWLEDGE must have the update's agent_id";

/** A repetition that follows an acknowledgement this closely has crossed it, and needs none of its own. */
const crossingMilliseconds = 2000;

interface Answered {
  readonly update: OpenUpdate;
  readonly framework: string;
  readonly at: number;
}

/** Matches acknowledgements to status updates, one message at a time. */
export class Ledger {
  readonly #open = new Map<string, OpenUpdate>();
  readonly #late: LateUpdate[] = [];
  readonly #orders: Order[] = [];
  /** By the update's uuid. */
  readonly #answered = new Map<string, Answered>();
  /** The uuid in each ACKNOWLEDGE call that has no response yet, by the call's id. */
  readonly #calls = new Map<number, string>();
  /** How many teardowns of each framework, and how many kills of each task, have reached Mesos. */
  readonly #tornDown = new Map<string, number>();
  readonly #dying = new Map<string, number>();

  add(message: Message): void {
    const { kind, type } = message;
    // A framework has done its part once it has sent an acknowledgement, and the agent repeats the update if that is lost.
    if (!hasArrived(message) && type !== "ACKNOWLEDGE") return;
    const status = statusIn(message);
    this.#count(message, 1);
    if (kind === "call" && ["KILL", "SHUTDOWN", "MESSAGE"].includes(type))
      this.#orders.push({
        at: Date.parse(message.at),
        task: textAt(message.body, "kill", "task_id", "value"),
      });
    if (status !== undefined) this.#sent(status, message);
    else if (kind === "event" && type === "SUBSCRIBED") this.#subscribed(message.framework);
    else if (kind === "call" && type === "ACKNOWLEDGE") this.#acknowledged(message);
    else if (kind === "response" && type === "ACKNOWLEDGE") this.#responded(message);
  }

  /** Takes back a call that was captured, but that a drill's gate has kept from Mesos. */
  lose(call: Message): void {
    this.#count(call, -1);
  }

  #count(message: Message, change: number): void {
    const { kind, type, body } = message;
    const add = (counts: Map<string, number>, id: string): unknown =>
      counts.set(id, (counts.get(id) ?? 0) + change);
    if (kind === "call" && type === "KILL") add(this.#dying, textAt(body, "kill", "task_id", "value"));
    else if (kind !== "response" && /teardown$/i.test(type)) add(this.#tornDown, targetOf(message));
  }

  duties(): Duties {
    const acknowledged = new Map<string, number>();
    for (const { framework } of this.#answered.values())
      acknowledged.set(framework, (acknowledged.get(framework) ?? 0) + 1);
    return {
      open: [...this.#open.values()],
      late: [...this.#late],
      acknowledged,
      tornDown: counted(this.#tornDown),
      dying: counted(this.#dying),
      orders: [...this.#orders],
    };
  }

  #sent(status: TaskStatus, { framework, master, at }: Message): void {
    const { uuid } = status;
    if (!isActive(status.state)) this.#dying.delete(status.task);
    const time = Date.parse(at);
    if (uuid === "" || time - (this.#answered.get(uuid)?.at ?? -Infinity) < crossingMilliseconds) return;
    const known = this.#open.get(uuid);
    this.#open.set(
      uuid,
      known?.master === master
        ? { ...known, timesSent: known.timesSent + 1 }
        : { ...status, framework, master, since: time, timesSent: 1 },
    );
  }

  /** An update on an earlier connection may never have arrived. Its agent sends it again after a new subscription. */
  #subscribed(framework: string | undefined): void {
    for (const [uuid, update] of this.#open)
      if (update.framework === framework || update.framework === undefined) this.#open.delete(uuid);
  }

  #acknowledged({ id, body, framework = "", at, protocol }: Message): void {
    const uuid = textAt(body, "acknowledge", "uuid");
    const update = this.#open.get(uuid);
    if (update?.task !== textAt(body, "acknowledge", "task_id", "value")) return;
    const agent = textAt(body, "acknowledge", "agent_id", "value");
    if (agent !== "" && update.agent !== "" && agent !== update.agent) {
      this.#open.set(uuid, { ...update, misdirected: true });
      return;
    }
    this.#open.delete(uuid);
    const answered = Date.parse(at);
    this.#answered.set(uuid, { update, framework, at: answered });
    if (answered - update.since >= acknowledgeMilliseconds) this.#late.push({ ...update, answered });
    if (protocol !== "libmesos") this.#calls.set(id, uuid);
  }

  /** A redirect or a 503 is not the framework's fault, and the next leader sends the update again. */
  #responded({ inReplyTo = 0, status = 0, body }: Message): void {
    const uuid = this.#calls.get(inReplyTo) ?? "";
    this.#calls.delete(inReplyTo);
    const update = this.#answered.get(uuid)?.update;
    if (update === undefined || status < 400 || status >= 500) return;
    this.#answered.delete(uuid);
    this.#open.set(uuid, { ...update, refusal: `${status} ${textAt(body)}`.trim() });
  }
}

function counted(counts: ReadonlyMap<string, number>): Set<string> {
  return new Set([...counts].flatMap(([id, count]) => (count > 0 ? id : [])));
}

/** Returns the id of the framework in a TEARDOWN call of either API, or in a request for /teardown. */
function targetOf({ framework, body }: Message): string {
  const inForm = new URLSearchParams(textAt(body)).get("frameworkId");
  return framework ?? inForm ?? textAt(body, "teardown", "framework_id", "value");
}
