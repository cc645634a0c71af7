import type { JsonObject } from "../config/spec";
import { stringsOf } from "../config/problems/scalars";
import { variablesOf } from "../config/services/app-env";
import { redact } from "../engine/redact";
import type { AppPlan } from "../plan/types";
import { waitFor } from "../readiness/wait";
import { appDefinitions, appIds, requestBody } from "./definition";
import { changedSettings, resetsFor } from "./drift";
import { Steadiness, type AppState } from "./health";
import { explanations, statesOf } from "./observe";
import { removeStrays } from "./remove";
import { AppError, pauseMilliseconds, refusal, request, type AppClient } from "./requests";

/** Sends an app or a group to Marathon, and waits until all of its instances are healthy. */
export async function applyApp(client: AppClient, app: AppPlan, say: (line: string) => void): Promise<void> {
  await removeStrays(client, app, say);
  await send(client, app);
  await waitUntilHealthy(client, app, say);
}

/** Checks an app that is already deployed, and resends it only if it was changed or removed in Marathon. */
export async function keepApp(client: AppClient, app: AppPlan, say: (line: string) => void): Promise<void> {
  await removeStrays(client, app, say);
  const drift = await appDrift(client, app);
  if (drift !== undefined) {
    say(`${drift.text}; restoring it`);
    await send(client, app, app.kind === "app" ? resetsFor(drift.changed) : {});
  }
  await waitUntilHealthy(client, app, say);
}

/** Finds the first app of an entry that was changed or removed in Marathon, and the settings that differ. */
export async function appDrift(
  client: AppClient,
  app: AppPlan,
): Promise<{ readonly text: string; readonly changed: readonly string[] } | undefined> {
  for (const [id, definition] of appDefinitions(app.definition)) {
    const { status, body } = await request(client, "GET", `/v2/apps${id}`);
    const shown = status === 200 ? (body as { app?: JsonObject }).app : undefined;
    if (shown === undefined) return { text: `${id} is gone from Marathon`, changed: [] };
    const changed = changedSettings(shown, definition);
    if (changed.length > 0) return { text: `${id} was changed in Marathon (${changed.join(", ")})`, changed };
  }
  return undefined;
}

async function send(
  client: AppClient,
  { id, kind, definition, secretEnv = [] }: AppPlan,
  resets: JsonObject = {},
): Promise<void> {
  // Since Marathon 1.4, a PUT merges into the existing app unless partialUpdate=false. Older releases always merge.
  const path =
    kind === "group" ? `/v2/groups${id}?force=true` : `/v2/apps${id}?force=true&partialUpdate=false`;
  const answer = await request(client, "PUT", path, { ...resets, ...requestBody(definition) });
  if (answer.status < 300) return;
  const secrets = variablesOf(definition).flatMap(({ name, value }) =>
    secretEnv.includes(name) ? stringsOf(value) : [],
  );
  throw new AppError(`Marathon refuses ${id}: ${redact(refusal(answer), secrets)}`);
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
      const lagging = states.filter((state) => !steadiness.isSteady(state.id, state, now));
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
  throw new AppError([failure, ...(await explanations(client, outcome.value, app.secretEnv))].join("\n"));
}
