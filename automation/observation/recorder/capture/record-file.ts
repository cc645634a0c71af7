import { appendFileSync, closeSync, openSync } from "node:fs";
import type { ExchangeLine, Gap, Message, Versions } from "../../exchange/message";

/** How many bytes of a record's beginning and of its end are kept. */
export interface SizeLimit {
  readonly head: number;
  readonly tail: number;
}

const megabyte = 1024 * 1024;

/** Writes a record. Its beginning goes to disk at once; past the limit, the newest lines wait in memory. */
export class RecordFile {
  readonly #descriptor: number;
  readonly #limit: SizeLimit;
  #batch: string[] = [];
  #headBytes = 0;
  #lastInHead = 0;
  /** The lines past the head, by their position. */
  readonly #tail = new Map<number, Buffer>();
  #tailBytes = 0;
  #dropped = 0;

  /** @throws Error if the file cannot be written, as do the methods */
  constructor(
    file: string,
    versions: Versions,
    limit: SizeLimit = { head: 96 * megabyte, tail: 32 * megabyte },
  ) {
    this.#limit = limit;
    this.#descriptor = openSync(file, "w");
    this.#batch.push(textOf({ kind: "header", format: 1, versions }));
    this.flush();
  }

  /** @param source the JSON text of the message's body, if that is known */
  add(line: Message | Gap, source?: string): void {
    const text = textOf(line, source);
    this.#headBytes += Buffer.byteLength(text);
    // Gaps are few, and must never be dropped.
    if (line.kind === "gap" || this.#headBytes <= this.#limit.head) {
      this.#batch.push(text);
      if (line.kind !== "gap") this.#lastInHead = line.id;
      return;
    }
    const bytes = Buffer.from(text);
    this.#tail.set(this.#dropped + this.#tail.size, bytes);
    this.#tailBytes += bytes.length;
    while (this.#tailBytes > this.#limit.tail) {
      this.#tailBytes -= this.#tail.get(this.#dropped)?.length ?? 0;
      this.#tail.delete(this.#dropped++);
    }
  }

  flush(): void {
    const text = this.#batch.join("");
    this.#batch = [];
    if (text !== "") appendFileSync(this.#descriptor, text);
  }

  /** Completes the file. Returns the gap for the messages that were dropped, if any. */
  end(at: string): Gap | undefined {
    const size = (this.#limit.head + this.#limit.tail) / megabyte;
    const text = `${this.#dropped} messages in the middle were dropped to stay within ${size} MB`;
    const gap =
      this.#dropped === 0
        ? undefined
        : ({ kind: "gap", reason: "dropped", text, after: this.#lastInHead } as const);
    try {
      if (gap !== undefined) this.#batch.push(textOf(gap));
      this.flush();
      appendFileSync(
        this.#descriptor,
        Buffer.concat([...this.#tail.values(), Buffer.from(textOf({ kind: "end", at }))]),
      );
    } finally {
      closeSync(this.#descriptor);
    }
    return gap;
  }
}

/** Serializing a body again costs as much as parsing it did, so its text is reused if it fits on one line. */
function textOf(line: ExchangeLine, source?: string): string {
  if (source === undefined || source.includes("\n") || source.includes("\r"))
    return `${JSON.stringify(line)}\n`;
  return `${JSON.stringify({ ...line, body: undefined }).slice(0, -1)},"body":${source}}\n`;
}
