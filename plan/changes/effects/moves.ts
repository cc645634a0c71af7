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

/** Describes the move of ZooKeeper servers or masters, unless none moves. */
export function effectOfSuccession({ role, succession, moves, before, replaced }: Owner): Effect | undefined {
  if (succession.kind === "none") return undefined;
  const [data, loss] =
    role === "master"
      ? (["the registry, with its agents and quotas,", "registry-loss"] as const)
      : (["ZooKeeper's data, such as Marathon's apps,", "zookeeper-data-loss"] as const);
  const dangers = ["quorum-loss", loss] as const;
  if (succession.kind === "refused")
    return {
      consequences: [
        {
          about: "quorum",
          text: `an existing cluster refuses this: ${succession.why}; ${succession.remedy}`,
        },
      ],
      dangers,
    };
  if (succession.kind === "anew")
    return {
      consequences: [{ about: "data", text: `${data} is lost, because no node that has it stays` }],
      dangers,
    };
  const [keys, one] = [list(moves.map(({ key }) => key)), moves.length === 1];
  const [staying, quorum] = [before.length - moves.length, majorityOf(before.length)];
  const order =
    replaced.length > 0
      ? `${list(replaced)} recreated at the same time: no quorum until ${quorum} are back`
      : `${keys} ${one ? "stops" : "stop"} first, while ${staying} of quorum ${quorum} stay; a new election if ${one ? "it" : "one of them"} leads`;
  return {
    consequences: [
      { about: "quorum", text: order },
      {
        about: "data",
        text: `${data} stays: ${one ? "the successor gets" : "the successors get"} it from the others`,
      },
    ],
    dangers: replaced.length > 0 ? ["quorum-loss"] : [],
  };
}
