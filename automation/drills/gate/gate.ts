import type { MessageMoment } from "../../../core/model/spec/drill-spec";
import { stepText } from "../../../core/drills/message-moment";
import { StepReader } from "../claims/steps";
import type { Message } from "../../observation/exchange/message";
import { Connection, type WireMessage, type Request } from "../../observation/recorder/capture/connection";
import type { Definitions } from "../../observation/recorder/capture/protobuf";
import { Translator } from "../../observation/recorder/capture/translate";
import type { SocketEvents, Sockets } from "./wire";

/** A connection through the gate. */
export interface Passage {
  readonly address: string;
  /** Whether it carries the message of the drill's moment. */
  readonly hasMoment: boolean;
}

interface Link extends Passage {
  readonly parser: Connection;
  /** Which of its two sockets leads to the scheduler. */
  readonly outerSide: 0 | 1;
  hasMoment: boolean;
  isCut?: true;
  /** Whether it has carried a scheduler's message. Other connections, such as our own queries, are never held. */
  isScheduler: boolean;
  /** The data that is held back, in order. Null is the end of the stream. */
  readonly held: { readonly socket: number; readonly bytes: Buffer | null }[];
  ends: number;
}

/** The parser counts the slice that ends a message toward its limit for the next one's head. */
const longestSlice = 16 * 1024;

/** The statuses with which a master asks for a call again: at the leader, with credentials, or later. */
const askAgain = [307, 401, 503];

/**
 * Passes the exchange between frameworks and a master until one message, and then holds all of it until `release`.
 *
 * Bytes are parsed a line at a time. No line completes one message and also holds all of the next, so the exchange can
 * stop exactly between two messages, whatever the packets were. Neither side can act on a message whose end is held.
 */
export class Gate implements SocketEvents {
  readonly #moment: MessageMoment;
  readonly #sockets: Sockets;
  readonly #translator = new Translator();
  readonly #steps = new StepReader();
  /** By the number of the client's socket. */
  readonly #links = new Map<number, Link>();
  readonly #parts: WireMessage[] = [];
  #state: "passing" | "holding" | "open" = "passing";
  #matches = 0;
  /** The call that has been delivered, while Mesos has yet to answer it. */
  #unanswered: Request | undefined;
  #arrive: () => void = () => undefined;
  /** Resolves when the exchange is held at the moment. */
  readonly reached: Promise<void>;
  /** How often each step has come before the moment. */
  readonly seen = new Map<string, number>();
  /** The framework ids that a scheduler knew at the moment. */
  readonly knownIds = new Set<string>();
  /** The framework ids that a scheduler had used in a call by then. */
  readonly usedIds = new Set<string>();
  /** Whether a scheduler has closed a connection on which something was held. */
  hasGivenUp = false;
  /** Whether the message of the moment is one that Mesos answers. */
  isAnswered = false;
  /** The message of the moment. */
  message: Message | undefined;
  /** The messages that were held back, in order. */
  readonly withheld: { readonly message: Message; readonly link: Pick<Link, "isCut"> }[] = [];

  /** @param definitions the definitions of the protobuf messages, or why there are none */
  constructor(moment: MessageMoment, sockets: Sockets, definitions: Definitions | string) {
    this.#moment = moment;
    this.#sockets = sockets;
    this.#translator.definitions = definitions;
    this.reached = new Promise<void>((resolve) => (this.#arrive = resolve)).then(() => sockets.catchUp());
  }

  opened(client: number, address: string, isOutgoing = false): void {
    const observer = {
      place: { master: "" },
      nodes: new Set<string>(),
      onPart: (part: WireMessage) => void this.#parts.push(part),
      onProblem: () => undefined,
    };
    const parser = new Connection(observer, `${address}:0`, isOutgoing, true);
    const fresh = { hasMoment: false, isScheduler: false, held: [], ends: 0 };
    this.#links.set(client, { address, parser, outerSide: isOutgoing ? 1 : 0, ...fresh });
  }

  received(socket: number, bytes: Buffer): void {
    const link = this.#links.get(socket & ~1);
    if (link === undefined) return;
    const reader = socket % 2 === 0 ? link.parser.requests : link.parser.responses;
    let passing = this.#state === "open" ? bytes.length : 0;
    let lastEnd = 0;
    for (let at = passing; at < bytes.length;) {
      const end = Math.min(bytes.indexOf(10, at) + 1 || bytes.length, at + longestSlice);
      reader.data(bytes.subarray(at, end), Date.now());
      const wasPassing = this.#state === "passing";
      const parts = this.#parts.splice(0);
      for (const part of parts) this.#notice(part, link);
      if (this.#state === "passing" || !link.isScheduler) passing = end;
      // Hold a message's beginning too if possible. With that, Go's client would not hand over the earlier events.
      else if (wasPassing) passing = this.#moment.delivery === "after" ? end : lastEnd;
      if (parts.length > 0) lastEnd = end;
      at = end;
    }
    if (passing > 0) this.#sockets.write(socket ^ 1, bytes.subarray(0, passing));
    if (passing < bytes.length) link.held.push({ socket: socket ^ 1, bytes: bytes.subarray(passing) });
  }

  ended(socket: number): void {
    const link = this.#links.get(socket & ~1);
    if (link === undefined) return;
    link.ends++;
    if (this.#state === "holding" && link.isScheduler) {
      // A client that has its whole answer does not wait for the master's end of the stream.
      const isWaiting = link.hasMoment || link.held.some(({ bytes }) => bytes !== null);
      this.hasGivenUp ||= socket % 2 === link.outerSide && isWaiting;
      link.held.push({ socket: socket ^ 1, bytes: null });
      // A master that hangs up will not answer.
      if (link.hasMoment && socket % 2 !== link.outerSide) this.#arrive();
      return;
    }
    this.#sockets.end(socket ^ 1);
    if (link.ends === 2) this.#links.delete(socket & ~1);
  }

  /** Lets everything pass from now on, apart from the schedulers' connections that are cut, with all that they hold. */
  async release(isCut: (passage: Passage) => boolean = () => false): Promise<void> {
    if (this.#state === "open") return;
    await this.#sockets.catchUp();
    this.#state = "open";
    for (const [client, link] of this.#links) {
      if (!link.isScheduler || !isCut(link)) continue;
      link.isCut = true;
      this.#links.delete(client);
      this.#sockets.reset(client);
    }
    this.#flush();
    this.#sockets.leave();
    await this.#sockets.catchUp();
  }

  #flush(): void {
    for (const { socket, bytes } of [...this.#links.values()].flatMap(({ held }) => held.splice(0)))
      if (bytes === null) this.#sockets.end(socket);
      else this.#sockets.write(socket, bytes);
  }

  #answered({ head }: WireMessage, link: Link): void {
    this.#unanswered = undefined;
    if (!askAgain.includes(head.status)) {
      this.#arrive();
      return;
    }
    this.#state = "passing";
    link.hasMoment = false;
    this.withheld.length = 0;
    this.#matches--;
    this.#flush();
  }

  #notice(part: WireMessage, link: Link): void {
    if (part.request.api !== "scheduler" && part.request.wire === undefined) return;
    link.isScheduler = true;
    if (part.role === "response" && part.request === this.#unanswered) this.#answered(part, link);
    const { message } = this.#translator.translate(part);
    if (this.#state !== "passing") {
      this.withheld.push({ message, link });
      return;
    }
    const step = this.#steps.stepOf(message);
    if (step === undefined) return;
    const { kind, type, state = step.state, occurrence, delivery } = this.#moment;
    const isMoment =
      step.kind === kind && step.type === type && step.state === state && ++this.#matches === occurrence;
    // A call shows what its sender knows, but an event must arrive first.
    if (message.framework !== undefined && (step.kind === "call" || !isMoment || delivery === "after"))
      this.knownIds.add(message.framework);
    if (message.framework !== undefined && step.kind === "call") this.usedIds.add(message.framework);
    if (!isMoment) {
      this.seen.set(stepText(step), (this.seen.get(stepText(step)) ?? 0) + 1);
      return;
    }
    this.#state = "holding";
    link.hasMoment = true;
    this.message = message;
    if (delivery === "before") this.withheld.push({ message, link });
    this.isAnswered = kind === "call" && message.protocol !== "libmesos";
    // Only its answer shows that Mesos has a call. Without one, it counts as delivered once it has been sent on.
    if (this.isAnswered && delivery === "after") this.#unanswered = part.request;
    else this.#arrive();
  }
}
