import { posix } from "node:path";
import type { AppPlan } from "../model/plan";
import { waitFor } from "../base/wait";
import { appIds, groupIds } from "../model/spec/app-definition";
import { requireDeletable } from "./guard";
import { AppError, pauseMilliseconds, refusalText, request, tryRequest, type AppClient } from "./requests";

type Target = Pick<AppPlan, "id" | "kind">;

interface ShownGroup {
  readonly id: string;
  readonly apps?: readonly { readonly id: string }[];
  readonly groups?: readonly ShownGroup[];
  readonly pods?: readonly unknown[];
}

/** How long a removal may take if no entry of the file says so. It is the default of `appsTimeout`. */
const defaultSeconds = 300;

/** Removes the earlier entries that the file no longer has. Whatever it still has below such a group stays. */
export async function deleteLeftApps(
  client: AppClient,
  earlier: readonly Target[],
  entries: readonly AppPlan[],
  onProgress: (line: string) => void,
): Promise<void> {
  const wanted = {
    app: entries.flatMap(({ definition }) => appIds(definition)),
    group: entries.flatMap(({ definition }) => groupIds(definition)),
  };
  const timeoutSeconds = entries[0]?.timeoutSeconds ?? defaultSeconds;
  for (const { id, kind } of earlier.filter((one) => !wanted[one.kind].includes(one.id))) {
    const nested = [...wanted.app, ...wanted.group].filter((one) => one.startsWith(`${id}/`));
    await deleteApp(client, { id, kind, nested, timeoutSeconds }, onProgress);
  }
}

/** Removes an app or a group and waits until its tasks have ended. Succeeds if it is already gone. */
export async function deleteApp(
  client: AppClient,
  app: Pick<AppPlan, "id" | "kind" | "nested" | "timeoutSeconds">,
  onProgress: (line: string) => void,
): Promise<void> {
  const targets =
    app.kind === "group" && (app.nested ?? []).length > 0 ? await straysIn(client, app, []) : [app];
  for (const target of targets) await remove(client, target, app.timeoutSeconds, onProgress);
  await removeEmptyGroups(client, posix.dirname(app.id));
}

/**
 * Removes a group's apps and subgroups that are no longer in the config file. They must be removed explicitly,
 * because a PUT request leaves them in place if the group's definition omits the `apps` or `groups` list.
 */
export async function removeStrays(
  client: AppClient,
  app: AppPlan,
  onProgress: (line: string) => void,
): Promise<void> {
  for (const stray of await straysOf(client, app))
    await remove(client, stray, app.timeoutSeconds, onProgress);
}

/** Lists what `removeStrays` would remove. */
async function straysOf(client: AppClient, app: AppPlan): Promise<Target[]> {
  if (app.kind !== "group") return [];
  return straysIn(client, app, [...appIds(app.definition), ...groupIds(app.definition)]);
}

/**
 * Finds the apps and subgroups of a deployed group that should be removed. If a whole subgroup is to be removed, its
 * contents are not listed. A subgroup is kept if it contains a `wanted` id, or an app from another entry of the config
 * file.
 */
async function straysIn(
  client: AppClient,
  { id, nested = [] }: Pick<AppPlan, "id" | "nested">,
  wanted: readonly string[],
): Promise<Target[]> {
  const isNeeded = (path: string): boolean =>
    [...wanted, ...nested].some((one) => `${one}/`.startsWith(`${path}/`));
  const below = ({ apps = [], groups = [] }: ShownGroup): Target[] => [
    ...apps.filter((app) => !isNeeded(app.id)).map((app): Target => ({ id: app.id, kind: "app" })),
    ...groups
      .filter((group) => !nested.includes(group.id))
      .flatMap((group): Target[] => (isNeeded(group.id) ? below(group) : [{ id: group.id, kind: "group" }])),
  ];
  const group = await shownGroup(client, id);
  return group === undefined ? [] : below(group);
}

async function remove(
  client: AppClient,
  { id, kind }: Target,
  timeoutSeconds: number,
  onProgress: (line: string) => void,
): Promise<void> {
  await requireDeletable(client, { id, kind });
  const answer = await request(client, "DELETE", `/v2/${kind}s${id}?force=true`);
  if (answer.status === 404) return;
  if (answer.status >= 300) throw new AppError(`Marathon did not remove ${id}: ${refusalText(answer)}`);
  const { deploymentId } = answer.body as { deploymentId?: string };
  const outcome = await waitFor(
    async () => {
      const found = await tryRequest(client, "GET", "/v2/deployments");
      const all = found instanceof Error ? undefined : found.body;
      const isOver = Array.isArray(all) && all.every((one: { id?: string }) => one.id !== deploymentId);
      return { state: isOver ? "ready" : "waiting", value: undefined };
    },
    { timeoutSeconds, pauseMilliseconds },
  );
  if (outcome.ended !== "ready")
    throw new AppError(
      `${id} is still running ${outcome.seconds.toFixed(1)} s after Marathon was told to remove it`,
    );
  onProgress(`${id} is removed`);
}

/**
 * Removes empty parent groups. Marathon keeps a group after its last app is deleted, and the leftover group would
 * prevent a new app from using the same id.
 */
async function removeEmptyGroups(client: AppClient, id: string): Promise<void> {
  if (id === "/") return;
  const { apps = [], groups = [], pods = [] } = (await shownGroup(client, id)) ?? {};
  if (apps.length + groups.length + pods.length > 0) return;
  // Delete without `force`, so that Marathon refuses if another app has just been added to the group.
  const { status } = await request(client, "DELETE", `/v2/groups${id}`);
  if (status !== 409) await removeEmptyGroups(client, posix.dirname(id));
}

async function shownGroup(client: AppClient, id: string): Promise<ShownGroup | undefined> {
  const { status, body } = await request(client, "GET", `/v2/groups${id}`);
  return status === 200 ? (body as ShownGroup) : undefined;
}
