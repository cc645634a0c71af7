// A node stays on its host for as long as it can, so a file does not say where the nodes of an older cluster are.
import type { RemoteHost } from "../../inputs";
import type { ClusterPlan } from "../../types";
import { ownerName } from "../owners";
import type { Change } from "../types";
import { heldIn, places } from "./holdings";
import { heldBy, shownVolume, whyOf } from "./nodes";
import type { Held, Loss } from "./types";
import { withPossibleLosses } from "./unseen";

const why = "it is not known which nodes are on the host that leaves";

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
