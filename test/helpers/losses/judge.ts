// Compares what a preview said with what an update did. It sees only plain values.
import type { Held, Holding, Loss } from "../../../core/model/losses";

/** One thing that the observer found in a cluster. */
export interface Thing extends Held {
  /** Tells it from every other thing of its kind, including one that replaces it. */
  readonly mark: string;
  /** The Marathon app that a task belongs to. */
  readonly app?: string;
}

/** A thing from before an update, and whether it was found again afterwards. */
export interface Fate extends Thing {
  readonly isLost: boolean;
}

/** The predictions of one preview. */
export interface Forecast {
  readonly losses: readonly Loss[];
  readonly kept: readonly Held[];
  /** Whether the preview could look at the cluster. It must then name each persistent volume. */
  readonly isInspected: boolean;
}

/** A prediction about these covers any that exist, so it also holds for a node that has none. */
const mayBeAbsent: readonly Holding[] = [
  "tasks",
  "tasks-without-checkpoints",
  "app-tasks",
  "sandboxes",
  "reservations",
  "files",
];

export function fatesOf(before: readonly Thing[], after: readonly Thing[]): Fate[] {
  return before.map((thing) => ({
    ...thing,
    isLost: !after.some(({ what, mark }) => what === thing.what && mark === thing.mark),
  }));
}

/** Lists everything that a preview got wrong. */
export function wrongPromises(forecast: Forecast, fates: readonly Fate[]): string[] {
  const unannounced = fates.filter(
    (fate) => fate.isLost && !forecast.losses.some((loss) => announces(loss, fate, forecast.isInspected)),
  );
  return [
    ...unannounced.map((fate) => `lost, but not announced: ${label(fate)}`),
    ...forecast.kept.flatMap((held) => brokenPromises(held, forecast.losses, fates)),
    ...forecast.losses.flatMap((loss) => falseAlarms(loss, fates)),
  ].filter((line, i, all) => all.indexOf(line) === i);
}

/**
 * Lists what is wrong with the danger `data-deleted`.
 * @param alarm the refusal of `mesos-matrix up` or the warning of `pulumi up`, if there was one for this danger
 * @param forecast the preview of the deployed cluster
 */
export function wrongAlarm(alarm: string | undefined, forecast: Forecast, fates: readonly Fate[]): string[] {
  const deleted = fates.filter((fate) => fate.isLost && isData(fate));
  // The end of Marathon has a danger of its own, which covers its apps.
  const endsMarathon = fates.some(({ what, isLost }) => isLost && what === "marathon-state");
  const toName = deleted.filter(({ what }) => what !== "app" || !endsMarathon);
  if (alarm === undefined) return toName.map((fate) => `deleted without data-deleted: ${label(fate)}`);
  const isInDoubt = forecast.losses.some(
    (loss) => loss.certainty === "possible" && fates.some((fate) => isData(fate) && names(loss, fate)),
  );
  if (deleted.length === 0) return isInDoubt ? [] : ["data-deleted, although no data was deleted"];
  const words = alarm.split(/\.?[^\w./-]+/);
  return toName.flatMap((fate) =>
    // A cluster on this machine has no host to name.
    [
      forecast.isInspected || fate.what === "volume" ? fate.volume : undefined,
      fate.node,
      fate.host === "local" ? undefined : fate.host,
    ]
      .filter((name) => name !== undefined && !words.includes(name))
      .map((name) => `data-deleted does not name ${name}: ${label(fate)}`),
  );
}

export function label({ what, volume, node, host, app }: Omit<Thing, "mark">): string {
  return [what, volume, node && `of ${node}`, host && `on ${host}`, app && `(${app})`]
    .filter(Boolean)
    .join(" ");
}

function announces(loss: Loss, thing: Thing, isInspected: boolean): boolean {
  if (isInspected && loss.what === "persistent-volumes" && loss.volume === undefined) return false;
  const isInZookeeper = thing.what === "marathon-state" || thing.what === "app-scale";
  const isInMarathon = thing.what === "app" || thing.what === "app-scale" || thing.app !== undefined;
  if (loss.what === "marathon-state" && isInMarathon) return true;
  return names(loss, thing) || (loss.what === "zookeeper-data" && isInZookeeper);
}

function brokenPromises(held: Held, losses: readonly Loss[], fates: readonly Fate[]): string[] {
  // An agent can keep its tasks while Marathon stops those of one app, if the preview says that too.
  const isExcepted = (fate: Fate): boolean =>
    held.what === "tasks" && losses.some((loss) => loss.what === "app-tasks" && names(loss, fate));
  const named = fates.filter((fate) => names(held, fate) && !isExcepted(fate));
  const isAboutAny = held.what === "persistent-volumes" && held.volume === undefined;
  if (named.length === 0 && !isAboutAny && !mayBeAbsent.includes(held.what))
    return [`announced as kept, but never existed: ${label(held)}`];
  return named.filter(({ isLost }) => isLost).map((fate) => `announced as kept, but lost: ${label(fate)}`);
}

function falseAlarms(loss: Loss, fates: readonly Fate[]): string[] {
  if (loss.certainty === "possible" || loss.instances !== undefined) return [];
  const named = fates.filter((fate) => names(loss, fate));
  if (named.length === 0 && loss.certainty === "certain" && !mayBeAbsent.includes(loss.what))
    return [`announced as lost, but never existed: ${label(loss)}`];
  return named.filter(({ isLost }) => !isLost).map((fate) => `announced as lost, but kept: ${label(fate)}`);
}

/** Whether a statement is about a thing. It covers every node, host or volume that it leaves open. */
function names(held: Held, thing: Thing): boolean {
  if (held.what === "anything") return true;
  if (held.what === "app-tasks") return thing.app !== undefined && (held.node ?? thing.app) === thing.app;
  return (
    held.what === thing.what &&
    (["node", "host", "volume"] as const).every(
      (key) => held[key] === undefined || thing[key] === undefined || held[key] === thing[key],
    )
  );
}

function isData({ what }: Held): boolean {
  return what === "persistent-volumes" || what === "volume" || what === "app";
}
