/** A stretch of a text: the offset of its first character, and the offset after its last. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

export interface Occurrence<T> extends Span {
  readonly item: T;
}

/** The rolling hash shifts 32 bits by 4 for each character, so it depends on exactly this many. */
const window = 8;
/** Up to this many strings, one native search for each is faster than the index. */
const few = 12;
/** A string that was cut short is recognised by at least this many characters. */
const shortestHead = 4;
/** No report quotes a longer line. */
const longestHead = 4096;
const scratch = Buffer.allocUnsafe(16 * 1024);
const mixed = Int32Array.from({ length: 256 }, (_, code) => {
  const once = Math.imul(code + 1, 0x9e3779b1);
  return Math.imul(once ^ (once >>> 15), 0x85ebca6b);
});

/** Finds any of a growing set of strings, in a time that does not depend on their number. */
export class Matcher<T> {
  readonly #items = new Map<string, T>();
  readonly #unindexed: string[] = [];
  /** The lengths of the indexed strings, by the hash of their ends. */
  readonly #lengths = new Map<number, number[]>();
  /** One bit for each group of hashes, which spares most positions the look-up. */
  #bits: Int32Array | undefined;
  /** The strings by their first characters. Built when it is needed, which is seldom. */
  #heads: Map<string, string[]> | undefined;

  /** Adds a string, or replaces its item. */
  set(text: string, item: T): void {
    const { size } = this.#items;
    if (this.#items.set(text, item).size === size) return;
    this.#heads = undefined;
    if (text.length < window || size < few) this.#unindexed.push(text);
    else this.#index(text);
    // Once there is an index, every text is scanned anyway.
    if (size !== few) return;
    for (const one of this.#unindexed.splice(0))
      if (one.length < window) this.#unindexed.push(one);
      else this.#index(one);
  }

  get(text: string): T | undefined {
    return this.#items.get(text);
  }

  /** Returns every occurrence, overlapping ones too unless they are long, in no particular order. */
  find(text: string): Occurrence<T>[] {
    const found: Occurrence<T>[] = [];
    for (const one of this.#unindexed)
      for (let at = text.indexOf(one); at >= 0; at = text.indexOf(one, at + stride(one.length)))
        this.#check(text, at, at + one.length, found);
    const bits = this.#bits;
    if (bits === undefined || text.length < window) return found;
    // Reading bytes is several times faster than reading characters. Latin-1 keeps the low byte of each.
    for (let from = 0, hash = 0; from < text.length; from += scratch.length) {
      const size = scratch.write(from === 0 ? text : text.slice(from), "latin1");
      for (let at = 0; at < size; at++) {
        hash = ((hash << 4) + (mixed[scratch[at] ?? 0] ?? 0)) | 0;
        if (((bits[hash >>> 16] ?? 0) & (1 << (hash >>> 11))) === 0) continue;
        const end = from + at + 1;
        for (const length of this.#lengths.get(hash >> 2) ?? []) this.#check(text, end - length, end, found);
      }
    }
    return found;
  }

  /** Returns the strings that were cut short at an offset of a text, with as much of each as the text has. */
  findCutAt(text: string, end: number): Occurrence<T>[] {
    const heads = (this.#heads ??= this.#byHead());
    const found: Occurrence<T>[] = [];
    for (let start = Math.max(0, end - longestHead); start <= end - shortestHead; start++)
      for (const one of heads.get(text.slice(start, start + shortestHead)) ?? [])
        if (one.startsWith(text.slice(start, end)))
          found.push({ start, end, item: this.#items.get(one) as T });
    return found;
  }

  #byHead(): Map<string, string[]> {
    const heads = new Map<string, string[]>();
    for (const one of this.#items.keys()) {
      const head = one.slice(0, shortestHead);
      if (heads.get(head)?.push(one) === undefined) heads.set(head, [one]);
    }
    return heads;
  }

  #check(text: string, start: number, end: number, found: Occurrence<T>[]): void {
    const last = found.at(-1);
    if (
      last !== undefined &&
      last.end - last.start === end - start &&
      start > last.start &&
      start < last.start + stride(end - start)
    )
      return;
    const item = start < 0 ? undefined : this.#items.get(text.slice(start, end));
    if (item !== undefined) found.push({ start, end, item });
  }

  #index(text: string): void {
    let hash = 0;
    for (let at = text.length - window; at < text.length; at++)
      hash = ((hash << 4) + (mixed[text.charCodeAt(at) & 255] ?? 0)) | 0;
    const bits = (this.#bits ??= new Int32Array(1 << 16));
    bits[hash >>> 16] = (bits[hash >>> 16] ?? 0) | (1 << (hash >>> 11));
    const lengths = this.#lengths.get(hash >> 2);
    if (lengths === undefined) this.#lengths.set(hash >> 2, [text.length]);
    else if (!lengths.includes(text.length)) lengths.push(text.length);
  }
}

/** How far the next occurrence must be from the last. A long run of one character would otherwise match everywhere. */
function stride(length: number): number {
  return length < 256 ? 1 : length >> 2;
}
