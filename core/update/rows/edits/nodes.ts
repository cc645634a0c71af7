// Names the user's edit behind each reason why masters, agents and services change.
import { posix } from "node:path";
import { isMapping, parseJson } from "../../../base/json";
import { same } from "../../../base/same";
import { byNumbers, count, list } from "../../../base/text";
import { compareVersions, isVersion } from "../../../mesos/versions";
import { certificateFile } from "../../../model/tls-settings";
import { hostName, type Move } from "../../../model/host-moves";
import { flagOf } from "../../../model/node-settings";
import type { ContainerPlan, HostMountPlan } from "../../../model/plan";
import { howChanged } from "../../changes/changed-values";
import type { Difference } from "../../../model/differences";
import type { Owner } from "../../changes/owners";
import type { Edit, Reason, ChangedKey } from "../../../model/changes";
import { causesOf, layoutKeys } from "./causes";
import { partName } from "./part-names";
import { entrySettings, changedKeysOf } from "./values";
import { flagFilePath } from "../../../model/node-paths";

export function versionEdit({ name, role, versions: { before = "?", after = "?" } }: Owner): Edit {
  const isKnown = isVersion(before) && isVersion(after);
  const order = isKnown ? compareVersions(after, before) : byNumbers(after, before);
  const product = role === "master" || role === "agent" ? "Mesos" : partName(name);
  return {
    action: `${order < 0 ? "Downgrade" : "Upgrade"} ${product}`,
    settings: [{ key: `${name}.version`, from: before, to: after }],
  };
}

export function countEdit({ name, role, before, after }: Owner): Edit {
  if (role === "docker-proxy") return { follows: ["agents"] };
  if (role === "resolver") return { follows: ["mesosDns", "target", "agents"] };
  const grows = after.length > before.length;
  const keysOf = (containers: readonly ContainerPlan[]): string[] =>
    containers.map(({ key }) => key.replace(/@.*/, ""));
  const nodes = keysOf(grows ? after : before).filter((key) => !keysOf(grows ? before : after).includes(key));
  const verb = grows ? "Add" : "Remove";
  const settings = changedKeysOf(`${name}.count`, before.length, after.length);
  const [first] = after;
  if (role === "agent") {
    const ofGroup = before.length === 0 && first !== undefined ? groupSettings(name, first) : [];
    return { action: `${verb} ${list(nodes, 4)}`, settings: ofGroup.length > 0 ? ofGroup : settings, nodes };
  }
  if (before.length > 0 && after.length > 0) return { action: `${verb} ${list(nodes, 4)}`, settings };
  // Several masters get an address for their leader without being asked.
  return {
    action: `${verb} ${partName(name)}`,
    ...(role === "leader-proxy" && { follows: ["masters.count"] }),
  };
}

/** The settings by which a reader recognises a group of agents. */
export function groupSettings(name: string, agent: ContainerPlan): ChangedKey[] {
  return ["attributes", "resources"].flatMap((flag) => {
    const value = flagOf(agent, flag);
    return value === undefined ? [] : changedKeysOf(`${name}.${flag}`, undefined, value);
  });
}

/** @param moves those of the whole cluster, because one edit of its hosts causes them all */
export function moveEdit(moves: readonly Move[]): Edit {
  const nodes = moves.map(({ key }) => key);
  const hosts = (side: "from" | "to"): string =>
    list([...new Set(moves.map((move) => hostName(move[side])))], 3);
  const moved = nodes.length > 3 ? count(nodes.length, "node") : `${list(nodes)} from ${hosts("from")}`;
  return { action: `Move ${moved} to ${hosts("to")}`, follows: ["target.spread"] };
}

/** Adds the edit to the reason for one difference. The values in the difference must be fit to show. */
export function withEdit(reason: Reason, difference: Difference, owner: Owner): Reason {
  const switched = switchOf(difference, owner);
  if (switched !== undefined) return { ...reason, ...switched };
  if (reason.edit !== undefined) return reason;
  const settings = userSettings(reason.key, difference, owner);
  const follows = causesOf(difference, owner.name);
  if (settings.length === 0) follows.push(...derivedFrom(reason.key, owner));
  return { ...reason, edit: { settings, ...(follows.length > 0 && { follows }) } };
}

/** `tls` and `authentication` show in many flags and variables, but only in one of the masters' files for certain. */
function switchOf({ name, from, to }: Difference, owner: Owner): Pick<Reason, "key" | "edit"> | undefined {
  if (owner.role !== "master") return undefined;
  const isGenerated = (containers: readonly ContainerPlan[]): boolean =>
    containers.some(({ uploads }) => uploads.some((upload) => upload.path === name && "generated" in upload));
  const isOn = isGenerated(owner.after);
  if (from === to || isOn === isGenerated(owner.before)) return undefined;
  const key =
    name === certificateFile ? "tls" : name === flagFilePath("credentials") ? "authentication" : undefined;
  if (key === undefined) return undefined;
  const action = `Turn ${isOn ? "on" : "off"} ${key === "tls" ? "TLS" : key}`;
  return { key, edit: { action, settings: changedKeysOf(key, !isOn, isOn) } };
}

/** Returns no settings for a difference that no key of the section sets. */
function userSettings(key: string, { aspect, name, from, to }: Difference, owner: Owner): ChangedKey[] {
  if (!key.startsWith(`${owner.name}.`) || key.endsWith(".count")) return [];
  const unshown = [{ key, how: howChanged(from, to) }];
  switch (aspect) {
    case "image":
      return owner.role === "zookeeper" ? zookeeperSettings(from, to) : imageSettings(key, from, to);
    case "flag":
      if (name === "attributes" || name === "resources") return entrySettings(key, from, to);
      if (name === "containerizers") return changedKeysOf(`${owner.name}.containerizers`, from, to);
      // Equal values differ in something hidden.
      return from === to || [from, to].some((value) => value?.includes("/etc/mesos-matrix/"))
        ? unshown
        : changedKeysOf(key, from, to);
    case "file":
      if (owner.role === "mesos-dns" || owner.role === "load-balancer")
        return configSettings(owner, from, to);
      return owner.role === "zookeeper" || flagHasFile(name, owner) ? [] : unshown;
    case "setting":
      return mountSettings(key, from, to);
    case "address":
    case "label":
    case "program":
    case "variable":
    case "version":
      return unshown;
  }
}

/** A flag that gets or loses its file is a difference of its own. */
function flagHasFile(path: string, { before, after }: Owner): boolean {
  const names = (containers: readonly ContainerPlan[]): boolean =>
    containers.some(({ argv }) => argv.some((word) => word.endsWith(path)));
  return names(before) !== names(after);
}

function derivedFrom(key: string, { name }: Owner): string[] {
  return [
    ...key.split(", "),
    `${name}.containerizers`,
    "timings",
    ...layoutKeys,
    name,
    "tls",
    "authentication",
  ];
}

/** An image that we build has a name that the user has never seen. */
export function imageSettings(key: string, from: string | undefined, to: string | undefined): ChangedKey[] {
  const [was, is] = [from, to].map((image) => image?.replace(/ \(sha256:\w+\)$| of [\d.]+$/, ""));
  const isOurs = [was, is].some((image) =>
    /mesos-matrix[/-]|^sha256:|^(?:build|archive|deb|installTree) | with |[{]| \//.test(image ?? ""),
  );
  return isOurs ? [{ key, how: "changed" }] : changedKeysOf(key, was, is);
}

/** Only the name of its image shows ZooKeeper's version. */
function zookeeperSettings(from = "", to = ""): ChangedKey[] {
  const [was, is] = [from, to].map(
    (image) => /[: -](\d\.\d[\d.]*)/.exec(image.slice(image.lastIndexOf("/") + 1))?.[1],
  );
  const isKnown = was !== undefined && is !== undefined && was !== is;
  return isKnown ? changedKeysOf("zookeeper.version", was, is) : [{ key: "zookeeper.image", how: "changed" }];
}

/** A mount's source is an absolute path in a plan, so only its last part is shown. */
function mountSettings(key: string, from: string | undefined, to: string | undefined): ChangedKey[] {
  const [was, is] = [from, to].map((text) => {
    const mounts = (parseJson(text ?? "[]") ?? []) as readonly HostMountPlan[];
    return mounts
      .map(({ source, readOnly }) => `${posix.basename(source)}${readOnly ? ":ro" : ""}`)
      .join(";");
  });
  return entrySettings(key, was, is);
}

/** Mesos-DNS and our load balancer get their settings in a JSON file, beside addresses that we fill in. */
function configSettings({ name, role }: Owner, from = "", to = ""): ChangedKey[] {
  const [was, is] = [from, to].map((text) => parseJson(text));
  if (!isMapping(was) || !isMapping(is)) return [];
  return Object.keys({ ...was, ...is }).flatMap((field) => {
    if (
      same(was[field], is[field]) ||
      /^(?:zk|masters|marathons|resyncSeconds)$|listener$|port$/i.test(field)
    )
      return [];
    const key = role === "mesos-dns" && field !== "domain" ? `${name}.config.${field}` : `${name}.${field}`;
    return /credential/i.test(field) ? [{ key, how: "changed" }] : changedKeysOf(key, was[field], is[field]);
  });
}
