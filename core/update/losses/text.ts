// Puts losses into words, for the rows of an update and for its details.
import { groupBy } from "../../base/collections";
import { list } from "../../base/text";
import type { Held, Holding, Loss } from "../../model/losses";

/** In the order in which they are listed: data first, because it does not come back. */
const nouns: Readonly<Record<Holding, string>> = {
  anything: "tasks or data",
  volume: "volume",
  "persistent-volumes": "persistent volumes",
  "app-volume": "persistent volume",
  app: "definition",
  "zookeeper-data": "data in ZooKeeper",
  registry: "masters' registry with its quotas",
  "marathon-state": "state of Marathon with all its apps",
  files: "files outside the volumes",
  reservations: "reservations",
  tasks: "tasks with checkpoints",
  "tasks-without-checkpoints": "tasks without checkpoints",
  "app-tasks": "tasks",
  "app-scale": "scaling",
  "agent-id": "id",
  sandboxes: "sandboxes",
};

const volumeNouns: Readonly<Partial<Record<Holding, string>>> = {
  "persistent-volumes": "persistent volume",
  "app-volume": "persistent volume",
  "zookeeper-data": "ZooKeeper volume",
};

const order = Object.keys(nouns);

/** Describes each loss with its cause. Every volume is named, with its node and its host. */
export function lossLines(losses: readonly Loss[]): string[] {
  const groups = groupBy(sorted(losses), ({ certainty, why }) => `${certainty} ${why}`);
  return [...groups.values()].flatMap((own) => {
    const data = own.filter(isData);
    const rest = own.filter((loss) => !isData(loss));
    const lines = [
      ...data.map((loss) => clause([loss], placedPhrase(loss))),
      ...phrases(rest).map((phrase) => clause(rest, phrase)),
    ];
    return lines.map((line) => `${line}: ${own[0].why}`);
  });
}

/** Describes what a rule promises to keep. */
export function keptLines(kept: readonly Held[]): string[] {
  return phrases(kept).map((phrase) => `keeps ${phrase}`);
}

/** Names a holding with its node and its host: `the volume rows of db on this machine`. */
export function placedPhrase(held: Held): string {
  const host = held.host === "local" ? "this machine" : held.host;
  return `${phrases([held]).join("")}${host === undefined ? "" : ` on ${host}`}`;
}

function clause(losses: readonly Loss[], phrase: string): string {
  const certainty = losses[0]?.certainty;
  if (certainty === "possible") return `may lose ${phrase}`;
  const isOne = new Set(losses.map(({ node }) => node)).size === 1;
  return `loses ${phrase}${certainty === "if-any" ? `, if ${isOne ? "it has" : "they have"} any` : ""}`;
}

/** Returns one phrase for each set of nodes that have the same holdings: `the tasks and id of agent-1 and agent-2`. */
export function phrases(holdings: readonly Held[], mostNodes = 6): string[] {
  const byNode = groupBy(sorted(holdings), ({ node = "" }) => node);
  const byNouns = groupBy(byNode, ([node, own]) => `${node === ""} ${nounsOf(own)}`);
  return [...byNouns.values()].map((nodes) => {
    const names = nodes.flatMap(([node]) => (node === "" ? [] : node));
    const what = nounsOf(nodes[0][1]);
    if (what === nouns.anything && names.length === 0) return what;
    return `the ${what}${names.length === 0 ? "" : ` of ${list(names, mostNodes)}`}`;
  });
}

function nounsOf(own: readonly Held[]): string {
  const isTasks = ({ what }: Held): boolean => what === "tasks" || what === "tasks-without-checkpoints";
  const hasAllTasks = new Set(own.filter(isTasks).map(({ what }) => what)).size === 2;
  const words = own.map((held) => {
    if (held.volume !== undefined) return `${volumeNouns[held.what] ?? "volume"} ${held.volume}`;
    return hasAllTasks && isTasks(held) ? "tasks" : nouns[held.what];
  });
  return list([...new Set(words)]);
}

function isData({ what, volume }: Held): boolean {
  return volume !== undefined || what === "persistent-volumes";
}

function sorted<T extends Held>(holdings: readonly T[]): T[] {
  return holdings.toSorted((a, b) => order.indexOf(a.what) - order.indexOf(b.what));
}
