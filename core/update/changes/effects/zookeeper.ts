import { majorityOf } from "../../../mesos/majority";
import type { DangerId } from "../../../mesos/dangers";
import { changesMembers, type Owner } from "../owners";
import type { Consequence, Effect } from "../../../model/changes";
import { count, list, plural } from "../../../base/text";
import { effectOfSuccession } from "./moves";

/** Describes how changes to the ZooKeeper servers affect the quorum. */
export function effectOnZookeeper(owner: Owner): Effect {
  const { before, after, replaced, created } = owner;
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
      text: `${count(replaced.length, "ZooKeeper server")} recreated at the same time: masters lose their sessions, the leading master restarts, and one is elected when ${is} ${plural(is, "server is", "servers are")} back`,
    });
    dangers.push("quorum-loss");
  } else if (replaced.length > 0) {
    consequences.push({
      about: "quorum",
      text: `${list(replaced)} recreated while ${staying} of quorum ${is} stay: sessions move to the others`,
    });
  }
  return { consequences, dangers };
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
  ];
}
