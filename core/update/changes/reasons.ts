// Says why the containers of one config section change, which an `Owner` describes. A direct reason is an edit of that
// section, or a new file or image. Without one, they change as a result of other edits, and get the indirect reason.
import { isMapping } from "../../base/json";
import { list } from "../../base/text";
import { majorityOf } from "../../mesos/majority";
import { outdatedSource } from "../existing/stored-contents";
import type { Edit, Reason } from "../../model/changes";
import { type Difference, differences } from "../../model/differences";
import type { ContainerPlan, Role, SectionSettings } from "../../model/plan";
import { isIdReset } from "../../plan/agent-identity";
import { shownVolume } from "../losses/nodes";
import { partName } from "../rows/part-names";
import { changedKeysOf, entrySettings } from "../rows/values";
import { indirectKeys, isUnder, layoutKeys } from "./causes";
import { howChanged } from "./changed-values";
import { changedFields, changeText, type Edits, followsVersion, groupSettings, sectionEdits } from "./edits";
import type { Owner } from "./owners";

/** Lists a section's edits, and the changes of its files and its image. */
export function directReasons(owner: Owner, edits: Edits): Reason[] {
  const edited = owner.role === "user" ? containerEdits(owner, edits) : sectionEdits(owner.name, edits);
  return [...countReasons(owner, edits), ...edited, ...newContents(owner, edited), ...newImage(owner, edits)];
}

/** Explains a section that changes although it has no direct reason. */
export function indirectReason(owner: Owner, { before }: Edits): Reason {
  const names = [...new Set(differencesIn(owner).map((one) => differenceName(one, owner.role)))];
  const what = names.length === 0 ? "what it depends on changes" : `it differs in ${list(names, 6)}`;
  const isUnknown = before.isPartial === true && hasSettings(owner.role);
  const note = isUnknown
    ? `The stack lacks the earlier settings, so the edit cannot be named: ${what}.`
    : `No edit causes this: ${what}.`;
  const keys = isUnknown ? layoutKeys : indirectKeys;
  const follows = owner.role === "docker-proxy" ? ["agents", ...keys] : keys;
  return { what, key: owner.name, edit: { follows, note } };
}

function hasSettings(role: Role): boolean {
  return role !== "docker-proxy" && role !== "resolver" && role !== "leader-proxy";
}

/** Explains the containers that are added or removed. */
function countReasons(owner: Owner, edits: Edits): Reason[] {
  const { name, role, before, after, versions } = owner;
  if (before.length === after.length || role === "docker-proxy" || role === "resolver") return [];
  const grows = after.length > before.length;
  const verb = grows ? "Add" : "Remove";
  const keysOf = (containers: readonly ContainerPlan[]): string[] =>
    containers.map(({ key }) => key.replace(/@.*/, ""));
  const nodes = keysOf(grows ? after : before).filter((key) => !keysOf(grows ? before : after).includes(key));
  const from = writtenCount(owner, edits.before);
  const to = writtenCount(owner, edits.after);
  // The proxy for a program's `leaderUrl` has no setting of its own, so its count stays 0.
  const isUnedited = from === to && (from > 0 || role !== "leader-proxy");
  if (isUnedited) return [repairReason(role === "user" ? partName(name) : list(nodes, 4), nodes, grows)];
  if (role !== "agent" && (from === 0 || to === 0)) {
    // Several masters get an address for their leader without being asked.
    const follows = role === "leader-proxy" && { follows: ["masters.count"] };
    const edit = { action: `${verb} ${partName(name)}`, ...follows };
    const added = versions.after === undefined ? "added" : `added with version ${versions.after}`;
    return [
      { what: `${role === "user" ? "container" : name} ${grows ? added : "removed"}`, key: name, edit },
    ];
  }
  const key = `${name}.count`;
  const ofGroup = from === 0 ? groupSettings(name, edits.after.sections[name]) : [];
  const settings = ofGroup.length > 0 ? ofGroup : changedKeysOf(key, from, to);
  const edit = { action: `${verb} ${list(nodes, 4)}`, settings, ...(role === "agent" && { nodes }) };
  const quorum = role === "master" ? [`quorum ${majorityOf(from)} -> ${majorityOf(to)}`] : [];
  return [`count ${from} -> ${to}`, ...quorum].map((what) => ({ what, key, edit }));
}

/** How many containers the settings ask for. The leader's proxy has a key of the cluster instead of a section. */
function writtenCount({ name, role }: Owner, { cluster, sections }: Edits["before"]): number {
  if (role === "leader-proxy") return Number(cluster[name] ?? 0);
  const section = sections[name];
  return section === undefined ? 0 : Number(section.count ?? 1);
}

/** Explains nodes that are created or removed only to make the stack match its settings again. */
function repairReason(named: string, nodes: readonly string[], areMissing: boolean): Reason {
  const what = areMissing ? "the stack has lost it" : "an update that did not finish has left it";
  const action = areMissing ? `Create ${named} again` : `Remove ${named}`;
  return { what, key: "nothing: no edit", edit: { action, nodes, note: `No edit causes this: ${what}.` } };
}

/** Lists the edits of one of the user's containers. Any of its values may be a password, so nearly none is shown. */
function containerEdits(owner: Owner, { before, after, filter }: Edits): Reason[] {
  // `{version}` in the name of its image is that of the masters.
  const [old, now] = [before, after].map(
    ({ sections: { [owner.name]: own, masters } }): SectionSettings | undefined =>
      own && { ...own, version: masters?.version },
  );
  if (old === undefined || now === undefined) return [];
  const containers = [...owner.before, ...owner.after];
  return changedFields(old, now).flatMap((field) => {
    if (field === "version" || (field === "image" && followsVersion(old, now))) return [];
    if (field === "environment") {
      const [was = {}, is = {}] = [old[field], now[field]].map((one) => (isMapping(one) ? one : {}));
      return changedFields(was, is).map((name) =>
        editWithoutValues(owner, `${field}.${name}`, howChanged(was[name], is[name])),
      );
    }
    const reason = editWithoutValues(owner, field, "changed");
    if (field === "volumes") {
      const [was, is] = [owner.before, owner.after].map((side) =>
        side.flatMap((one) => one.mounts.map(({ volume }) => shownVolume(volume, one))).join(";"),
      );
      return { ...reason, edit: { ...reason.edit, settings: entrySettings(field, was, is) } };
    }
    if (field !== "image" || containers.some(({ privateImage }) => privateImage)) return reason;
    const [was, is] = [old, now].map(({ image }) => filter.text(String(image)));
    const edit = { ...reason.edit, settings: changedKeysOf(field, was, is) };
    return { ...reason, what: `image ${changeText(was, is)}`, edit };
  });
}

/** Describes an edit without its values. @param path its key within the section */
function editWithoutValues(
  { name, role, before, after }: Owner,
  path: string,
  how: ReturnType<typeof howChanged>,
): Reason {
  const [field = "", inner = ""] = path.split(/[. ](.*)/s);
  const isPrivate = [...before, ...after].some(({ privateNames }) => privateNames?.includes(inner));
  const shown = isPrivate ? { key: field, how: "changed" as const } : { key: path, how };
  const key = `${name}.${shown.key}`;
  const edit: Edit = {
    action: `Update ${partName(name)}`,
    settings: [role === "user" ? shown : { ...shown, key }],
  };
  return { what: `${shown.key.replace(/^environment\./, "")} ${shown.how}`, key, edit };
}

/** Lists the secrets and files with a new content, which no settings have. */
function newContents(owner: Owner, edited: readonly Reason[]): Reason[] {
  const stays = (file: string): boolean =>
    owner.after.some(({ uploads }) => uploads.some(({ path }) => path === file));
  const sources = owner.before.flatMap(({ uploads }) =>
    uploads.flatMap((upload) => (stays(upload.path) ? (outdatedSource(upload) ?? []) : [])),
  );
  return [...new Set(sources)]
    .map((source) => editWithoutValues(owner, source.slice(`${owner.name}.`.length), "changed"))
    .filter(({ key }) => !edited.some((edit) => isUnder(edit, key)))
    .map((reason) => ({ ...reason, what: `new content of ${reason.key}` }));
}

/** Explains another image for the same settings: its tag has moved, or it is built from other files. */
function newImage(owner: Owner, { before, after }: Edits): Reason[] {
  const image = differencesIn(owner).find(({ aspect }) => aspect === "image");
  const [old = {}, now = {}] = [before, after].map(({ cluster, sections }) => ({
    ...sections[owner.name],
    registry: cluster.registry,
  }));
  const isEdited = changedFields(old, now).some((key) =>
    /^(?:version|commit|image|java|install|registry)$/.test(key),
  );
  if (image === undefined || isEdited || before.isPartial === true || !hasSettings(owner.role)) return [];
  const reason = editWithoutValues(owner, "image", "changed");
  return [owner.role === "user" ? reason : { ...reason, what: `image ${changeText(image.from, image.to)}` }];
}

function differencesIn({ before, after }: Owner): Difference[] {
  return after
    .flatMap((now) => before.flatMap((old) => (old.key === now.key ? differences(old, now) : [])))
    .filter(({ name }) => !isIdReset({ path: name }));
}

/** Names what differs, but no value. In the user's containers, even a name may come from a private value. */
function differenceName({ aspect, name }: Difference, role: Role): string {
  if (aspect === "setting") return `its ${name}`;
  if (name === "") return `its ${aspect}`;
  if (role === "user") return `a ${aspect}`;
  return aspect === "flag" ? `--${name}` : name.replace(/.*\//, "");
}
