import * as path from "node:path";
import { errorMessage } from "../../../../core/base/errors";
import type { SecretFilter } from "../../../../core/redaction/filter";
import type { ClusterPlan } from "../../../../core/model/plan";
import { recordExchange } from "../../../observation/recorder/recording";
import { isFarewell } from "../../../observation/exchange/delivery";
import { exchangeFile, type Gap, noKeyLog } from "../../../observation/exchange/message";
import type { Recording } from "../../../observation/exchange/recording";
import { cellSecrets } from "../../../../core/system/secrets";
import type { Warning } from "../../../report/warnings";
import type { CellJob } from "../../../worker/protocol";
import type { TestFacts } from "../cell";
import type { Companion, CellFindings } from "./companion";

/** Records a cell's exchange into its folder, unless `test.record` is false. */
export class CellRecorder implements Companion, AsyncDisposable {
  readonly #job: CellJob;
  readonly #signal: AbortSignal;
  readonly #filter: SecretFilter;
  #recording: Recording | undefined;
  #hasFarewell = false;

  constructor(job: CellJob, filter: SecretFilter, signal: AbortSignal) {
    this.#filter = filter;
    this.#job = job;
    this.#signal = signal;
  }

  /** Starts the capture, or returns the one that has been started. */
  attach(plan: ClusterPlan): Recording | undefined {
    const { recorder, change, test, out } = this.#job;
    if (recorder === undefined || this.#recording !== undefined) return this.#recording;
    this.#recording = recordExchange(plan, {
      recorder,
      secrets: this.#filter.declare(cellSecrets(change.after.spec, test)),
      file: path.join(out, exchangeFile),
      watchesContact: true,
      signal: this.#signal,
    });
    this.#recording.listen((line) => (this.#hasFarewell ||= line.kind !== "gap" && isFarewell(line)));
    return this.#recording;
  }

  async start(): Promise<void> {
    await this.#recording?.begin();
  }

  /** Completes the record. Returns a warning if something is missing from it. */
  async end({ drill }: TestFacts): Promise<Partial<CellFindings>> {
    await this.#recording?.stop();
    if (this.#signal.aborted || this.#recording === undefined) return {};
    const gaps = [...this.#recording.gaps];
    // In any other record, every message has arrived.
    if (drill?.result !== undefined || this.#hasFarewell) {
      try {
        const { correctDeliveries } = await import("../../../drills/deliveries.js");
        correctDeliveries(path.join(this.#job.out, exchangeFile), drill);
      } catch (error) {
        const text = `its lost messages cannot be marked (${errorMessage(error)})`;
        gaps.push({ kind: "gap", reason: "cut-short", text, after: 0 });
      }
    }
    return { warnings: gapWarning(gaps) };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#recording?.[Symbol.asyncDispose]();
  }
}

function gapWarning(gaps: readonly Gap[]): Warning[] {
  const [first, ...others] = gaps.filter(({ minor }) => minor !== true);
  if (first === undefined) return [];
  if (first.text === noKeyLog) return [{ id: "encrypted-exchange", text: noKeyLog }];
  const more = others.length === 0 ? "" : ` (and ${others.length} more)`;
  const remedy = first.reason === "not-started" ? "; test.record: false turns it off" : "";
  return [
    { id: "incomplete-exchange", text: `${exchangeFile} is incomplete: ${first.text}${more}${remedy}` },
  ];
}
