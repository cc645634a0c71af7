import { majorityOf } from "../../../mesos/majority";
import { membersProgram } from "../../containers/zookeeper-members";
import type { DangerId } from "../../../mesos/dangers";
import type { Owner } from "../owners";
import type { Consequence, Effect } from "../types";
import { count, list } from "../wording";
import { effectOfSuccession } from "./moves";

/** Describes how changes to the ZooKeeper servers affect the quorum and the stored data. */
export function effectOnZookeeper(owner: Owner): Effect {
  const { before, after, replaced, created, deleted } = owner;
  const moving = effectOfSuccession(owner);
  if (moving !== undefined) return moving;
  if (before.length === 0) return { consequences: [], dangers: [] };
  if (changesMembers(owner)) return { consequences: joinAndLeave(owner), dangers: [] };
  const consequences: Consequence[] = [];
  const dangers: DangerId[] = [];
  const is = majorityOf(after.length);
  if (before.length !== after.length) {
    consequences.push({ about: "quorum", text: `ZooKeeper's quorum ${majorityOf(before.length)} -> ${is}` });
  }
  const staying = after.length - replaced.length - created.length;
  if (replaced.length > 0 && staying < is) {
    consequences.push({
      about: "quorum",
      text: `${count(replaced.length, "ZooKeeper server")} recreated at the same time: masters lose their sessions, the leading master restarts, and one is elected when ${is} ${is === 1 ? "server is" : "servers are"} back`,
    });
    dangers.push("quorum-loss");
  } else if (replaced.length > 0) {
    consequences.push({
      about: "quorum",
      text: `${list(replaced)} recreated while ${staying} of quorum ${is} stay: sessions move to the others`,
    });
  }
  if (replaced.length > 0) consequences.push({ about: "tasks", text: "running tasks continue" });
  return finish(owner, consequences, dangers, deleted.length + owner.emptied.length);
}

/** Whether servers can join and leave while the others keep running. */
function changesMembers({ before, after, replaced }: Owner): boolean {
  return (
    replaced.length === 0 &&
    [...before, ...after].every(({ entrypoint }) => entrypoint.includes(membersProgram))
  );
}

function joinAndLeave({ before, after, created, deleted }: Owner): Consequence[] {
  const is = majorityOf(after.length);
  return [
    { about: "quorum", text: `ZooKeeper's quorum ${majorityOf(before.length)} -> ${is}, kept at every step` },
    ...(created.length === 0
      ? []
      : [
          {
            about: "order" as const,
            text: `${list(created)} join one after another, and get the data from the others`,
          },
        ]),
    ...(deleted.length === 0
      ? []
      : [
          {
            about: "order" as const,
            text: `${list(deleted)} leave one after another before they stop; if one of them leads, masters may lose their sessions: another one leads about 20 s later`,
          },
        ]),
    { about: "tasks", text: "running tasks continue" },
  ];
}

/**
 * Reports whether ZooKeeper's data survives the change, which requires two things. The new, empty servers must be too
 * few to form a quorum on their own. Also, every possible majority of the old servers must include at least one server
 * that is kept.
 */
function finish(
  { before, after }: Owner,
  consequences: readonly Consequence[],
  dangers: readonly DangerId[],
  gone: number,
): Effect {
  const kept = before.length - gone;
  const empty = after.length - kept;
  const agreed = kept + majorityOf(before.length) > before.length;
  if (agreed && empty < majorityOf(after.length)) {
    const stays: Consequence = {
      about: "data",
      text: "ZooKeeper's data stays: the servers keep their volumes",
    };
    return { consequences: [...consequences, ...(before.length > 0 ? [stays] : [])], dangers };
  }
  const why = agreed
    ? `${count(empty, "server")} without data of ${after.length} could elect a leader among themselves`
    : `only ${count(kept, "server")} of ${before.length} keep their data`;
  return {
    consequences: [
      ...consequences,
      {
        about: "data",
        text: `${why}: what frameworks keep in ZooKeeper, such as Marathon's applications, may be lost`,
      },
    ],
    dangers: [...dangers, "zookeeper-data-loss"],
  };
}
