import { errorMessage } from "../../../../core/base/errors";
import { excerpt } from "../../exchange/mask";
import { type Gap, type Message, noKeyLog } from "../../exchange/message";
import { Connection, type ConnectionObserver, type WireMessage } from "./connection";
import type { Definitions } from "./protobuf";
import { type Accept, type SocketAddress, type Reader, TcpStreams } from "./tcp";
import { keyLineIn, KeyRing } from "./tls/key-ring";
import { type FailedHandshake, TlsSession } from "./tls/session";
import { isProtobuf, Translator, type WireBody } from "./translate";

export interface DecoderOptions {
  /** The addresses of the cluster's masters and agents. */
  readonly nodes: readonly SocketAddress[];
  /** The keys of our own containers, by address. Absent on ssh hosts, where the test shares the nodes' addresses. */
  readonly peers?: ReadonlyMap<string, string> | undefined;
  /** Whether any node speaks TLS. */
  readonly hasTls?: boolean;
  /** Provides Mesos' message definitions. Called when the first protobuf message arrives. */
  readonly definitions: () => Promise<Definitions>;
  readonly onLine: (line: Message | Gap, wire?: WireBody) => void;
  /** Called whenever a capture has handed over all the packets that it has for now. */
  readonly onPause?: () => void;
}

/** Receives the packets of one capture. */
export interface PacketSink {
  add(packet: Buffer, at: number): void;
  pause(): void;
  end(): void;
}

/** The most bytes that may wait for the definitions. */
const maxQueued = 256 * 1024 * 1024;

/** The most gaps that a record lists. Each already says that it is incomplete. */
const maxGaps = 100;

/** A secret is captured before the records that need it, so this wait only allows for packets that pass each other. */
const keyMilliseconds = 3000;

const unread: Reader = { data: () => undefined, lost: () => undefined, end: () => undefined };

/** Turns the packets of a cluster's masters and agents into one sequence of messages and gaps. */
export class Decoder {
  readonly #options: DecoderOptions;
  readonly #translator = new Translator();
  readonly #said = new Set<string>();
  readonly #keys = new KeyRing();
  #hasParts = false;
  #queue: WireMessage[] = [];
  #queuedBytes = 0;
  #loading: Promise<void> | undefined;
  #last = 0;
  /** While this is false, connections are followed but nothing is reported. */
  isOpen = false;

  constructor(options: DecoderOptions) {
    this.#options = options;
  }

  /** @param address where the node listens */
  packetsOf(node: string, address: SocketAddress, role: "master" | "agent" = "master"): PacketSink {
    const { peers, hasTls = false } = this.#options;
    const nodes = new Set(this.#options.nodes);
    const problems = {
      lost: ["cut-short", `some packets of ${node} were not captured`],
      tls: ["undecodable", `a connection to ${node} is encrypted`],
      "not-http": ["undecodable", `a connection to ${node} does not speak HTTP`],
    } as const;
    const place = role === "master" ? { master: node } : { master: "", agent: node };
    const observer: ConnectionObserver = {
      place,
      nodes,
      onPart: (part) => this.#enqueue(part),
      onProblem: (problem) => this.gap(problems[problem][0], problems[problem][1], role === "agent"),
    };
    // Only a restart begins a master's capture while the record is open.
    const whyMissed =
      this.isOpen && role === "master"
        ? "it was opened just after a restart, before the recording resumed"
        : "it is older than the recording";
    let logsKeys = false;
    const onUnreadable = (why: string | undefined): void => {
      const text =
        why === undefined && !logsKeys
          ? noKeyLog
          : `a TLS connection of ${node} cannot be decrypted, because ${why ?? "its keys were not captured"}`;
      this.gap("undecodable", text, role === "agent");
    };
    const accept: Accept = (from, to, fromStart) => {
      const other = to === address ? from : to;
      const peer = peers?.get(other.slice(0, other.indexOf(":")));
      // This is the inner side of a drill's gate. The record has the outer one, which is what the framework saw.
      if (peer === node) return [unread, unread];
      const outgoing = from !== address && to !== address;
      const seenBy = peer === undefined ? observer : { ...observer, place: { ...place, peer } };
      const connection = new Connection(seenBy, other, outgoing, fromStart);
      let readers = [connection.requests, connection.responses] as const;
      if (hasTls) {
        const plain = {
          readers,
          logged: outgoing ? 0 : 1,
          // A TLS connection can be read only from its handshake on, so one that the test opened earlier is a gap. On ssh
          // hosts it cannot be told from a node's, and is ignored.
          whyMissed: peers !== undefined && peer === undefined ? whyMissed : undefined,
          isIgnored: () => connection.isIgnored,
          onUnreadable,
        } as const;
        const onFailedHandshake = (failure: FailedHandshake, at: number): void => {
          // Clients open spare connections, so one without an alert matters only while the test has sent nothing.
          if (!outgoing && peer === undefined && (failure.alert !== undefined || !this.#hasParts))
            connection.handshakeFailed(failure, at);
        };
        ({ readers } = new TlsSession({ ...plain, onFailedHandshake }, this.#keys, fromStart));
      }
      return from === address ? [readers[1], readers[0]] : readers;
    };
    const streams = new TcpStreams(accept);
    const add = (packet: Buffer, at: number): void => {
      const line = hasTls ? keyLineIn(packet) : undefined;
      logsKeys ||= line !== undefined;
      if (line === undefined) streams.add(packet, at);
      else this.#keys.add(line);
    };
    return {
      add: (packet, at) => this.#guarded(() => add(packet, at)),
      pause: () => this.#options.onPause?.(),
      end: () => this.#guarded(() => streams.end(Date.now())),
    };
  }

  /** Reports a gap. A repeated one counts only if it is a new loss, after further messages. */
  gap(reason: Gap["reason"], text: string, minor = false): void {
    const key = `${text} ${minor} ${reason === "cut-short" ? this.#last : ""}`;
    if (!this.isOpen || this.#said.has(key) || (this.#said.size >= maxGaps && this.#said.has(reason))) return;
    this.#said.add(key);
    if (!minor) this.#said.add(reason);
    const line = excerpt(text, 300);
    this.#options.onLine({ kind: "gap", reason, text: line, after: this.#last, ...(minor ? { minor } : {}) });
  }

  /**
   * Reports the messages up to a time, in order. Each master's packets arrive with a delay of their own, so the caller
   * decides when all of them are in. Stops early at a message that needs definitions that are still being loaded.
   */
  release(until: number): void {
    this.#keys.giveUp(Date.now() - keyMilliseconds);
    this.#queue.sort((a, b) => a.at - b.at);
    let count = 0;
    for (const part of this.#queue) {
      if (part.at > until || (this.#translator.definitions === undefined && isProtobuf(part))) break;
      count++;
      this.#queuedBytes -= part.body.size;
      this.#guarded(() => {
        const translated = this.#translator.translate(part);
        const { message, problem } = translated;
        if (problem !== undefined) this.gap("undecodable", problem);
        this.#last = message.id;
        this.#options.onLine(message, translated);
      });
    }
    this.#queue = this.#queue.slice(count);
  }

  /** Reports every message that has arrived. */
  async drain(): Promise<void> {
    await this.#loading;
    this.#keys.giveUp(Infinity);
    this.release(Infinity);
  }

  #enqueue(part: WireMessage): void {
    if (!this.isOpen) return;
    if (this.#queuedBytes > maxQueued) {
      this.gap("dropped", "messages arrived faster than they could be decoded");
      return;
    }
    this.#hasParts = true;
    this.#queue.push(part);
    this.#queuedBytes += part.body.size;
    if (this.#loading !== undefined || !isProtobuf(part)) return;
    this.#loading = this.#options
      .definitions()
      .catch((error: unknown) => errorMessage(error))
      .then((definitions) => void (this.#translator.definitions = definitions));
  }

  /** Whatever is on the wire, it must not end the cell. */
  #guarded(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.gap("undecodable", `some traffic could not be decoded (${errorMessage(error)})`);
    }
  }
}
