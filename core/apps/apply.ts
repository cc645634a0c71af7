// Brings Marathon's apps in line with a plan. All apps are sent before any is waited for, because one may become healthy
// only when another runs.
import type { JsonObject } from "../model/spec/spec";
import { stringsOf, valueAt } from "../base/json";
import { redact } from "../redaction/redact";
import { list, plural } from "../base/text";
import type { AppPlan } from "../model/plan";
import { waitFor } from "../base/wait";
import { WaitProgress } from "../base/wait-progress";
import { appDefinitions, appIds, requestBody } from "../model/spec/app-definition";
import { appVariables } from "../model/spec/app-variables";
import type { AppDrift } from "../update/losses/live-apps";
import { changedSettings, resetsFor } from "./drift";
import { Steadiness, type AppState } from "./health";
import { explanations, lastLineOf, statesOf } from "./observe";
import { CommandWatch } from "./command-watch";
import { removeStrays } from "./remove";
import { AppError, pauseMilliseconds, refusalText, request, type AppClient } from "./requests";

type OnProgress = (line: string) => void;

/** The most apps that a progress line describes. */
const shownApps = 3;

/**
 * Sends the entries that have changed or that Marathon lacks, and waits until all are healthy. Other changes that were
 * made in Marathon, such as scaling, stay.
 */
export function applyApps(
  client: AppClient,
  apps: readonly AppPlan[],
  hasChanged: (app: AppPlan) => boolean,
  onProgress: OnProgress,
): Promise<void> {
  return sendAndWait(client, apps, onProgress, async (app) => {
    if (!hasChanged(app) && (await outdatedApps(client, app)).length === 0) return undefined;
    await removeStrays(client, app, onProgress);
    return {};
  });
}

/** Restores the entries that were changed or removed in Marathon, and waits until all are healthy. */
export function restoreApps(
  client: AppClient,
  apps: readonly AppPlan[],
  onProgress: OnProgress,
): Promise<void> {
  return sendAndWait(client, apps, onProgress, async (app) => {
    await removeStrays(client, app, onProgress);
    const drift = await appDrift(client, app);
    if (drift === undefined) return undefined;
    onProgress(`${drift.text}; restoring it`);
    return app.kind === "app" ? resetsFor(drift.changed) : {};
  });
}

/** Finds the first app of an entry that was changed or removed in Marathon. */
export async function appDrift(client: AppClient, app: AppPlan): Promise<AppDrift | undefined> {
  for (const { id, definition, shown } of await inMarathon(client, app)) {
    if (shown === undefined) return { id, text: `${id} is gone from Marathon`, changed: [] };
    const changed = changedSettings(shown, definition);
    if (changed.length > 0)
      return { id, text: `${id} was changed in Marathon (${changed.join(", ")})`, changed };
  }
  return undefined;
}

/** Lists the apps of an entry that Marathon lacks, or has with other secrets. No plan shows a new secret, but Marathon's API does. */
export async function outdatedApps(client: AppClient, app: AppPlan): Promise<string[]> {
  const hasSecrets = (definition: JsonObject, shown: JsonObject): boolean =>
    (app.secretEnv ?? []).every((name) => {
      const given = valueAt(definition, ["env", name]);
      return typeof given !== "string" || valueAt(shown, ["env", name]) === given;
    });
  return (await inMarathon(client, app)).flatMap(({ id, definition, shown }) =>
    shown !== undefined && hasSecrets(definition, shown) ? [] : id,
  );
}

function inMarathon(
  client: AppClient,
  app: AppPlan,
): Promise<{ id: string; definition: JsonObject; shown: JsonObject | undefined }[]> {
  return Promise.all(
    appDefinitions(app.definition).map(async ([id, definition]) => {
      const { status, body } = await request(client, "GET", `/v2/apps${id}`);
      return { id, definition, shown: status === 200 ? (body as { app?: JsonObject }).app : undefined };
    }),
  );
}

/** @param decide returns the defaults of the settings to reset when the entry is sent, or undefined to skip it */
async function sendAndWait(
  client: AppClient,
  apps: readonly AppPlan[],
  onProgress: OnProgress,
  decide: (app: AppPlan) => Promise<JsonObject | undefined>,
): Promise<void> {
  const sorted = apps.toSorted((a, b) => (a.id < b.id ? -1 : 1));
  const refusals: string[] = [];
  // Groups go first and one by one, because sending a group can affect the entries below it.
  const rounds = [
    ...sorted.filter(({ kind }) => kind === "group").map((group) => [group]),
    sorted.filter(({ kind }) => kind === "app"),
  ];
  for (const round of rounds) {
    const decided = await Promise.all(round.map(async (app) => ({ app, resets: await decide(app) })));
    for (const { app, resets } of decided)
      if (resets !== undefined) refusals.push(...(await send(client, app, resets)));
  }
  if (refusals.length > 0) throw new AppError(refusals.join("\n"));
  await waitUntilHealthy(client, sorted, onProgress);
}

/** Returns Marathon's refusal, if any. */
async function send(
  client: AppClient,
  { id, kind, definition, secretEnv = [] }: AppPlan,
  resets: JsonObject,
): Promise<string[]> {
  // Since Marathon 1.4, a PUT merges into the existing app unless partialUpdate=false. Older releases always merge.
  const path =
    kind === "group" ? `/v2/groups${id}?force=true` : `/v2/apps${id}?force=true&partialUpdate=false`;
  const answer = await request(client, "PUT", path, { ...resets, ...requestBody(definition) });
  if (answer.status < 300) return [];
  const secrets = appVariables(definition).flatMap(({ name, value }) =>
    secretEnv.includes(name) ? stringsOf(value) : [],
  );
  return [`Marathon refuses ${id}: ${redact(refusalText(answer), secrets)}`];
}

async function waitUntilHealthy(
  client: AppClient,
  apps: readonly AppPlan[],
  onProgress: OnProgress,
): Promise<void> {
  if (apps.length === 0) return;
  const ids = apps.flatMap(({ definition }) => appIds(definition));
  const timeoutSeconds = Math.max(...apps.map((app) => app.timeoutSeconds));
  const secretEnv = apps.flatMap((app) => app.secretEnv ?? []);
  const steadiness = new Steadiness();
  const commands = new CommandWatch(client, true);
  const progress = new WaitProgress(onProgress, performance.now());
  const outcome = await waitFor(
    async () => {
      const states = await statesOf(client, ids);
      const now = performance.now();
      const judged = await commands.judge(states, now);
      const lagging = judged.filter((state) => !steadiness.isSteady(state.id, state, now));
      const hopeless = lagging.filter(({ cannotRun }) => cannotRun !== undefined);
      if (hopeless.length > 0) return { state: "hopeless", value: hopeless };
      progress.report(progressLine(lagging.filter(({ healthy }) => !healthy)));
      if (progress.takeSample(now))
        for (const state of lagging.slice(0, shownApps))
          progress.reportLastLine(state.id, await lastLineOf(client, state, secretEnv));
      return { state: lagging.length === 0 ? "ready" : "waiting", value: lagging };
    },
    { timeoutSeconds, pauseMilliseconds },
  );
  if (outcome.ended === "ready") {
    onProgress(`${withVerb(apps.map(({ id }) => id))} healthy`);
    return;
  }
  const { value: lagging, seconds } = outcome;
  const headline = `${withVerb(lagging.map(({ id }) => id))} not healthy after ${seconds.toFixed(1)} s (deadline ${timeoutSeconds} s: appsTimeout):`;
  const states =
    outcome.ended === "hopeless"
      ? lagging.map(({ cannotRun }) => cannotRun).join("\n")
      : [headline, ...lagging.map(({ text }) => text)].join(lagging.length === 1 ? " " : "\n  - ");
  throw new AppError([states, ...(await explanations(client, lagging, secretEnv))].join("\n"));
}

function progressLine(unhealthy: readonly AppState[]): string {
  const more = unhealthy.length - shownApps;
  return [
    ...unhealthy.slice(0, shownApps).map(({ text }) => text),
    ...(more > 0 ? [`${more} more`] : []),
  ].join("; ");
}

function withVerb(ids: readonly string[]): string {
  return `${list(ids)} ${plural(ids.length, "is", "are")}`;
}
