// Finds the apps for which waiting is pointless, because their command cannot run.
import {
  commandFault,
  type CommandFault,
  commandFaultMilliseconds,
  commandFaultText,
  notExecutableRemedy,
} from "../observation/command-fault";
import type { AppState } from "./health";
import type { ObservedApp } from "./observe";
import { type AppClient, tryRequest } from "./requests";

/** What earlier polls showed of one app. Times are monotonic, in milliseconds. */
interface FailureHistory {
  readonly lastFailed: string | undefined;
  /** The fault of the latest failed tasks, and when the first of them was seen. */
  readonly streak: { readonly fault: CommandFault; readonly since: number } | undefined;
  /** When each of the app's current tasks was first seen. */
  readonly firstSeen: ReadonlyMap<string, number>;
  /** Set once the outcome is certain. */
  readonly certain: CommandFault | undefined;
}

/** A task that lives this long shows that the command can run somewhere. */
const survivalMilliseconds = 5000;

/**
 * Adds a poll to an app's history.
 * @param fault why the last failed task's command could not run, if that task is new and this is why it failed
 */
function withPoll(
  before: FailureHistory | undefined,
  { failure, currentTasks = [] }: Pick<AppState, "failure" | "currentTasks">,
  fault: CommandFault | undefined,
  now: number,
): FailureHistory {
  const isNew = failure?.taskId !== before?.lastFailed;
  const streak = isNew ? fault && { fault, since: before?.streak?.since ?? now } : before?.streak;
  const firstSeen = new Map(currentTasks.map(({ taskId }) => [taskId, before?.firstSeen.get(taskId) ?? now]));
  // Between two failures, a task that has just started may be the one that works.
  const isHopeful = [...firstSeen.values()].some((seen) => !isNew || now - seen >= survivalMilliseconds);
  const isCertain = streak !== undefined && now - streak.since >= commandFaultMilliseconds && !isHopeful;
  return { lastFailed: failure?.taskId, streak, firstSeen, certain: isCertain ? streak.fault : undefined };
}

/** Follows the failures of apps across the polls of one wait. */
export class CommandWatch {
  readonly #histories = new Map<string, FailureHistory>();

  /** @param mayRetry whether Marathon may be asked to launch a failed app again at once */
  constructor(
    private readonly client: AppClient,
    private readonly mayRetry: boolean,
  ) {}

  /** Returns the same apps. Those whose command certainly cannot run get `cannotRun`, and a remedy. */
  judge(states: readonly ObservedApp[], now: number): Promise<ObservedApp[]> {
    return Promise.all(
      states.map(async (state) => {
        // Marathon did not answer, or the app needs no task.
        if (state.currentTasks === undefined || state.instances === 0) return state;
        const before = this.#histories.get(state.id);
        const history = withPoll(before, state, await this.newFault(state, before), now);
        this.#histories.set(state.id, history);
        const fault = history.certain;
        if (fault === undefined) return state;
        const cannotRun = `${state.id} ${commandFaultText(fault)}${state.command ? `: ${state.command}` : ""}`;
        return { ...state, cannotRun, remedy: remedies[fault] };
      }),
    );
  }

  private async newFault(
    { id, failure }: ObservedApp,
    before: FailureHistory | undefined,
  ): Promise<CommandFault | undefined> {
    if (failure === undefined || failure.taskId === before?.lastFailed) return undefined;
    const fault =
      commandFault(failure.exitCode) ??
      commandFault(undefined, (await this.client.stderrOf?.(failure))?.split("\n").slice(-5));
    if (fault === undefined || before !== undefined) return fault;
    // This failure is older than the wait, and the user may have repaired the agents since, so it does not count.
    // Marathon's launch delay grows to minutes; without it, the app starts or fails again in time.
    if (this.mayRetry) await tryRequest(this.client, "DELETE", `/v2/queue${id}/delay`);
    return undefined;
  }
}

const remedies: Readonly<Record<CommandFault, string>> = {
  missing:
    "correct the command, or add the program to the agents with install, or use a Docker image that has it",
  "not-executable": notExecutableRemedy,
};
