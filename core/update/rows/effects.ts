// Says in a few sentences what an edit loses. The details have every loss with its cause.
import { groupBy } from "../../base/collections";
import { byNumbers, capitalized, list } from "../../base/text";
import { type DangerId, findDanger } from "../../mesos/dangers";
import { whyOf } from "../losses/nodes";
import { phrases } from "../losses/text";
import type { Holding, Loss } from "../../model/losses";
import { whyUnseen } from "../losses/unseen";
import { type Harm, harmOf } from "./harm";

export interface EffectSentences {
  /** The deleted data and the ended tasks, which a row always shows. */
  readonly grave: readonly string[];
  /** The other effects, the worst first. */
  readonly lesser: readonly string[];
}

/** The dangers that no loss describes. */
const dangerSentences: Readonly<Partial<Record<DangerId, string>>> = {
  "downgrade-refused": "The older masters may refuse to start.",
  "marathon-below-minimum": "Marathon exits, because this Mesos is too old for it.",
};

const conditions: ReadonlyMap<string, string> = new Map([
  [whyUnseen.outgrown, ", if they no longer fit"],
  [whyUnseen.place, ", if on the host that leaves"],
]);

/** The data that belongs to the whole cluster. */
const sharedData: Readonly<Partial<Record<Holding, string>>> = {
  "zookeeper-data": "ZooKeeper's data",
  registry: "the masters' registry",
  "marathon-state": "Marathon's state with its apps",
};

/** @param action the row's action. Nodes that it ends with are not named again. */
export function effectSentences(
  losses: readonly Loss[],
  dangers: readonly DangerId[],
  action: string,
): EffectSentences {
  const having = (...harms: Harm[]): Loss[] => losses.filter((loss) => harms.includes(harmOf(loss)));
  const say = (
    own: readonly Loss[],
    sentence: (of: (noun: string) => string, nodes: string) => string,
  ): string[] => {
    const nodes = list(nodesOf(own), 4);
    return own.length === 0 ? [] : [sentence((noun) => shortened(`the ${noun} of ${nodes}`, action), nodes)];
  };
  // Marathon's state is part of ZooKeeper's data.
  const hasZookeeper = losses.some(({ what }) => what === "zookeeper-data");
  const data = having("deletesData", "mayDeleteData").filter(
    ({ what, certainty }) => !(hasZookeeper && what === "marathon-state" && certainty === "possible"),
  );
  const { all, some, unprotected, surplus, possible, restarted } = taskLosses(
    having("endsTasks"),
    having("mayEndTasks"),
  );
  const files = having("discardsFiles").filter((loss) => !isAmong(loss, data));
  const discards = files.some(({ certainty }) => certainty === "certain") ? "Discards" : "May discard";
  const grave = [
    ...dataSentences(data, action),
    ...new Set(having("unknown").map((loss) => `May lose ${phrases([loss]).join("")}: ${loss.why}.`)),
    ...say(all, (of) => `Ends ${of("tasks")}.`),
    ...say(some, (of) => `Ends some or all of ${of("tasks")}.`),
    ...say(unprotected, (of) => `Ends ${of("tasks")} that have no checkpoints.`),
    ...surplus.flatMap((loss) => say([loss], (of) => `Ends ${loss.instances ?? 0} of ${of("tasks")}.`)),
    ...dangers.flatMap((id) => dangerSentences[id] ?? (losses.length === 0 ? titleOf(id) : [])),
  ];
  const lesser = [
    ...say(possible, (of) => `May end ${of("tasks")}.`),
    ...(dangers.includes("quorum-loss") ? ["The cluster has no leading master for a while."] : []),
    ...say(restarted, (_, nodes) => `Restarts Mesos on ${nodes}; only tasks without checkpoints end.`),
    ...say(files, (of) => `${discards} ${of("files")} that are not in a volume.`),
    ...say(having("replacesTasks"), (of) => `Marathon replaces ${of("tasks")}.`),
    ...say(
      having("resetsScaling").filter((loss) => !isAmong(loss, [...all, ...surplus])),
      (of) => `Resets ${of("scaling")}.`,
    ),
  ];
  if (grave.length + lesser.length > 0) return { grave, lesser };
  const ofAgents = having("resetsAgents");
  return {
    grave,
    lesser: [
      ...say(having("mayResetScaling"), (of) => `May reset ${of("scaling")}.`),
      ...say(ofAgents, () => `May lose ${list(phrases(ofAgents, 4))}.`),
    ],
  };
}

/** Describes a danger whose losses are not known. */
function titleOf(id: DangerId): string[] {
  return id === "quorum-loss" ? [] : [`${capitalized(findDanger(id)?.title ?? id)}.`];
}

/** Sorts agents and apps by how many of their tasks end. Each is in one list. */
function taskLosses(
  certain: readonly Loss[],
  uncertain: readonly Loss[],
): Record<"all" | "some" | "unprotected" | "surplus" | "possible" | "restarted", Loss[]> {
  const all = certain.filter(
    ({ what, instances }) => what !== "tasks-without-checkpoints" && instances === undefined,
  );
  const partly = certain.filter((loss) => loss.instances === undefined && !isAmong(loss, all));
  const others = uncertain.filter((loss) => !isAmong(loss, certain));
  const possible = others.filter(({ why }) => why !== whyOf.restart);
  return {
    all,
    some: partly.filter((loss) => isAmong(loss, uncertain)),
    unprotected: partly.filter((loss) => !isAmong(loss, uncertain)),
    surplus: certain.filter(({ instances }) => instances !== undefined),
    possible,
    restarted: others.filter((loss) => !isAmong(loss, possible)),
  };
}

/** Names every volume with its node and its host, however many there are. */
function dataSentences(losses: readonly Loss[], action: string): string[] {
  const verbOf = ({ what, certainty, danger }: Loss): string => {
    if (certainty === "possible") return what in sharedData ? "may lose" : "may delete";
    // Without that danger, the files of a volume stay where they are.
    return what in sharedData || certainty === "if-any" || danger === "data-deleted" ? "deletes" : "loses";
  };
  const conditionOf = ({ certainty, why }: Loss): string =>
    certainty === "if-any" ? ", if there are any" : (conditions.get(why) ?? "");
  const rank = ({ certainty }: Loss): number => ["certain", "if-any", "possible"].indexOf(certainty);
  const sorted = losses.toSorted((a, b) => rank(a) - rank(b) || byNumbers(a.node ?? "", b.node ?? ""));
  return [...groupBy(sorted, (loss) => verbOf(loss) + conditionOf(loss)).values()].map((own, i) => {
    const byHost = groupBy(
      own.filter(({ what }) => !(what in sharedData)),
      ({ host = "local" }) => host,
    );
    const named = [...byHost].flatMap(([host, there]) =>
      phrases(there, Infinity).map(
        (phrase) => `${shortened(phrase, action)}${host === "local" ? "" : ` on ${host}`}`,
      ),
    );
    const things = [...named, ...new Set(own.flatMap(({ what }) => sharedData[what] ?? []))];
    const verb = verbOf(own[0]);
    const start = i === 0 && verb === "deletes" ? `This ${verb}` : capitalized(verb);
    return `${start} ${list(things, Infinity)}${conditionOf(own[0])}.`;
  });
}

/** `the volume rows of db` becomes `its volume rows` in a row about db. */
function shortened(phrase: string, action: string): string {
  const [, what, nodes] = /^the (.+) of (.+)$/.exec(phrase) ?? [];
  if (what === undefined || nodes === undefined || !action.endsWith(` ${nodes}`)) return phrase;
  return `${nodes.includes(" and ") ? "their" : "its"} ${what}`;
}

function isAmong({ node }: Loss, others: readonly Loss[]): boolean {
  return others.some((other) => other.node === node);
}

function nodesOf(losses: readonly Loss[]): string[] {
  return [...new Set(losses.flatMap(({ node }) => node ?? []))].sort(byNumbers);
}
