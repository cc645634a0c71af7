import { advise } from "../base/advice";
import { objects } from "../model/spec/app-json";
import type { JsonObject } from "../model/spec/spec";
import { list, plural } from "../base/text";
import { AppError, type AppClient, refusalText, request } from "./requests";

/** Lists the apps and pods in a group and in all of its subgroups, by id. */
export async function allApps(client: AppClient, group: string): Promise<Map<string, JsonObject>> {
  const answer = await request(client, "GET", `/v2/groups${group === "/" ? "" : group}`);
  if (answer.status === 404) return new Map();
  if (answer.status !== 200) throw new AppError(`Marathon did not list ${group}: ${refusalText(answer)}`);
  const below = ({ apps, pods, groups }: JsonObject): JsonObject[] => [
    ...objects(apps),
    ...objects(pods),
    ...objects(groups).flatMap(below),
  ];
  return new Map(below(answer.body as JsonObject).map((app) => [app.id as string, app]));
}

/**
 * Checks that deleting an app or a group deletes only what the user has accepted. A colleague may have added an app since
 * the update was planned, or Marathon did not answer then.
 * @throws AppError
 */
export async function requireDeletable(
  client: AppClient,
  { id, kind }: { readonly id: string; readonly kind: "app" | "group" },
): Promise<void> {
  const { deletable } = client;
  if (deletable === undefined || (kind === "app" && deletable.includes(id))) return;
  const exists = async (): Promise<boolean> => (await request(client, "GET", `/v2/apps${id}`)).status !== 404;
  const ids = kind === "group" ? [...(await allApps(client, id)).keys()] : (await exists()) ? [id] : [];
  const others = ids.filter((one) => !deletable.includes(one));
  if (others.length > 0) throw new AppError(unnamedAppsText(others));
}

export function unnamedAppsText(ids: readonly string[]): string {
  const were = plural(ids.length, "was", "were");
  return `${list(ids)} ${were} not among this update's losses, and ${were} not deleted\nreview the update with ${advise("preview", "FILE")}, and run it again`;
}
