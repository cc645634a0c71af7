import { appState, type AppState, type ShownApp } from "./health";
import type { QueueEntry } from "./queue";
import { refusalText, tryRequest, type AppClient } from "./requests";
import { stderrQuote } from "./stderr";

export type ObservedApp = AppState & { readonly id: string };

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
 * Says what the user can do about unhealthy apps, and quotes the stderr of their last failed tasks.
 * @param secretEnv the names of the variables whose values must not be quoted
 */
export async function explanations(
  client: AppClient,
  states: readonly ObservedApp[],
  secretEnv: readonly string[] = [],
): Promise<string[]> {
  const quotes = states.map(async ({ id, failure }) => {
    const text = failure && (await client.stderrOf?.(failure));
    const secrets = secretEnv.map((name) => failure?.env[name]).filter((value) => typeof value === "string");
    return text === undefined ? [] : [stderrQuote(id, text, secrets)];
  });
  return [...new Set(states.flatMap(({ remedy }) => remedy ?? [])), ...(await Promise.all(quotes)).flat()];
}

async function launchQueue(client: AppClient): Promise<readonly QueueEntry[]> {
  const answer = await tryRequest(client, "GET", "/v2/queue");
  if (answer instanceof Error || answer.status !== 200) return [];
  return (answer.body as { queue?: QueueEntry[] }).queue ?? [];
}
