import { headerLength, socketsOf } from "./ipv4";

/** One end of a connection, as `address:port`. */
export type SocketAddress = string;

/** Receives the bytes that one end of a connection sent, in order. */
export interface Reader {
  /** @param at the time in milliseconds since the epoch */
  data(bytes: Buffer, at: number): void;
  /** Reports that bytes are missing. The next data starts at an arbitrary point. */
  lost(): void;
  end(at: number): void;
}

/**
 * Returns the readers for a new connection: first of the end that sent the packet, then of the other end.
 * @param fromStart whether the connection's handshake was captured
 */
export type Accept = (
  from: SocketAddress,
  to: SocketAddress,
  fromStart: boolean,
) => readonly [Reader, Reader];

const fin = 1;
const syn = 2;
const reset = 4;
const ack = 16;

/** The most segments that wait for a missing one. TCP itself would have resent it long before. */
const maxWaiting = 4096;

/** How many closed connections are remembered, so that a late retransmission is not taken for a new one. */
const maxClosed = 4096;

/** Reassembles the TCP streams in a sequence of IPv4 packets. */
export class TcpStreams {
  readonly #accept: Accept;
  readonly #open = new Map<string, Direction>();
  #closed = [new Set<string>(), new Set<string>()] as const;

  constructor(accept: Accept) {
    this.#accept = accept;
  }

  add(packet: Buffer, at: number): void {
    const start = headerLength(packet);
    // Flows are keyed by their raw addresses and ports, which is cheaper than formatting them for every packet.
    const source = flowEnd(packet, 12, start);
    const target = flowEnd(packet, 16, start + 2);
    const key = source + target;
    const reverseKey = target + source;
    const sequence = packet.readUInt32BE(start + 4);
    const flags = packet.readUInt8(start + 13);
    // The length is 0 in packets above 64 KB, which Linux passes between local interfaces.
    const bytes = packet.subarray(
      start + (packet.readUInt8(start + 12) >> 4) * 4,
      packet.readUInt16BE(2) || undefined,
    );
    const opens = (flags & (syn | ack)) === syn;
    let direction = this.#open.get(key);
    if (opens && direction?.first !== sequence) {
      this.#close(key, reverseKey, at);
      direction = undefined;
    }
    if (direction === undefined) {
      if (!opens && (bytes.length === 0 || this.#closed.some((keys) => keys.has(key)))) return;
      const [sender, receiver] = this.#accept(...socketsOf(packet), opens);
      direction = new Direction(sender, opens);
      this.#open.set(key, direction).set(reverseKey, new Direction(receiver, opens));
    }
    const reverse = this.#open.get(reverseKey);
    if ((flags & ack) !== 0) reverse?.acknowledged(packet.readUInt32BE(start + 8), at);
    direction.add(sequence, bytes, flags, at);
    if ((flags & reset) !== 0 || (direction.ended && reverse?.ended === true))
      this.#close(key, reverseKey, at);
  }

  /** Ends every stream, because the capture has ended. */
  end(at: number): void {
    for (const direction of this.#open.values()) direction.close(at);
    this.#open.clear();
  }

  #close(key: string, reverseKey: string, at: number): void {
    for (const one of [key, reverseKey]) {
      this.#open.get(one)?.close(at);
      if (this.#open.delete(one)) this.#closed[0].add(one);
    }
    if (this.#closed[0].size > maxClosed) this.#closed = [new Set(), this.#closed[0]];
  }
}

class Direction {
  readonly #reader: Reader;
  readonly #fromStart: boolean;
  /** The sequence number of the SYN. */
  first: number | undefined;
  ended = false;
  #next: number | undefined;
  #fin: number | undefined;
  /** Segments that arrived ahead of a missing one, in order. */
  readonly #waiting: { readonly sequence: number; readonly bytes: Buffer }[] = [];

  constructor(reader: Reader, fromStart: boolean) {
    this.#reader = reader;
    this.#fromStart = fromStart;
  }

  add(start: number, bytes: Buffer, flags: number, at: number): void {
    if (this.ended) return;
    const sequence = (flags & syn) === 0 ? start : (start + 1) >>> 0;
    if ((flags & syn) !== 0) {
      this.first = start;
      this.#next ??= sequence;
    }
    if (bytes.length === 0 && (flags & fin) === 0) return;
    if (this.#next === undefined && this.#fromStart) this.#reader.lost();
    this.#next ??= sequence;
    if ((flags & fin) !== 0) this.#fin = (sequence + bytes.length) >>> 0;
    if (sequence === this.#next && bytes.length > 0) {
      // Nearly every segment is the next one, and need not wait.
      this.#next = (sequence + bytes.length) >>> 0;
      this.#reader.data(bytes, at);
    } else {
      const place = this.#waiting.findLastIndex((other) => distance(other.sequence, sequence) >= 0) + 1;
      this.#waiting.splice(place, 0, { sequence, bytes });
    }
    this.#deliver(at);
    if (this.#waiting.length > maxWaiting) this.#skip(at);
  }

  /** If the other end has received bytes that were not captured, no retransmission will fill the hole. */
  acknowledged(sequence: number, at: number): void {
    while (!this.ended && this.#next !== undefined && distance(this.#next, sequence) > 0) {
      const [waiting] = this.#waiting;
      // Segments that several processors send at once may be captured late, so wait for proof of a hole.
      if (waiting === undefined || distance(waiting.sequence, sequence) < 0) break;
      this.#skip(at);
    }
  }

  close(at: number): void {
    while (!this.ended && this.#waiting.length > 0) this.#skip(at);
    if (!this.ended) this.#reader.end(at);
    this.ended = true;
  }

  #skip(at: number): void {
    this.#reader.lost();
    this.#next = this.#waiting[0]?.sequence;
    this.#deliver(at);
  }

  #deliver(at: number): void {
    for (let segment; (segment = this.#waiting[0]) !== undefined && this.#next !== undefined;) {
      const known = distance(segment.sequence, this.#next);
      if (known < 0) return;
      this.#waiting.shift();
      if (known >= segment.bytes.length) continue;
      this.#next = (segment.sequence + segment.bytes.length) >>> 0;
      this.#reader.data(segment.bytes.subarray(known), at);
    }
    if (this.#next !== this.#fin) return;
    this.ended = true;
    this.#reader.end(at);
  }
}

/** How far `to` is ahead of `from`. Sequence numbers wrap around. */
function distance(from: number, to: number): number {
  return (to - from) | 0;
}

function flowEnd(packet: Buffer, address: number, port: number): string {
  return String.fromCharCode(
    packet.readUInt16BE(address),
    packet.readUInt16BE(address + 2),
    packet.readUInt16BE(port),
  );
}
