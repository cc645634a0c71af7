// A group of agents is known by its position. One that is inserted, removed or moved gives its neighbours' agents other
// settings, although the user has edited none of theirs.
import { same } from "../../base/same";
import { byNumbers, list, plural } from "../../base/text";
import type { Described, Edit } from "../../model/changes";
import type { StoredSettings } from "../../model/plan";
import { type Edits, groupSettings } from "./edits";
import type { Owner } from "./owners";

/** Attributes the changes of all shifted groups to the one edit that has shifted them. */
export function withShiftedGroups(
  changes: readonly Described[],
  owners: readonly Owner[],
  edits: Edits,
): Described[] {
  const groups = owners.filter(({ role }) => role === "agent").toSorted((a, b) => byNumbers(a.name, b.name));
  const shift = shiftIn(groups, edits);
  return changes.map((change) => {
    if (shift?.groups.includes(change.subject) !== true) return change;
    const reasons = change.reasons.map((reason) =>
      isPositional(reason.key, change.subject) ? { ...reason, edit: shift.edit } : reason,
    );
    return { ...change, reasons };
  });
}

/** Versions, variables and mounts keep their own row, because they may have been edited as well. */
function isPositional(key: string, group: string): boolean {
  return ["count", "attributes", "resources"].some((name) => key === `${group}.${name}`);
}

function shiftIn(groups: readonly Owner[], edits: Edits): { groups: string[]; edit: Edit } | undefined {
  const was = signaturesOf(groups, edits.before);
  const is = signaturesOf(groups, edits.after);
  const at = was.findIndex((signature, i) => i < is.length && signature !== is[i]);
  const first = groups[at];
  if (first === undefined) return undefined;
  const shifted = groups.filter((_, i) => was[i] !== is[i]);
  const agents = shifted.flatMap(({ before, after }) =>
    before.slice(0, after.length).map(({ key }) => key.replace(/@.*/, "")),
  );
  const fact = `Groups are known by their position, so ${list(agents, 3)} ${plural(agents.length, "gets", "get")} another group's settings on top of the old data.`;
  const found = (
    action: string,
    side: StoredSettings | undefined,
    remedy: string,
  ): { groups: string[]; edit: Edit } => ({
    groups: shifted.map(({ name }) => name),
    edit: {
      action,
      settings: groupSettings(first.name, side?.sections[first.name]).slice(0, 1),
      note: `${fact} ${remedy}`,
    },
  });
  if (is.length > was.length && isWithin(was, is))
    return found("Insert a group of agents", edits.after, "Add it at the end to avoid that.");
  if (is.length < was.length && isWithin(is, was))
    return found("Remove a group of agents", edits.before, "The last group's agents are removed instead.");
  return same(was.toSorted(), is.toSorted())
    ? found("Reorder the groups of agents", undefined, "Keep their order to avoid that.")
    : undefined;
}

function signaturesOf(groups: readonly Owner[], { sections }: StoredSettings): string[] {
  return groups.flatMap(({ name }) => {
    const group = sections[name];
    return group === undefined ? [] : JSON.stringify([group.count, group.attributes, group.resources]);
  });
}

/** Whether a list has all items of another, in their order. */
function isWithin(items: readonly string[], all: readonly string[]): boolean {
  return all.reduce((found, item) => (item === items[found] ? found + 1 : found), 0) === items.length;
}
