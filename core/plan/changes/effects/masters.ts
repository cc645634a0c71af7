import { majorityOf } from "../../../mesos/majority";
import type { DangerId } from "../../../mesos/dangers";
import { endpointsLost } from "../../../mesos/api/endpoints";
import { downgradesBetween, fromOneMaster, type UpgradeRule, upgradesBetween } from "../../../mesos/upgrades";
import { isVersion } from "../../../mesos/versions";
import { whyPathIsFixed, zookeeperPathIn } from "../../zookeeper-path";
import type { Owner } from "../owners";
import type { Consequence, Effect } from "../types";
import { count, list } from "../wording";
import { effectOfSuccession } from "./moves";

/** Describes how changes to the masters affect leadership, the registry and clients. */
export function effectOnMasters(owner: Owner): Effect {
  const moving = effectOfSuccession(owner);
  if (owner.before.length === 0) return moving ?? { consequences: [], dangers: [] };
  if (zookeeperPathIn({ containers: owner.before }) !== zookeeperPathIn({ containers: owner.after }))
    return otherPath;
  const effects = [...(moving ? [moving] : [leadership(owner), registry(owner)]), version(owner)];
  return {
    consequences: effects.flatMap(({ consequences }) => consequences),
    dangers: effects.flatMap(({ dangers }) => dangers),
  };
}

/** Only a comparison of two files gets here, because `planChange` refuses this for a cluster that exists. */
const otherPath: Effect = {
  consequences: [
    { about: "quorum", text: `an existing cluster refuses another ZooKeeper path: ${whyPathIsFixed}` },
    { about: "data", text: "it must be removed and created again, which ends its tasks and erases its data" },
  ],
  dangers: ["registry-loss", "tasks-lost", "zookeeper-data-loss"],
};

function leadership({ after, replaced, deleted, created, keptRunning }: Owner): Effect {
  const consequences: Consequence[] = [];
  if (keptRunning.length > 0) {
    consequences.push({
      about: "quorum",
      text:
        keptRunning.length === 1
          ? `${list(keptRunning)} changes in its container: about 12 s without a leader if it leads`
          : `${list(keptRunning)} change one after another, the leading one last: about 12 s without a leader, once`,
    });
  }
  const dangers: DangerId[] = [];
  const is = majorityOf(after.length);
  if (replaced.length > 0) {
    const staying = after.length - replaced.length - created.length;
    const enough = staying >= is;
    consequences.push({
      about: "quorum",
      text: enough
        ? `${list(replaced)} recreated while ${count(staying, "master")} of quorum ${is} stay: at most a new election`
        : `${count(replaced.length, "master")} recreated at the same time: no leading master until ${is} of them are back`,
    });
    if (!enough) dangers.push("quorum-loss");
    consequences.push(
      {
        about: "tasks",
        text: "running tasks continue; agents register with the new leading master automatically",
      },
      { about: "frameworks", text: "schedulers are disconnected and must follow the new leading master" },
      { about: "endpoints", text: `new ports at 127.0.0.1 for ${list(replaced)}; addresses stay` },
    );
  }
  if (deleted.length > 0 && replaced.length === 0) {
    consequences.push({
      about: "quorum",
      text: `${list(deleted)} leave: a new election if one of them leads`,
    });
  }
  return { consequences, dangers };
}

function registry({ before, after, emptied, deleted, replaced, keptRunning }: Owner): Effect {
  const kept = before.length - deleted.length - emptied.length;
  const is = majorityOf(after.length);
  if (keptRunning.length > 0 && after.length > before.length) {
    const text =
      before.length < is
        ? "new masters begin with a copy of the registry"
        : "new masters join when the others know the new quorum, and get the registry from them";
    return { consequences: [{ about: "data", text }], dangers: [] };
  }
  const safe = kept + majorityOf(before.length) > before.length;
  if (keptRunning.length > 0 && deleted.length > 0 && !safe) {
    const text =
      "a remaining master becomes leader first, because only the leader is sure to have the whole registry";
    return { consequences: [{ about: "data", text }], dangers: [] };
  }
  if (kept > 0 && before.length === 1 && after.length > 1) {
    return danger(`${fromOneMaster.fact} (${fromOneMaster.source})`);
  }
  // The registry is safe only if the remaining masters form a quorum by themselves. In addition, every possible
  // majority of the old masters must include at least one remaining master.
  if (!safe || kept < is) {
    return danger(`only ${count(kept, "master")} of ${before.length} keep their replica of the registry`);
  }
  if (replaced.length === 0) return { consequences: [], dangers: [] };
  return {
    consequences: [{ about: "data", text: "the registry stays: the masters keep their work_dir" }],
    dangers: [],
  };
}

function danger(text: string): Effect {
  return {
    consequences: [{ about: "data", text: `${text}: agents and quotas may be forgotten` }],
    dangers: ["registry-loss"],
  };
}

function version({ versions, keptRunning }: Owner): Effect {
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
        .filter(({ concerns }) => concerns !== "agents")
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

/** Lists, in one sentence, the endpoints that a version change removes. */
export function lost(role: "master" | "agent", before: string, after: string): Consequence[] {
  const paths = endpointsLost(role, before, after);
  if (paths.length === 0) return [];
  const text = `${list(paths, 20)} ${paths.length === 1 ? "is" : "are"} gone from ${role}s`;
  return [{ about: "endpoints", text }];
}
