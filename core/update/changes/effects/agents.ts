import { isVersion } from "../../../mesos/versions";
import { upgradesBetween } from "../../../mesos/upgrades";
import { appliesTo, lost } from "./masters";
import type { Owner } from "../owners";
import type { Consequence, Effect } from "../../../model/changes";
import { list } from "../../../base/text";

/** Describes how changes to the agents affect offers and clients. */
export function effectOnAgents(owner: Owner): Effect {
  const { created, keptRunning } = owner;
  const consequences: Consequence[] = [];
  if (keptRunning.length > 0)
    consequences.push({ about: "endpoints", text: `about 7 s without ${list(keptRunning)}` });
  if (created.length > 0)
    consequences.push({ about: "frameworks", text: `new offers from ${list(created)}` });
  return { consequences: [...consequences, ...version(owner)], dangers: [] };
}

function version(owner: Owner): Consequence[] {
  const { before, after } = owner.versions;
  if (
    before === undefined ||
    after === undefined ||
    before === after ||
    !isVersion(before) ||
    !isVersion(after)
  ) {
    return [];
  }
  return [
    ...lost("agent", before, after),
    ...upgradesBetween(before, after)
      .filter((rule) => rule.concerns === "agents" && appliesTo(rule, owner))
      .map(({ to, fact, source }): Consequence => ({
        about: "order",
        text: `from ${to} on, ${fact} (${source})`,
      })),
  ];
}
