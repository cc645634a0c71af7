import { existsSync, readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { replaceFile } from "../../system/replace-file";
import type { Spool } from "./spool";
import { sum } from "../../base/collections";

/** The progress of one blob, or of a whole image, on its way to a host. */
export interface Transfer {
  readonly host: string;
  readonly digest: string;
  readonly bytes: number;
  readonly sent: number;
}

/** A line of progress, and its time in milliseconds. */
interface ProgressLine {
  readonly text: string;
  readonly sent: number;
  readonly at: number;
}

/** The shortest and the longest time between two lines, in milliseconds. */
const pause = { least: 1000, most: 30_000 };

/** Adds up all transfers. Returns a line only for each tenth of the total, or after a long silence, because logs keep every line. */
function nextLine(
  transfers: readonly Transfer[],
  last: ProgressLine | undefined,
  at: number,
): ProgressLine | undefined {
  // Images that wait for the same host may share a layer, which only the first of them sends.
  const byProgress = transfers.toSorted((a, b) => a.sent - b.sent);
  const distinct = [...new Map(byProgress.map((one) => [`${one.host} ${one.digest}`, one])).values()];
  const total = sum(distinct.map(({ bytes }) => bytes));
  const sent = sum(distinct.map((one) => one.sent));
  const hosts = [...new Set(distinct.map(({ host }) => host))];
  const to = hosts.length === 1 ? hosts.join() : `${hosts.length} hosts`;
  const done = Math.ceil(sent / 1e6);
  const queued = Math.ceil((total - sent) / 1e6);
  // Pulumi starts only a few uploads at a time, so the final total is unknown while they run.
  const amount = sent === total ? `${done} of ${done} MB` : `${done} MB sent, ${queued} MB queued`;
  const text = `sending images to ${to}: ${amount}`;
  if (total === 0 || text === last?.text) return undefined;
  const tenthsOf = (bytes: number): number => Math.floor((10 * bytes) / total);
  const isDue =
    last === undefined ||
    sent === total ||
    at - last.at >= (tenthsOf(sent) === tenthsOf(last.sent) ? pause.most : pause.least);
  return isDue ? { text, sent, at } : undefined;
}

/** Publishes one upload's transfers in the spool, and reports the progress of all uploads there. */
export class UploadProgress {
  #transfers: readonly Transfer[] = [];
  #published = 0;

  constructor(
    private readonly spool: Spool,
    private readonly host: string,
    private readonly onProgress: (line: string) => void,
  ) {}

  /** Replaces the list of transfers that this upload is going to make. */
  expect(parts: readonly Pick<Transfer, "digest" | "bytes">[]): void {
    this.#transfers = parts.map(({ digest, bytes }) => ({ host: this.host, digest, bytes, sent: 0 }));
    this.#publish();
  }

  /** Passes a transfer's data on, and counts it. */
  async *count(digest: string, chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    const advance = (by: number): void => {
      this.#transfers = this.#transfers.map((one) =>
        one.digest === digest ? { ...one, sent: Math.min(one.bytes, one.sent + by) } : one,
      );
    };
    for await (const chunk of chunks) {
      yield chunk;
      advance(chunk.length);
      if (performance.now() - this.#published >= pause.least) this.#publish();
    }
    // The size of a whole image is only an estimate.
    advance(Infinity);
    this.#publish();
  }

  #publish(): void {
    this.#published = performance.now();
    const { folder, member } = this.spool;
    const read = (file: string): unknown => JSON.parse(readFileSync(path.resolve(folder, file), "utf8"));
    replaceFile(path.join(folder, `${member}.progress`), JSON.stringify(this.#transfers));
    const all = readdirSync(folder).flatMap((file) =>
      file.endsWith(".progress") ? (read(file) as Transfer[]) : [],
    );
    const lastFile = path.join(folder, "last-line");
    const line = nextLine(
      all,
      existsSync(lastFile) ? (read(lastFile) as ProgressLine) : undefined,
      Date.now(),
    );
    if (line === undefined) return;
    replaceFile(lastFile, JSON.stringify(line));
    this.onProgress(line.text);
  }
}
