// Pure.
import { isActive } from "../../../core/observation/operator-state";
import { type Message, textAt } from "../../observation/exchange/message";
import { launchedIn, offersIn, operationsIn, statusIn } from "../../observation/exchange/fields";

/** What a framework did with the offers and updates that Mesos sent it. Times are in epoch milliseconds. */
export interface Conduct {
  readonly offers: readonly TrackedOffer[];
  readonly launches: readonly number[];
  /** When it last got SUBSCRIBED, or 0 if that was before the record began. */
  readonly subscribed: number;
  /** When Mesos sent the latest message that it has answered. */
  readonly lastAnswered: number;
  /** When it last made a call of any kind. */
  readonly lastCall: number;
  /** When it was last told that a task has ended or is lost. */
  readonly lastLoss: number;
  /** The address of its latest libmesos driver, if it has one. */
  readonly pid: string | undefined;
}

export interface TrackedOffer {
  readonly master: string;
  readonly sent: number;
  /** When it was answered, rescinded, or made void by a new subscription. */
  ended?: number;
  isDeclined?: boolean;
}

interface Tracked {
  readonly offers: Map<string, TrackedOffer>;
  readonly open: Set<TrackedOffer>;
  readonly launches: number[];
  subscribed: number;
  lastAnswered: number;
  lastSent: number;
  lastCall: number;
  lastLoss: number;
  pid?: string | undefined;
}

/** A framework that keeps an offer for longer than this many milliseconds is taken to hold offers on purpose. */
export const promptMilliseconds = 1000;

/** Follows each framework's answers, one message at a time. A lost answer counts too, because it shows that the framework acts. */
export class ConductReader {
  readonly #frameworks = new Map<string, Tracked>();
  /** When each unacknowledged update was sent, by its uuid. A stream that was joined late does not name its framework. */
  readonly #updates = new Map<string, number>();

  add(message: Message): void {
    const { kind, type, framework } = message;
    const at = Date.parse(message.at);
    const uuid = statusIn(message)?.uuid ?? "";
    if (uuid !== "") this.#updates.set(uuid, at);
    if (framework === undefined || (kind !== "call" && kind !== "event")) return;
    const own = this.#of(framework);
    own[kind === "event" ? "lastSent" : "lastCall"] = at;
    if (!isActive(statusIn(message)?.state ?? "TASK_RUNNING")) own.lastLoss = at;
    // A driver that has been replaced still gets an ERROR.
    if (type === "SUBSCRIBED" || type === "OFFERS") own.pid = message.pid;
    if (launchedIn(message).length > 0) own.launches.push(at);
    this.#follow(own, message);
  }

  #follow(own: Tracked, message: Message): void {
    const { type, master } = message;
    const at = Date.parse(message.at);
    const end = (offer: TrackedOffer): void => {
      offer.ended ??= at;
      own.open.delete(offer);
    };
    const answer = (sent = 0): void => void (own.lastAnswered = Math.max(own.lastAnswered, sent));
    const named = offersIn(message).flatMap((id) => own.offers.get(id) ?? []);
    switch (type) {
      case "SUBSCRIBED":
        own.subscribed = at;
        own.open.forEach(end);
        return;
      case "OFFERS":
        for (const id of offersIn(message)) {
          const offer = { master, sent: at };
          own.offers.set(id, offer);
          own.open.add(offer);
        }
        return;
      case "RESCIND":
        named.forEach(end);
        return;
      case "ACCEPT":
      case "DECLINE":
        for (const offer of named) {
          offer.isDeclined ??= operationsIn(message).length === 0;
          answer(offer.sent);
          end(offer);
        }
        return;
      case "ACKNOWLEDGE": {
        const acknowledged = textAt(message.body, "acknowledge", "uuid");
        answer(this.#updates.get(acknowledged));
        this.#updates.delete(acknowledged);
        return;
      }
      // A framework that wants no offers may well ignore those that were already on their way.
      case "SUPPRESS":
        answer(own.lastSent);
    }
  }

  /** Returns each framework's conduct so far, by its id. */
  conducts(): Map<string, Conduct> {
    return new Map(
      [...this.#frameworks].map(
        ([id, { offers, launches, subscribed, lastAnswered, lastCall, lastLoss, pid }]) => [
          id,
          {
            offers: [...offers.values()].map((one) => ({ ...one })),
            launches: [...launches],
            subscribed,
            lastAnswered,
            lastCall,
            lastLoss,
            pid,
          },
        ],
      ),
    );
  }

  #of(id: string): Tracked {
    const times = { subscribed: 0, lastAnswered: 0, lastSent: 0, lastCall: 0, lastLoss: 0 };
    const own = this.#frameworks.get(id) ?? { offers: new Map(), open: new Set(), launches: [], ...times };
    this.#frameworks.set(id, own);
    return own;
  }
}

/**
 * Whether a framework had shown by `time` that it gives back the offers that it has no use for. Mesos lets a framework
 * keep an offer for ever, so only such a habit makes an offer something that needs an answer.
 */
export function declinesOffers({ offers, launches }: Conduct, time: number): boolean {
  const lastLaunch = launches.findLast((at) => at < time) ?? 0;
  const declined = offers.findLast(({ isDeclined, ended = Infinity }) => isDeclined === true && ended < time);
  // While it had work to launch, it may have declined only the offers that did not fit.
  if (declined === undefined || declined.sent <= lastLaunch) return false;
  // The launch before that may have been slow, as in a JVM that has just started.
  return offers
    .filter(({ isDeclined }) => isDeclined !== false)
    .every(({ sent, ended = Infinity }) =>
      ended < time
        ? ended - sent <= promptMilliseconds
        : sent > declined.sent && time - sent <= promptMilliseconds,
    );
}
