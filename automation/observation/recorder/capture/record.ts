import { errorMessage } from "../../../../core/base/errors";
import { filterOf, type Secrets } from "../../../../core/redaction/redact";
import { SchedulerProcesses } from "../../exchange/delivery";
import type { Gap, Message, Versions } from "../../exchange/message";
import { RecordFile } from "./record-file";
import { LineFilter } from "./redact-lines";
import type { WireBody } from "./translate";

export interface RecordOptions {
  /** The path of the record, if one is to be written. */
  readonly file?: string | undefined;
  /** The values to hide in the file. A filter also learns the values in the messages. */
  readonly secrets?: Secrets;
}

/** Hands each line of an exchange to its listeners as it was, and to its file with the secrets hidden. Never throws. */
export class ExchangeRecord {
  readonly gaps: Gap[] = [];
  readonly #output: { readonly file: string; readonly filter: LineFilter } | undefined;
  readonly #listeners = new Set<(line: Message | Gap) => void>();
  readonly #processes = new SchedulerProcesses();
  #file: RecordFile | undefined;

  constructor({ file, secrets = [] }: RecordOptions) {
    if (file !== undefined) this.#output = { file, filter: new LineFilter(filterOf(secrets)) };
  }

  begin(versions: Versions): void {
    const { file } = this.#output ?? {};
    if (file !== undefined) this.#write(() => (this.#file = new RecordFile(file, versions)));
  }

  listen(listener: (line: Message | Gap) => void): Disposable {
    this.#listeners.add(listener);
    return { [Symbol.dispose]: () => void this.#listeners.delete(listener) };
  }

  add(line: Message | Gap, wire?: WireBody): void {
    if (line.kind === "gap") this.gaps.push(line);
    // The filter must learn the line's values even if the file can no longer be written.
    const clean = this.#output?.filter.hide(line.kind === "gap" ? line : this.#processes.stamp(line), wire);
    if (clean !== undefined) this.#write(() => this.#file?.add(clean.line, clean.source));
    for (const listener of this.#listeners) listener(line);
  }

  flush(): void {
    this.#write(() => this.#file?.flush());
  }

  /** @param at when the test ended, in ISO 8601 */
  end(at: string): void {
    this.#write(() => {
      const dropped = this.#file?.end(at);
      if (dropped !== undefined) this.gaps.push(dropped);
    });
    this.#file = undefined;
  }

  /** After a failed write the file lacks its last line, which tells a reader that it is incomplete. */
  #write(work: () => unknown): void {
    try {
      work();
    } catch (error) {
      this.#file = undefined;
      const text = `the record cannot be written (${errorMessage(error)})`;
      this.gaps.push({ kind: "gap", reason: "cut-short", text, after: 0 });
    }
  }
}
