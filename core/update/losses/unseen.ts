// A comparison of two files cannot see the cluster, on which some decisions of an update depend.
import { appIds } from "../../model/spec/app-definition";
import { isAdditive } from "../../plan/agent-identity";
import { movesBetween } from "../../model/host-moves";
import type { AppPlan, ClusterPlan, ContainerPlan } from "../../model/plan";
import { shrinkingAgents } from "../work-dirs";
import { type Change, ownerName } from "../../model/changes";
import { heldIn, places, type StoragePlace } from "./holdings";
import { undoesMarathonEdit } from "./apps";
import { holdingKey, reconciled, revised } from "./impacts";
import { heldBy, shownVolume, tasksOn, whyOf } from "./nodes";
import type { Held, Loss } from "../../model/losses";
import type { RemoteHost } from "../../model/inputs";

export const whyUnseen = {
  outgrown: "an agent needs an empty work_dir if it has any reservations that no longer fit in its resources",
  place: "it is not known which nodes are on the host that leaves",
};

const outdated = "the container is recreated if none of the masters or servers in its variables stays";
const grown = "an agent that has grown under the additive policy needs a new id without it";
const restored = "the update undoes the changes that were made to the app in Marathon";

/**
 * Adds the losses that an edit can cause, and that only a preview of the deployed cluster can rule out. Takes back those
 * that only a change in Marathon itself would cause: they would be an alarm beside every edit.
 */
export function withUnseenLosses(
  changes: readonly Change[],
  before: ClusterPlan,
  after: ClusterPlan,
): Change[] {
  const possible = (node: ContainerPlan, place: StoragePlace, why: string): [string, Loss][] =>
    heldIn(node.role, place).map((what) => [
      ownerName(node),
      { ...heldBy(what, node, before), certainty: "possible", why },
    ]);
  const movesVoters = movesBetween(before, after).some(
    ({ role }) => role === "master" || role === "zookeeper",
  );
  const unseen = [
    ...shrinkingAgents(before, after).flatMap((agent) => possible(agent, "volume", whyUnseen.outgrown)),
    ...before.containers.flatMap((one) =>
      movesVoters && one.role === "user" ? possible(one, "container", outdated) : [],
    ),
    ...before.containers
      .filter(
        (old) =>
          isAdditive(old, before) &&
          after.containers.some((now) => now.key === old.key && !isAdditive(now, after)),
      )
      .flatMap((agent) =>
        [heldBy("agent-id", agent, before), ...tasksOn(agent, before)].map((held): [string, Loss] => [
          ownerName(agent),
          { ...held, certainty: "possible", why: grown },
        ]),
      ),
  ];
  const ofEdits = changes.map((change) =>
    revised(change, (loss) => (undoesMarathonEdit(loss) ? [] : [loss])),
  );
  return withPossibleLosses(ofEdits, unseen);
}

/** Returns what `mesos-matrix up` may undo in the apps of an entry that was not compared with Marathon. */
export function lossesOfRestoring({ definition }: AppPlan): Loss[] {
  return appIds(definition).flatMap((node) =>
    (["app-scale", "app-tasks"] as const).map((what): Loss => ({
      what,
      node,
      certainty: "possible",
      why: restored,
    })),
  );
}

/** Adds losses that no change has yet, each under its part of the cluster, or else under the first change. */
function withPossibleLosses(
  changes: readonly Change[],
  unseen: readonly (readonly [subject: string, Loss])[],
): Change[] {
  const announced = new Set(changes.flatMap(({ losses }) => losses.map(holdingKey)));
  const changeFor = (subject: string): Change | undefined =>
    changes.find((change) => change.subject === subject) ?? changes[0];
  const unseenIn = (change: Change): Loss[] =>
    unseen.flatMap(([subject, loss]) =>
      changeFor(subject) === change && !announced.has(holdingKey(loss)) ? loss : [],
    );
  return reconciled(
    changes.map((change) => ({ ...change, losses: [...change.losses, ...unseenIn(change)] })),
  );
}

// A node stays on its host for as long as it can, so a file does not say where the nodes of an older cluster are.

const why = whyUnseen.place;

/**
 * Takes back what a comparison of two files has assumed about the hosts of agents and of the user's containers, if more
 * than one host could have them.
 */
export function withUnknownPlaces(
  changes: readonly Change[],
  before: ClusterPlan,
  hosts: readonly [before: readonly RemoteHost[], after: readonly RemoteHost[]],
): readonly Change[] {
  const [was = [], is = []] = hosts.map((all) =>
    all.flatMap(({ ip, roles }) => (roles.includes("agent") ? ip : [])),
  );
  if (was.length < 2) return changes;
  const staying = was.filter((ip) => is.includes(ip)).length;
  const isOpen = staying > 0 && staying < was.length;
  const nodes = before.containers.filter(({ role }) => role === "agent" || role === "user");
  const isOnNodes = ({ node }: Held): boolean => nodes.some(({ key }) => key === node);
  const unplaced = <T extends Held>(held: T): T => (isOnNodes(held) ? { ...held, host: undefined } : held);
  const doubted = (loss: Loss): Loss =>
    isOpen && isOnNodes(loss) && loss.why === whyOf.move ? { ...loss, certainty: "possible", why } : loss;
  const mayMove = (isOpen ? nodes : []).flatMap((node) =>
    places
      .flatMap((place) => heldIn(node.role, place))
      .flatMap((what) =>
        what === "volume"
          ? node.mounts.map(({ volume }) => ({
              ...heldBy(what, node, before),
              volume: shownVolume(volume, node),
            }))
          : heldBy(what, node, before),
      )
      .map((held): [string, Loss] => [ownerName(node), { ...held, certainty: "possible", why }]),
  );
  return withPossibleLosses(changes, mayMove).map((change) => ({
    ...change,
    losses: change.losses.map(doubted).map(unplaced),
    kept: change.kept.map(unplaced),
  }));
}
