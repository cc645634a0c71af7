import { appState, type AppState, type ShownApp } from "./health";
import type { QueueEntry } from "./queue";
import { refusalText, tryRequest, type AppClient } from "./requests";
import { ownLines, stderrQuote } from "./stderr";

export type ObservedApp = AppState & {
  readonly id: string;
  /** Says why waiting for the app is pointless, if it is. */
  readonly cannotRun?: string;
};

/** Queries Marathon once for the state of each app. Never rejects. */
export async function statesOf(client: AppClient, ids: readonly string[]): Promise<ObservedApp[]> {
  let queue: Promise<readonly QueueEntry[]> | undefined;
  let agents: Promise<ReadonlySet<string> | undefined> | undefined;
  const observe = async (id: string): Promise<AppState> => {
    const answer = await tryRequest(client, "GET", `/v2/apps${id}`);
    const unseen = { healthy: false, tasks: undefined };
    // Leave the error out of the progress line, because its text keeps changing while Marathon restarts.
    if (answer instanceof Error || answer.status >= 500) {
      const remedy = answer instanceof Error ? answer.message : refusalText(answer);
      return { ...unseen, text: `${id}: waiting for a leading Marathon`, remedy };
    }
    if (answer.status !== 200)
      return {
        ...unseen,
        text: `${id}: Marathon answers ${answer.status}`,
        isMissing: answer.status === 404,
      };
    const { app } = answer.body as { app: ShownApp };
    agents ??= client.activeAgents?.().catch(() => undefined);
    const active = await agents;
    const state = appState(id, app, undefined, active);
    if (state.healthy) return state;
    queue ??= launchQueue(client);
    const queued = (await queue).find((entry) => entry.app?.id === id);
    return appState(id, app, queued, active);
  };
  return Promise.all(ids.map(async (id) => ({ id, ...(await observe(id)) })));
}

/**
 * Quotes the stderr of the last failed tasks of unhealthy apps, and then says what the user can do.
 * @param secretEnv the names of the variables whose values must not be quoted
 */
export async function explanations(
  client: AppClient,
  states: readonly ObservedApp[],
  secretEnv: readonly string[] = [],
): Promise<string[]> {
  const quotes = states.map(async (state) => {
    const text = state.failure && (await client.stderrOf?.(state.failure));
    return text === undefined ? [] : [stderrQuote(state.id, text, secretsOf(state, secretEnv))];
  });
  return [...(await Promise.all(quotes)).flat(), ...new Set(states.flatMap(({ remedy }) => remedy ?? []))];
}

/** Returns the last line of an app that is not healthy yet. A task that has only just started has printed nothing. */
export async function lastLineOf(
  client: AppClient,
  state: ObservedApp,
  secretEnv: readonly string[],
): Promise<string | undefined> {
  for (const task of [state.currentTasks?.at(-1), state.failure].filter((one) => one !== undefined))
    for (const read of ["stderrOf", "stdoutOf"] as const) {
      const line = ownLines((await client[read]?.(task)) ?? "", secretsOf(state, secretEnv)).at(-1);
      if (line !== undefined) return line;
    }
  return undefined;
}

function secretsOf({ env = {} }: AppState, secretEnv: readonly string[]): string[] {
  return secretEnv.map((name) => env[name]).filter((value) => typeof value === "string");
}

async function launchQueue(client: AppClient): Promise<readonly QueueEntry[]> {
  const answer = await tryRequest(client, "GET", "/v2/queue");
  if (answer instanceof Error || answer.status !== 200) return [];
  return (answer.body as { queue?: QueueEntry[] }).queue ?? [];
}
