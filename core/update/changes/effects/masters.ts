import { majorityOf } from "../../../mesos/majority";
import type { DangerId } from "../../../mesos/dangers";
import { endpointsLost } from "../../../mesos/api/endpoints";
import { downgradesBetween, type UpgradeRule, upgradesBetween } from "../../../mesos/upgrades";
import { isVersion } from "../../../mesos/versions";
import { flagOf, zookeeperPathIn } from "../../../model/node-settings";
import { whyPathIsFixed } from "../zookeeper-path";
import type { Owner } from "../owners";
import type { Consequence, Effect } from "../../../model/changes";
import { count, list, plural } from "../../../base/text";
import { effectOfSuccession } from "./moves";

/** Describes how changes to the masters affect leadership and clients. */
export function effectOnMasters(owner: Owner): Effect {
  const moving = effectOfSuccession(owner);
  if (owner.before.length === 0) return moving ?? { consequences: [], dangers: [] };
  if (zookeeperPathIn({ containers: owner.before }) !== zookeeperPathIn({ containers: owner.after }))
    return otherPath;
  const effects = [...(moving ? [moving] : [leadership(owner), handOver(owner)]), version(owner)];
  return {
    consequences: effects.flatMap(({ consequences }) => consequences),
    dangers: effects.flatMap(({ dangers }) => dangers),
  };
}

/** Only a comparison of two files gets here, because `planChange` refuses this for a cluster that exists. */
const otherPath: Effect = {
  consequences: [
    { about: "quorum", text: `an existing cluster refuses another ZooKeeper path: ${whyPathIsFixed}` },
    { about: "order", text: "it must be removed and created again" },
  ],
  dangers: ["registry-loss", "tasks-lost", "zookeeper-data-loss"],
};

function leadership({ after, replaced, deleted, created, keptRunning, takesTurns }: Owner): Effect {
  const consequences: Consequence[] = [];
  if (keptRunning.length > 0) {
    consequences.push({
      about: "quorum",
      text:
        keptRunning.length === 1
          ? `${list(keptRunning)} changes in its container: about 12 s without a leader if it leads`
          : `${list(keptRunning)} change one after another, the leading one last: about 12 s without a leader, once`,
      brief: "The masters have no leader for about 12 s.",
    });
  }
  const dangers: DangerId[] = [];
  const is = majorityOf(after.length);
  if (replaced.length > 0) {
    const staying = after.length - (takesTurns ? 1 : replaced.length) - created.length;
    const order = takesTurns && replaced.length > 1 ? " one after another, the leading one last," : "";
    const enough = staying >= is;
    consequences.push({
      about: "quorum",
      text: enough
        ? `${list(replaced)} recreated${order} while ${count(staying, "master")} of quorum ${is} stay: at most a new election`
        : `${count(replaced.length, "master")} recreated at the same time: no leading master until ${is} of them are back`,
      ...(enough && { brief: "The masters keep their quorum, but may elect another leader." }),
    });
    if (!enough) dangers.push("quorum-loss");
    consequences.push({
      about: "frameworks",
      text: "schedulers are disconnected and must follow the new leading master",
    });
  }
  if (deleted.length > 0 && replaced.length === 0) {
    consequences.push({
      about: "quorum",
      text: `${list(deleted)} leave: a new election if one of them leads`,
    });
  }
  return { consequences, dangers };
}

/** Describes how the registry reaches the masters that a cluster has after a change of their number. */
function handOver({ before, after, deleted, keptRunning }: Owner): Effect {
  if (keptRunning.length === 0) return { consequences: [], dangers: [] };
  if (after.length > before.length) {
    const text =
      before.length < majorityOf(after.length)
        ? "new masters begin with a copy of the registry"
        : "new masters join when the others know the new quorum, and get the registry from them";
    return { consequences: [{ about: "order", text }], dangers: [] };
  }
  const text =
    "a remaining master becomes leader first, because only the leader is sure to have the whole registry";
  const needsLeader = deleted.length >= majorityOf(before.length);
  return { consequences: needsLeader ? [{ about: "order", text }] : [], dangers: [] };
}

function version(owner: Owner): Effect {
  const { versions, keptRunning } = owner;
  const { before, after } = versions;
  if (
    before === undefined ||
    after === undefined ||
    before === after ||
    !isVersion(before) ||
    !isVersion(after)
  ) {
    return { consequences: [], dangers: [] };
  }
  const back = downgradesBetween(before, after);
  return {
    consequences: [
      ...lost("master", before, after),
      ...upgradesBetween(before, after)
        .filter((rule) => rule.concerns !== "agents" && appliesTo(rule, owner))
        .map(({ to, concerns, fact, source }): Consequence => ({
          about: topicByConcern[concerns],
          text: `from ${to} on, ${fact} (${source})`,
        })),
      ...back.map(({ from, fact, source }): Consequence => ({
        about: "data",
        text: `a downgrade past ${from}: ${fact} (${source})`,
      })),
      ...(back.length > 0 && keptRunning.length > 0 ? [checkedDowngrade] : []),
    ],
    dangers: back.length > 0 && keptRunning.length === 0 ? ["downgrade-refused"] : [],
  };
}

const checkedDowngrade: Consequence = {
  about: "data",
  text: "the downgrade needs no confirmation: the registry is checked before the first master changes",
};

const topicByConcern: Readonly<Record<UpgradeRule["concerns"], Consequence["about"]>> = {
  masters: "order",
  agents: "order",
  frameworks: "frameworks",
  clients: "endpoints",
  order: "order",
};

/** Whether a rule concerns these nodes. One about certain flags does so only if they have one of them. */
export function appliesTo({ flags }: UpgradeRule, { before, after }: Owner): boolean {
  return (
    flags?.some((flag) => [...before, ...after].some((node) => flagOf(node, flag) !== undefined)) ?? true
  );
}

/** Lists, in one sentence, the endpoints that a version change removes. */
export function lost(role: "master" | "agent", before: string, after: string): Consequence[] {
  const paths = endpointsLost(role, before, after);
  if (paths.length === 0) return [];
  const text = `${list(paths, 20)} ${plural(paths.length, "is", "are")} gone from ${role}s`;
  return [
    {
      about: "endpoints",
      text,
      ...(role === "master" && { brief: `The masters stop serving ${list(paths, 2)}.` }),
    },
  ];
}
