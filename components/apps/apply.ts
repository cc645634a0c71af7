import type { JsonObject } from "../../config/spec";
import type { AppPlan } from "../../plan/types";
import { waitFor } from "../../readiness/wait";
import { appDefinitions, appIds, requestBody } from "./definition";
import { changedSettings, resetsFor } from "./drift";
import { stateOf, Steadiness, type AppState, type ShownApp } from "./health";
import type { QueueEntry } from "./queue";
import { removeStrays } from "./remove";
import { AppError, pauseMilliseconds, refusal, request, tryRequest, type AppClient } from "./requests";

/** Sends an app or a group to Marathon, and waits until all of its instances are healthy. */
export async function applyApp(client: AppClient, app: AppPlan, say: (line: string) => void): Promise<void> {
  await removeStrays(client, app, say);
  await send(client, app);
  await waitUntilHealthy(client, app, say);
}

/** Checks an app that is already deployed, and resends it only if it was changed or removed in Marathon. */
export async function keepApp(client: AppClient, app: AppPlan, say: (line: string) => void): Promise<void> {
  await removeStrays(client, app, say);
  for (const [id, definition] of appDefinitions(app.definition)) {
    const { status, body } = await request(client, "GET", `/v2/apps${id}`);
    const shown = status === 200 ? (body as { app?: JsonObject }).app : undefined;
    const changed = shown === undefined ? [] : changedSettings(shown, definition);
    if (shown !== undefined && changed.length === 0) continue;
    const what =
      shown === undefined ? "is gone from Marathon" : `was changed in Marathon (${changed.join(", ")})`;
    say(`${id} ${what}; restoring it`);
    await send(client, app, app.kind === "app" ? resetsFor(changed) : {});
    break;
  }
  await waitUntilHealthy(client, app, say);
}

async function send(
  client: AppClient,
  { id, kind, definition }: AppPlan,
  resets: JsonObject = {},
): Promise<void> {
  // Since Marathon 1.4, a PUT merges into the existing app unless partialUpdate=false. Older releases always merge.
  const path =
    kind === "group" ? `/v2/groups${id}?force=true` : `/v2/apps${id}?force=true&partialUpdate=false`;
  const answer = await request(client, "PUT", path, { ...resets, ...requestBody(definition) });
  if (answer.status >= 300) throw new AppError(`Marathon refuses ${id}: ${refusal(answer)}`);
}

async function waitUntilHealthy(client: AppClient, app: AppPlan, say: (line: string) => void): Promise<void> {
  let progress = "";
  const ids = appIds(app.definition);
  const steadiness = new Steadiness();
  const summary = (states: readonly AppState[]): string => states.map(({ text }) => text).join("; ");
  const outcome = await waitFor(
    async () => {
      const states = await statesOf(client, ids);
      const now = performance.now();
      const lagging = states.filter((state, i) => !steadiness.isSteady(ids[i] ?? "", state, now));
      const line = summary(lagging);
      if (line !== progress && lagging.some(({ healthy }) => !healthy)) say((progress = line));
      return { state: lagging.length === 0 ? "ready" : "waiting", value: lagging };
    },
    { timeoutSeconds: app.timeoutSeconds, pauseMilliseconds },
  );
  if (outcome.ended === "ready") {
    say(`${app.id} is healthy`);
    return;
  }
  const failure = `${app.id} is not healthy after ${outcome.seconds.toFixed(1)} s (deadline ${app.timeoutSeconds} s: appsTimeout): ${summary(outcome.value)}`;
  throw new AppError([failure, ...new Set(outcome.value.flatMap(({ advice }) => advice ?? []))].join("\n"));
}

async function statesOf(client: AppClient, ids: readonly string[]): Promise<AppState[]> {
  let queue: Promise<readonly QueueEntry[]> | undefined;
  return Promise.all(
    ids.map(async (id): Promise<AppState> => {
      const answer = await tryRequest(client, "GET", `/v2/apps${id}`);
      const unseen = { healthy: false, tasks: undefined };
      // Leave the error out of the progress line, because its text keeps changing while Marathon restarts.
      if (answer instanceof Error || answer.status >= 500) {
        const advice = answer instanceof Error ? answer.message : refusal(answer);
        return { ...unseen, text: `${id}: waiting for a leading Marathon`, advice };
      }
      if (answer.status !== 200) return { ...unseen, text: `${id}: Marathon answers ${answer.status}` };
      const { app } = answer.body as { app: ShownApp };
      const state = stateOf(id, app);
      if (state.healthy) return state;
      queue ??= launchQueue(client);
      return stateOf(
        id,
        app,
        (await queue).find((entry) => entry.app?.id === id),
      );
    }),
  );
}

async function launchQueue(client: AppClient): Promise<readonly QueueEntry[]> {
  const answer = await tryRequest(client, "GET", "/v2/queue");
  if (answer instanceof Error || answer.status !== 200) return [];
  return (answer.body as { queue?: QueueEntry[] }).queue ?? [];
}
