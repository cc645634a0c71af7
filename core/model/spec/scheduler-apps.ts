// Guesses from their definitions which of Marathon's apps are schedulers.
import type { JsonObject } from "./spec";
import { absoluteId } from "./app-definition";

export interface DefinedApp {
  /** The absolute id. */
  readonly id: string;
  readonly definition: JsonObject;
}

/** Matches the ways in which an app learns where the masters are. */
const masterAddress = /MESOS_MATRIX_(?:MASTERS?|ZK)\b|\b(?:leader|master)\.mesos\b|zk:\/\/|:5050\b/;

/** Lists the apps in a definition of an app or a group. */
export function appsIn(definition: JsonObject, parent = "/"): DefinedApp[] {
  const id = absoluteId(typeof definition.id === "string" ? definition.id : "", parent);
  const members = [definition.apps, definition.groups].filter((one) => Array.isArray(one));
  if (members.length === 0) return [{ id, definition }];
  return (members.flat() as JsonObject[]).flatMap((member) => appsIn(member, id));
}

/** Returns the ids of the apps that are called scheduler, or else of those that are given the masters' address. */
export function likelySchedulers(apps: readonly DefinedApp[]): string[] {
  const named = apps.filter(({ id }) => id.endsWith("/scheduler"));
  const informed = apps.filter(({ definition }) => masterAddress.test(JSON.stringify(definition)));
  return (named.length > 0 ? named : informed).map(({ id }) => id);
}

/**
 * Returns the id of the scheduler's app, unless several apps could be that one.
 * @param isAmongThem whether one of the apps is known to be a scheduler
 */
export function onlyScheduler(apps: readonly DefinedApp[], isAmongThem: boolean): string | undefined {
  const [first, ...others] =
    isAmongThem && apps.length === 1 ? apps.map(({ id }) => id) : likelySchedulers(apps);
  return others.length === 0 ? first : undefined;
}
