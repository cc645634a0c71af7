import { stepText } from "../../config/drills/message-moment";
import { StepReader } from "../observation/claims/steps";
import { TaskBook } from "../observation/claims/task-book";
import type { Recording } from "../observation/exchange/recording";
import { poll } from "./poll";

/** A test counts as idle after this many seconds without a change. The limit is longer until it launches a task. */
const quietSeconds = { withTasks: 3, without: 15 };

/** Follows the exchange of a test that runs without its fault. */
export interface BaselineWatch extends Disposable {
  /**
   * Waits until a framework has tasks that have started, and no new kind of step or task state has come for a while.
   * A test that only waits for its drill would otherwise end before it has done anything.
   */
  readonly untilAtRest: (seconds: number, signal: AbortSignal) => Promise<void>;
}

export function followBaseline(recording: Recording): BaselineWatch {
  const [reader, book, steps] = [new StepReader(), new TaskBook(), new Set<string>()];
  const listening = recording.listen((line) => {
    if (line.kind === "gap") return;
    book.add(line);
    const step = reader.stepOf(line);
    if (step !== undefined) steps.add(stepText(step));
  });
  let last = { news: "", since: 0 };
  const isAtRest = async (): Promise<true | undefined> => {
    await recording.catchUp();
    const states = book.all().map(({ state }) => state);
    const news = `${steps.size} ${states.join()}`;
    if (news !== last.news) last = { news, since: performance.now() };
    const quiet = states.length > 0 ? quietSeconds.withTasks : quietSeconds.without;
    const isBusy = steps.size === 0 || states.some((state) => /^TASK_(?:STAGING|STARTING)$/.test(state));
    return !isBusy && performance.now() - last.since >= quiet * 1000 ? true : undefined;
  };
  return {
    untilAtRest: async (seconds, signal) => {
      await poll(isAtRest, seconds, signal, { isGentle: true });
    },
    [Symbol.dispose]: () => listening[Symbol.dispose](),
  };
}
