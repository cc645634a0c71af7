// The user's edits are the differences between two settings. Only the settings name a key; the plans show what follows.
import { posix } from "node:path";
import { isMapping } from "../../base/json";
import { same } from "../../base/same";
import { byNumbers, clip } from "../../base/text";
import { defaultSource } from "../../mesos/images/availability";
import { compareVersions, isVersion } from "../../mesos/versions";
import type { ChangedKey, Edit, Reason } from "../../model/changes";
import type { StoredSettings, SectionSettings } from "../../model/plan";
import type { SecretFilter } from "../../redaction/filter";
import { partName } from "../rows/part-names";
import { changedKeysOf, differingParts, entrySettings } from "../rows/values";
import { type ChangedValue, changedValues, howChanged } from "./changed-values";

/** The settings before and after an update. */
export interface Edits {
  readonly before: StoredSettings;
  readonly after: StoredSettings;
  readonly filter: SecretFilter;
}

/** The settings of a cluster that has no containers yet. */
export const noSettings: StoredSettings = { cluster: {}, sections: {}, apps: [], isPartial: true };

/** Pairs two settings. One that is not known counts as unchanged, so that no edit is invented. */
export function editsBetween(
  before: StoredSettings = noSettings,
  after: StoredSettings = noSettings,
  filter: SecretFilter,
): Edits {
  if (before.isPartial !== true) return { before, after, filter };
  const cluster = { ...after.cluster, ...before.cluster };
  const sections = Object.entries(before.sections).map(([name, known]) => {
    const fields = Object.entries({ ...after.sections[name], ...known });
    return [name, Object.fromEntries(fields.filter(([, value]) => value !== null))] as const;
  });
  return { before: { ...before, cluster, sections: Object.fromEntries(sections) }, after, filter };
}

/** Lists the edits of the keys that belong to no section, such as `tls`. */
export function clusterEdits({ before, after, filter }: Edits): Reason[] {
  return changedFields(before.cluster, after.cluster).flatMap((field) => {
    const value = after.cluster[field];
    const actions: Readonly<Record<string, string>> = {
      tls: `Turn ${value === true ? "on" : "off"} TLS`,
      authentication: `Turn ${value === true ? "on" : "off"} authentication`,
      timings: `Switch to ${value === "fast" ? "fast" : "default"} timings`,
      flags: "Update the masters and agents",
      target: "Update the hosts",
      readyTimeout: "Update the readiness check",
      readyTask: "Update the readiness check",
    };
    const edit = { action: actions[field] ?? "Update the cluster" };
    return valueEdits("", field, [before.cluster[field], value], edit, filter);
  });
}

/** Lists the edits of a section of ours that both settings have, except for its `count`. */
export function sectionEdits(name: string, edits: Edits): Reason[] {
  const { [name]: old } = edits.before.sections;
  const { [name]: now } = edits.after.sections;
  if (old === undefined || now === undefined) return [];
  return changedFields(old, now).flatMap((field) => {
    if (field === "count" || (field === "image" && followsVersion(old, now))) return [];
    const section = isCommon(name, field, edits) ? "mesos" : name;
    return valueEdits(
      section,
      field,
      [old[field], now[field]],
      editOf(section, field, old, now),
      edits.filter,
    );
  });
}

/** Lists the keys whose values differ. */
export function changedFields(old: SectionSettings, now: SectionSettings): string[] {
  return Object.keys({ ...old, ...now }).filter((field) => !same(old[field], now[field]));
}

/** The settings by which a reader recognises a group of agents. */
export function groupSettings(name: string, group: SectionSettings = {}): ChangedKey[] {
  return ["attributes", "resources"].flatMap((field) =>
    group[field] === undefined ? [] : changedKeysOf(`${name}.${field}`, undefined, group[field]),
  );
}

/** Whether an image's name differs only because it is the default, or has `{version}` in it. */
export function followsVersion(old: SectionSettings, now: SectionSettings): boolean {
  const was = text(old.commit ?? old.version);
  const is = text(now.commit ?? now.version);
  if (was === undefined || is === undefined) return false;
  const isDefault = old.image === defaultSource(was) && now.image === defaultSource(is);
  return isDefault || text(old.image)?.replaceAll(was, () => is) === now.image;
}

/** The masters and all agents take these fields from `mesos`, unless they have their own. */
function isCommon(name: string, field: string, { before, after }: Edits): boolean {
  if (!isMesos(name) || !["version", "commit", "image"].includes(field)) return false;
  const sidesIn = (section: string): unknown[] =>
    [before, after].map((one) => one.sections[section]?.[field]);
  return Object.keys(after.sections)
    .filter((section) => isMesos(section) && section in before.sections)
    .every((section) => same(sidesIn(section), sidesIn(name)));
}

function isMesos(section: string): boolean {
  return /^(?:mesos|masters|agents\[\d+\])$/.test(section);
}

function editOf(section: string, field: string, old: SectionSettings, now: SectionSettings): Edit {
  if (field === "path")
    return { action: "Change the path in ZooKeeper", note: "The cluster must be removed and created again." };
  const was = text(old.version);
  const is = text(now.version);
  // Another image that comes with a version is part of the upgrade.
  if (!["version", "commit", "image"].includes(field) || was === undefined || is === undefined || was === is)
    return { action: `Update ${partName(section)}` };
  const order = isVersion(was) && isVersion(is) ? compareVersions(is, was) : byNumbers(is, was);
  return { action: `${order < 0 ? "Downgrade" : "Upgrade"} ${productOf(section)}` };
}

function productOf(section: string): string {
  return isMesos(section) ? "Mesos" : partName(section);
}

/** Gives one reason for each innermost value of a field that differs. */
function valueEdits(
  section: string,
  field: string,
  [old, now]: readonly [unknown, unknown],
  edit: Edit,
  filter: SecretFilter,
): Reason[] {
  const empty = isMapping(old ?? now) ? {} : undefined;
  const sides = field === "mounts" ? ([mountNames(old), mountNames(now)] as const) : undefined;
  const values: ChangedValue[] =
    field === "install" || (sides !== undefined && same(...sides))
      ? [{ path: field, shown: undefined, how: howChanged(old, now) }]
      : changedValues(sides ?? [old ?? empty, now ?? empty], filter, field);
  return values.map(({ path, shown, how }) => {
    const key = section === "" ? path : `${section}.${path}`;
    const label = field === "version" ? productOf(section) : labelOf(path);
    if (shown === undefined)
      return { what: `${label} ${how}`, key, edit: { ...edit, settings: [{ key, how }] } };
    const [from, to] = shown.map(text);
    const isList = ["attributes", "resources", "mounts"].includes(field);
    const settings = isList ? entrySettings(key, from, to) : changedKeysOf(key, ...shown);
    return { what: `${label} ${changeText(from, to)}`, key, edit: { ...edit, settings } };
  });
}

function labelOf(path: string): string {
  return path.replace(/^flags\.|^(?=attributes$|resources$|containerizers$)/, "--").replace(/^env\./, "");
}

/** A mount's source is an absolute path, so only its last part is shown. */
function mountNames(mounts: unknown): string | undefined {
  return (mounts as readonly string[] | undefined)
    ?.map((mount) => posix.basename(mount.replace(/:\/.*?(:ro)?$/, "$1")))
    .join(";");
}

function text(value: unknown): string | undefined {
  return value === undefined || typeof value === "string" ? value : JSON.stringify(value);
}

/** Longer values, such as lists of addresses, are shortened. */
const longestValue = 80;

export function changeText(from: string | undefined, to: string | undefined): string {
  const short = (value = ""): string => clip(value.replaceAll("\n", " "), longestValue);
  if (from === undefined) return `set to ${short(to)}`;
  if (to === undefined) return `${short(from)} removed`;
  const parts = differingParts(from, to, longestValue);
  return `${short(parts.from)} -> ${short(parts.to)}`;
}
