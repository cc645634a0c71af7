import { Newest } from "../../../core/base/collections";
import { readableLine } from "../../report/text";
import type { LogLine } from "../../observation/evidence/evidence";

/** The maximum line length in characters. */
const longest = 4000;

/** How many lines are kept from the start and from the end of a test's output. */
const first = 50;
const last = 200;

interface RecordedLine {
  /** The time in epoch milliseconds. Formatting is deferred, because most lines end up being discarded. */
  readonly at: number;
  readonly text: string;
}

/** Records a test's output lines with timestamps, in bounded memory. */
export class TestLines {
  readonly #head: RecordedLine[] = [];
  readonly #tail = new Newest<RecordedLine>(last);

  add(text: string): void {
    const line = { at: Date.now(), text };
    if (this.#head.length < first) this.#head.push(line);
    else this.#tail.add(line);
  }

  lines(): LogLine[] {
    return [...this.#head, ...this.#tail.items()].map(({ at, text }) => ({
      at: new Date(at).toISOString(),
      text: readableLine(text, longest),
    }));
  }
}
