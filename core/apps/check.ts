// Checks the apps of a running cluster without changing them, for `status`, `wait` and `start`.
import type { AppPlan } from "../model/plan";
import { waitFor } from "../base/wait";
import { WaitProgress } from "../base/wait-progress";
import { appDefinitions, appIds } from "../model/spec/app-definition";
import { Steadiness } from "./health";
import { CommandWatch } from "./command-watch";
import { explanations, lastLineOf, statesOf, type ObservedApp } from "./observe";
import { pauseMilliseconds, type AppClient } from "./requests";

/** The state of one of the file's apps. */
export interface AppStatus {
  readonly id: string;
  /** False if the app keeps its cluster from being ready. */
  readonly ready: boolean;
  /** Such as `/web: 2 of 3 instances are healthy`. */
  readonly text: string;
  /** Set if someone has scaled the app down or deleted it in Marathon. */
  readonly changed?: "scaled" | "deleted";
}

export interface AppsCheck {
  readonly apps: readonly AppStatus[];
  /** The stderr of failed tasks, and remedies. */
  readonly explanations: readonly string[];
  readonly seconds: number;
}

export interface CheckOptions {
  /** How long to wait for the apps. With 0, their current state is returned. */
  readonly timeoutSeconds: number;
  /** The entries whose first deployment never succeeded. Their absence from Marathon is a failure. */
  readonly undeployed?: readonly AppPlan[] | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: (line: string) => void;
}

/** Waits until each app has the healthy instances that Marathon wants it to have. */
export async function checkApps(
  client: AppClient,
  entries: readonly AppPlan[],
  { timeoutSeconds, undeployed = [], signal, onProgress }: CheckOptions,
): Promise<AppsCheck> {
  const wanted = new Map(entries.flatMap(({ definition }) => appDefinitions(definition)));
  const neverSeen = new Set(undeployed.flatMap(({ definition }) => appIds(definition)));
  const steadiness = new Steadiness();
  const deadline = performance.now() + timeoutSeconds * 1000;
  const tasksAtDeadline = new Map<string, string | undefined>();
  const secretEnv = entries.flatMap((entry) => entry.secretEnv ?? []);
  const commands = new CommandWatch(client, false);
  const progress = new WaitProgress((line) => onProgress?.(line), performance.now());
  const { value, seconds } = await waitFor(
    async () => {
      const observed = await statesOf(client, [...wanted.keys()]);
      const now = performance.now();
      const states = timeoutSeconds === 0 ? observed : await commands.judge(observed, now);
      const seen = states.map((state) => {
        const { instances } = wanted.get(state.id) ?? {};
        const status = statusOf(
          state,
          typeof instances === "number" ? instances : 1,
          neverSeen.has(state.id),
        );
        // A single look is enough for an app that has never failed, which keeps `status` quick.
        const isTrusted = timeoutSeconds === 0 && state.failure === undefined;
        const isSteady = steadiness.isSteady(state.id, { ...state, healthy: status.ready }, now) || isTrusted;
        if (now < deadline) return { state, status, isSteady };
        // Past the deadline, the check goes on only to see whether the tasks that run now stay up.
        if (!tasksAtDeadline.has(state.id)) tasksAtDeadline.set(state.id, state.tasks);
        const isReplaced = status.ready && !isSteady && tasksAtDeadline.get(state.id) !== state.tasks;
        const ending = { ...status, ready: false, text: `${state.id}: its tasks keep ending` };
        return { state, status: isReplaced ? ending : status, isSteady };
      });
      const failing = seen.filter(({ status }) => !status.ready);
      if (failing.some(({ state }) => now >= deadline || state.cannotRun !== undefined))
        return { state: "hopeless", value: seen };
      progress.report(failing.map(({ status }) => status.text).join("; "));
      const first = failing[0]?.state;
      if (first !== undefined && progress.takeSample(now))
        progress.reportLastLine(first.id, await lastLineOf(client, first, secretEnv));
      const isDone = failing.length === 0 && seen.every(({ isSteady }) => isSteady);
      return { state: isDone ? "ready" : "waiting", value: seen };
    },
    { timeoutSeconds: Infinity, pauseMilliseconds, signal },
  );
  const apps = value.map(({ status }) => status);
  const failed = value.filter(({ status }) => !status.ready).map(({ state }) => state);
  return { apps, explanations: await explanations(client, failed, secretEnv), seconds };
}

function statusOf(state: ObservedApp, inFile: number, isUndeployed: boolean): AppStatus {
  const { id, text, healthy, isMissing, instances = inFile, good = 0 } = state;
  if (isMissing === true)
    return isUndeployed
      ? { id, ready: false, text: `${id}: was never deployed; update the cluster again` }
      : {
          id,
          ready: true,
          text: `${id}: deleted in Marathon; the next update restores it`,
          changed: "deleted",
        };
  if (state.cannotRun !== undefined) return { id, ready: false, text: state.cannotRun };
  if (instances >= inFile) return { id, ready: healthy, text };
  // The surplus tasks may still be ending.
  const scaled = `${text}; scaled down from ${inFile} in Marathon, which the next update undoes`;
  return { id, ready: good >= instances, text: scaled, changed: "scaled" };
}
