/** Builds the IPv4 packets of one TCP connection, as a capture would deliver them. */
export class TcpPackets {
  readonly #ends: readonly [Buffer, Buffer];
  readonly #next: [number, number];

  /** The ends are `address:port`. @param sequence the first sequence number of both ends */
  constructor(client: string, server: string, sequence = 1000) {
    this.#ends = [endOf(client), endOf(server)];
    this.#next = [sequence, sequence];
  }

  open(): Buffer[] {
    return [this.#packet(0, syn), this.#packet(1, syn | ack), this.#packet(0, ack)];
  }

  /** Returns the client's packets for these bytes, with at most `size` bytes in each. */
  send(bytes: string | Buffer, size?: number): Buffer[] {
    return this.#segments(0, bytes, size);
  }

  reply(bytes: string | Buffer, size?: number): Buffer[] {
    return this.#segments(1, bytes, size);
  }

  close(): Buffer[] {
    return [this.#packet(0, fin | ack), this.#packet(1, fin | ack), this.#packet(0, ack)];
  }

  #segments(side: 0 | 1, content: string | Buffer, size = 60_000): Buffer[] {
    const bytes = Buffer.from(content);
    return Array.from({ length: Math.ceil(bytes.length / size) }, (_, i) =>
      this.#packet(side, ack, bytes.subarray(i * size, (i + 1) * size)),
    );
  }

  #packet(side: 0 | 1, flags: number, bytes: Buffer = Buffer.alloc(0)): Buffer {
    const other = side === 0 ? 1 : 0;
    const packet = Buffer.concat([emptyHeaders, bytes]);
    packet.writeUInt16BE(packet.length, 2);
    for (const [i, end] of [this.#ends[side], this.#ends[other]].entries()) {
      end.copy(packet, 12 + 4 * i, 0, 4);
      end.copy(packet, 20 + 2 * i, 4);
    }
    packet.writeUInt32BE(this.#next[side] >>> 0, 24);
    packet.writeUInt32BE(this.#next[other] >>> 0, 28);
    packet[33] = flags;
    this.#next[side] += bytes.length + ((flags & (syn | fin)) === 0 ? 0 : 1);
    return packet;
  }
}

const fin = 1;
const syn = 2;
const ack = 16;

/** An IP header and a TCP header of five words each. */
const emptyHeaders = Object.assign(Buffer.alloc(40), { 0: 0x45, 9: 6, 32: 0x50 });

function endOf(text: string): Buffer {
  const [a = 0, b = 0, c = 0, d = 0, port = 0] = text.split(/[.:]/).map(Number);
  return Buffer.from([a, b, c, d, port >> 8, port & 255]);
}

/** Formats a request or a response. An object is sent as JSON. */
export function http(
  line: string,
  body: object | string = "",
  headers: Readonly<Record<string, string>> = {},
): Buffer {
  const isJson = typeof body === "object" && !(body instanceof Uint8Array);
  const bytes = Buffer.from(isJson ? JSON.stringify(body) : (body as string));
  const all = {
    ...(isJson ? { "Content-Type": "application/json" } : {}),
    ...headers,
    "Content-Length": bytes.length,
  };
  const head = [
    line.startsWith("HTTP/") ? line : `${line} HTTP/1.1`,
    ...Object.entries(all).map((pair) => pair.join(": ")),
  ];
  return Buffer.concat([Buffer.from(`${head.join("\r\n")}\r\n\r\n`), bytes]);
}

/** The head of the response that carries a subscription's events. */
export function streamHead(type = "application/json"): string {
  return `HTTP/1.1 200 OK\r\nContent-Type: ${type}\r\nTransfer-Encoding: chunked\r\n\r\n`;
}

/** Formats an event as a RecordIO record in an HTTP chunk. */
export function eventChunk(event: object): Buffer {
  const bytes = Buffer.from(event instanceof Uint8Array ? event : JSON.stringify(event));
  const record = Buffer.concat([Buffer.from(`${bytes.length}\n`), bytes]);
  return Buffer.concat([Buffer.from(`${record.length.toString(16)}\r\n`), record, Buffer.from("\r\n")]);
}
