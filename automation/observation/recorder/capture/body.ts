/** The largest body that is decoded, in bytes. */
export const maxBody = 32 * 1024 * 1024;

/** Collects a body, or only counts its bytes if it is too large. */
export class Body {
  #parts: Buffer[] = [];
  size = 0;

  add(bytes: Buffer): void {
    this.size += bytes.length;
    if (this.size <= maxBody) this.#parts.push(bytes);
    else this.#parts = [];
  }

  get bytes(): Buffer | undefined {
    if (this.size > maxBody) return undefined;
    return this.#parts.length === 1 ? this.#parts[0] : Buffer.concat(this.#parts);
  }
}

/** Splits a RecordIO stream, in which each record follows a line with its length. */
export class RecordIoReader {
  #length = "";
  #missing = 0;
  #record = new Body();

  /** Returns the records that these bytes complete, or undefined if the stream is not RecordIO. */
  add(bytes: Buffer): Body[] | undefined {
    const records: Body[] = [];
    for (let at = 0; at < bytes.length;) {
      if (this.#missing === 0) {
        const end = bytes.indexOf(10, at);
        this.#length += bytes.toString("latin1", at, end < 0 ? bytes.length : end);
        if (!/^\d{1,12}$/.test(this.#length)) return undefined;
        if (end < 0) break;
        this.#missing = Number(this.#length);
        this.#length = "";
        at = end + 1;
      }
      const part = bytes.subarray(at, at + this.#missing);
      this.#record.add(part);
      this.#missing -= part.length;
      at += part.length;
      if (this.#missing > 0) break;
      records.push(this.#record);
      this.#record = new Body();
    }
    return records;
  }
}
