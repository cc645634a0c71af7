import type { CellEvent, CellResult, PhaseSpan } from "../../report/run-report";
import type { Phase } from "../../worker/protocol";

/** A monotonic clock, in milliseconds since the epoch. */
export type Clock = () => number;

export const steadyClock: Clock = () => performance.timeOrigin + performance.now();

/** Formats a time as an ISO timestamp, such as `2026-01-31T12:00:00.000Z`. */
export function isoTime(milliseconds: number): string {
  return new Date(milliseconds).toISOString();
}

/** The maximum number of events in a cell's report. If there are more, events in the middle are dropped. */
const maxEvents = 200;

/** Records a cell's phases and events, with their times, from its worker's progress messages. */
export class CellTimeline {
  readonly #spans: { phase: Phase; from: number; to: number }[];
  readonly #events: CellEvent[] = [];
  readonly #started: number;

  constructor(readonly clock: Clock) {
    this.#started = clock();
    // Count the worker's startup as part of the create phase, so that the phases add up to the total.
    this.#spans = [{ phase: "create", from: this.#started, to: this.#started }];
  }

  /** Records a progress message. If the message belongs to a new phase, the previous phase ends. */
  progress(phase: Phase, text: string): void {
    const now = this.clock();
    if (this.#spans.at(-1)?.phase !== phase) {
      this.#close(now);
      this.#spans.push({ phase, from: now, to: now });
    }
    // Do not record the test's output as events, because it is saved in a separate log.
    if (text !== "" && phase !== "test") this.#note({ at: isoTime(now), source: phase, text });
  }

  has(phase: Phase): boolean {
    return this.#spans.some((span) => span.phase === phase);
  }

  /** Returns the timings until now. `seconds` leaves out the wait for the cell's turn. */
  soFar(): Pick<CellResult, "started" | "seconds" | "phases" | "events"> {
    const now = this.clock();
    this.#close(now);
    const waited = this.#spans.reduce(
      (sum, { phase, from, to }) => sum + (phase === "turn" ? to - from : 0),
      0,
    );
    return {
      started: isoTime(this.#started),
      seconds: secondsBetween(this.#started + waited, now),
      phases: this.#spans.map(({ phase, from, to }): PhaseSpan => ({
        phase,
        started: isoTime(from),
        seconds: secondsBetween(from, to),
      })),
      events: [...this.#events],
    };
  }

  #close(now: number): void {
    const last = this.#spans.at(-1);
    if (last !== undefined) last.to = now;
  }

  #note(event: CellEvent): void {
    this.#events.push(event);
    if (this.#events.length > maxEvents) this.#events.splice(maxEvents / 2, 1);
  }
}

/** The difference in seconds, rounded to the millisecond. */
export function secondsBetween(from: number, to: number): number {
  return Math.round(Math.max(0, to - from)) / 1000;
}
