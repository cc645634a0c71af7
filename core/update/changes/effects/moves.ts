import { majorityOf } from "../../../mesos/majority";
import { hostName, type Move } from "../../../model/host-moves";
import type { Owner } from "../owners";
import type { Effect, Reason } from "../../../model/changes";
import { count, list, plural } from "../../../base/text";

/** @param owners all sections, because one edit moves the nodes of several */
export function moveReasons({ moves, succession }: Owner, owners: readonly Owner[]): Reason[] {
  const all = owners.flatMap((owner) => (owner.role === "docker-proxy" ? [] : owner.moves));
  return moves.map(({ key, from, to }) => ({
    what: `${key} moves from ${hostName(from)} to ${hostName(to)}`,
    key: "target",
    edit: {
      action: moveAction(all),
      ...(succession.kind === "refused" && { note: `An existing cluster refuses this: ${succession.why}.` }),
    },
  }));
}

function moveAction(moves: readonly Move[]): string {
  const nodes = moves.map(({ key }) => key);
  const hosts = (side: "from" | "to"): string =>
    list([...new Set(moves.map((move) => hostName(move[side])))], 3);
  const moved = nodes.length > 3 ? count(nodes.length, "node") : `${list(nodes)} from ${hosts("from")}`;
  return `Move ${moved} to ${hosts("to")}`;
}

/** Describes how ZooKeeper servers or masters get successors, unless none does. */
export function effectOfSuccession({ role, succession, replaced }: Owner): Effect | undefined {
  if (succession.kind === "none") return undefined;
  if (succession.kind === "refused") {
    const text = `an existing cluster refuses this: ${succession.why}; ${succession.remedy}`;
    return { consequences: [{ about: "quorum", text }], dangers: ["quorum-loss"] };
  }
  if (succession.kind === "anew") {
    const data = role === "master" ? "the registry" : "ZooKeeper's data";
    return succession.isLost
      ? { consequences: [{ about: "data", text: `${data} was lost with its hosts or disks` }], dangers: [] }
      : {
          consequences: [{ about: "quorum", text: "no quorum until the successors are up" }],
          dangers: ["quorum-loss"],
        };
  }
  const { leaving, of } = succession;
  const quorum = majorityOf(of);
  const recreated = replaced.filter((name) => !leaving.includes(name.replace(/@.*/, "")));
  const order =
    recreated.length > 0
      ? `${list(recreated)} recreated at the same time: no quorum until ${quorum} are back`
      : `${of - leaving.length} of quorum ${quorum} stay while ${list(leaving)} ${plural(leaving.length, "is", "are")} replaced: at most a new election`;
  return {
    consequences: [{ about: "quorum", text: order }],
    dangers: recreated.length > 0 ? ["quorum-loss"] : [],
  };
}
