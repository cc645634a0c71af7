import { majorityOf } from "../../../mesos/majority";
import { hostName } from "../../hosts/moves";
import type { Owner } from "../owners";
import type { Effect, Reason } from "../types";
import { list } from "../wording";

export function moveReasons({ moves }: Owner): Reason[] {
  return moves.map(({ key, from, to }) => ({
    what: `${key} moves from ${hostName(from)} to ${hostName(to)}`,
    key: "target",
  }));
}

/** Describes how ZooKeeper servers or masters get successors, unless none does. */
export function effectOfSuccession({ role, succession, replaced }: Owner): Effect | undefined {
  if (succession.kind === "none") return undefined;
  const [data, loss] =
    role === "master"
      ? (["the registry, with its agents and quotas,", "registry-loss"] as const)
      : (["ZooKeeper's data, such as Marathon's apps,", "zookeeper-data-loss"] as const);
  const dangers = ["quorum-loss", loss] as const;
  if (succession.kind === "refused") {
    const text = `an existing cluster refuses this: ${succession.why}; ${succession.remedy}`;
    return { consequences: [{ about: "quorum", text }], dangers };
  }
  if (succession.kind === "anew") {
    const why = succession.isLost
      ? "was lost with its hosts or disks"
      : "is lost, because no node that has it stays";
    return {
      consequences: [{ about: "data", text: `${data} ${why}` }],
      dangers: succession.isLost ? [] : dangers,
    };
  }
  const { leaving, of } = succession;
  const quorum = majorityOf(of);
  const recreated = replaced.filter((name) => !leaving.includes(name.replace(/@.*/, "")));
  const order =
    recreated.length > 0
      ? `${list(recreated)} recreated at the same time: no quorum until ${quorum} are back`
      : `${of - leaving.length} of quorum ${quorum} stay while ${list(leaving)} ${leaving.length === 1 ? "is" : "are"} replaced: at most a new election`;
  return {
    consequences: [
      { about: "quorum", text: order },
      { about: "data", text: `${data} stays: each successor gets it from the others` },
    ],
    dangers: recreated.length > 0 ? ["quorum-loss"] : [],
  };
}
