import { stamp } from "./docker";

/** How far a container's log has been read. A timestamp does not tell, because Podman gives many lines the same one. */
export class LogPosition {
  #newest = "";
  /** The lines that have the newest timestamp. */
  #last: string[] = [];
  #replay: { readonly since: string; readonly lines: string[] } = { since: "", lines: [] };

  /** @param lines the lines that have been read, with their timestamps */
  constructor(lines: readonly string[]) {
    for (const line of lines) this.isNew(line);
  }

  /** Prepares for reading the log again. Returns the time to read from, which is empty if there was no line yet. */
  rewind(): string {
    this.#replay = { since: this.#newest, lines: [...this.#last] };
    return this.#newest;
  }

  /** Takes note of a line, and returns whether it is read for the first time. */
  isNew(line: string): boolean {
    const at = stamp(line);
    if (at < this.#replay.since) return false;
    const known = this.#replay.lines.indexOf(line);
    if (known >= 0) {
      this.#replay.lines.splice(known, 1);
      return false;
    }
    if (at > this.#newest) {
      this.#newest = at;
      this.#last = [];
    }
    if (at === this.#newest) this.#last.push(line);
    return true;
  }
}
