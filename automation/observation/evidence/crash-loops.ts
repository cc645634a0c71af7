import { isActive } from "../../../core/observation/operator-state";
import { launchedIn, statusIn } from "../exchange/fields";
import type { Message } from "../exchange/message";
import { oneLine, shownId } from "../../report/text";

/** Tasks that keep failing in the same way, although each was launched after an earlier one had failed. */
export interface CrashLoop {
  /** The ids of the tasks that failed, oldest first. */
  readonly tasks: readonly string[];
  /** The length of the longest chain of a launch, a failure and the next launch. */
  readonly rounds: number;
  /** The last failure's state and message. */
  readonly state: string;
  readonly message: string;
  /** The times of the first and the last failure, in epoch milliseconds. */
  readonly first: number;
  readonly last: number;
}

/** Two failures may be a test of one retry. */
export const loopRounds = 3;

interface Streak {
  readonly tasks: string[];
  readonly family: string;
  readonly first: number;
  rounds: number;
  /** The id of the message that ended the first task of the latest round. */
  roundEnded: number;
  latest: Pick<CrashLoop, "state" | "message" | "last">;
}

/** Finds crash loops in an exchange, one message at a time. */
export class CrashLoops {
  /** The tasks that have not ended, by framework and task id. */
  readonly #launches = new Map<string, { readonly id: number; readonly family: string }>();
  /** By framework and kind of failure. */
  readonly #streaks = new Map<string, Streak>();

  /** @returns the loop, if this message has added a round to one */
  add(message: Message): CrashLoop | undefined {
    const { id, framework = "", at } = message;
    for (const task of launchedIn(message))
      this.#launches.set(`${framework} ${task.id}`, { id, family: `${framework} ${general(task.name)}` });
    const status = statusIn(message);
    if (status === undefined || isActive(status.state)) return undefined;
    const { task, state } = status;
    // Count each launch once, although its last update may be repeated or reconciled.
    const launch = this.#launches.get(`${framework} ${task}`);
    this.#launches.delete(`${framework} ${task}`);
    if (launch === undefined) return undefined;
    if (state === "TASK_FINISHED")
      for (const [key, { family }] of this.#streaks) if (family === launch.family) this.#streaks.delete(key);
    if (state !== "TASK_FAILED" && state !== "TASK_ERROR") return undefined;
    const key = `${framework} ${state} ${general(status.message.replaceAll(`'${task}'`, ""))}`;
    const latest = { state, message: status.message, last: Date.parse(at) };
    const { family } = launch;
    const streak = this.#streaks.get(key) ?? {
      tasks: [],
      family,
      first: latest.last,
      rounds: 0,
      roundEnded: -1,
      latest,
    };
    this.#streaks.set(key, streak);
    streak.tasks.push(task);
    streak.latest = latest;
    if (launch.id < streak.roundEnded) return undefined;
    streak.rounds += 1;
    streak.roundEnded = id;
    return streak.rounds < loopRounds ? undefined : loopOf(streak);
  }

  /** The loops that no success has ended, the longest first. */
  loops(): CrashLoop[] {
    const loops = [...this.#streaks.values()].filter(({ rounds }) => rounds >= loopRounds);
    return loops.map(loopOf).sort((a, b) => b.rounds - a.rounds);
  }
}

/** @param lastLine what one of the tasks wrote last, if that is known */
export function loopText({ tasks, state, message }: CrashLoop, lastLine: string | undefined): string {
  const why = [oneLine(message, 120), lastLine === undefined ? "" : `last line: ${oneLine(lastLine, 160)}`];
  const details = why.filter((part) => part !== "").join("; ");
  const example = shownId(tasks.at(-1) ?? "");
  return `crash loop: ${tasks.length} tasks such as ${example} ended as ${state}${details === "" ? "" : `: ${details}`}`;
}

function loopOf({ tasks, rounds, first, latest }: Streak): CrashLoop {
  return { tasks, rounds, first, ...latest };
}

/** Removes what differs between two attempts: ids and counters. */
function general(text: string): string {
  return text.replace(/[0-9a-f]{8}[0-9a-f-]*|\d+/gi, "#");
}
