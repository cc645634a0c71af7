import * as path from "node:path";
import { keyedFilter } from "../../../core/redaction/redact";
import type { SecretFilter } from "../../../core/redaction/filter";
import { learnPlan, learnVariables, learnVariablesOf } from "../../../core/redaction/in-cluster";
import { learnFromNodes } from "../../observation/evidence/values-on-nodes";
import { located } from "../../../core/records/host-record";
import type { CellJob } from "../../worker/protocol";
import type { JobContext } from "../../worker/serve";
import { redactLog } from "../results/redact-results";
import type { Cell } from "./cell";

/** Filtering `test.log` again may take one part in this many of a test's time. */
const filterShare = 20;

/**
 * A cell's filter, in its worker. What it learns reaches the runner and `test.log` within about a second, because
 * either process may be killed before the cell ends.
 */
export class CellFilter implements Disposable {
  readonly filter: SecretFilter;
  /** The job's context, changed so that the runner knows every value before it gets a line that may contain it. */
  readonly context: JobContext;
  readonly #share: JobContext["share"];
  readonly #log: string;
  readonly #timer: NodeJS.Timeout;
  #filtered: { readonly size: number; readonly next: number };

  constructor({ change, test, key, out, names }: CellJob, context: JobContext) {
    this.filter = keyedFilter(key, test.show);
    this.filter.publish(names);
    learnPlan(change.after.plan, this.filter);
    learnVariablesOf(change.after.spec, this.filter);
    learnVariables(test.env, this.filter);
    this.#share = context.share;
    this.#log = path.join(out, "test.log");
    this.#filtered = { size: this.filter.size, next: 0 };
    this.#timer = setInterval(() => this.#tick(), 1000);
    this.context = {
      ...context,
      progress: (phase, text, details) => {
        const clean = this.filter.error(text);
        this.#tell();
        context.progress(phase, clean, details);
      },
      announce: (judged) => {
        this.#tell();
        context.announce(judged);
      },
      endTurn: (attempt) => {
        this.#tell();
        context.endTurn(attempt);
      },
      warn: (phase, text) => {
        const clean = this.filter.error(text);
        this.#tell();
        context.warn(phase, clean);
      },
    };
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    this.#tell();
  }

  #tell(): void {
    const learned = this.filter.takeLearned();
    if (learned !== undefined) this.#share(learned);
  }

  #tick(): void {
    this.#tell();
    const start = performance.now();
    if (this.filter.size === this.#filtered.size || start < this.#filtered.next) return;
    try {
      redactLog(this.#log, this.filter);
    } catch {
      // The log may not exist yet. Any other problem is reported when the cell's folder is filtered.
    }
    this.#filtered = { size: this.filter.size, next: start + (performance.now() - start) * filterShare };
  }
}

/**
 * Learns all that a test has sent so far: from the record, or from the nodes' state if that is incomplete.
 * @returns a warning if a node did not answer
 */
export async function learnWhatWasSent({ plan, recording, secrets, signal }: Cell): Promise<string[]> {
  await recording?.catchUp();
  if (signal.aborted || recording?.gaps.every(({ minor }) => minor === true) === true) return [];
  return learnFromNodes(located(plan), secrets, signal);
}
