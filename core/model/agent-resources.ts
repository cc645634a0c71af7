// Compares amounts of an agent's resources as Mesos does. Source: apache/mesos src/common/resources.cpp.
import { posix } from "node:path";
import { offeredResources } from "./spec/resource-list";
import { detectedResources } from "../mesos/agent-recovery";
import { canonical } from "./differences";
import { groupBy } from "../base/collections";

/** A resource in Mesos' JSON, as far as we read it. */
export interface Resource {
  readonly name: string;
  readonly role?: string;
  readonly reservation?: object;
  readonly reservations?: readonly { readonly type?: string; readonly role?: string }[];
  readonly disk?: {
    readonly persistence?: { readonly id: string };
    readonly source?: {
      readonly path?: { readonly root?: string };
      readonly mount?: { readonly root?: string };
    };
  };
}

/** The values of an agent's `resources` and `default_role` flags. */
export interface Offered {
  readonly resources: string | undefined;
  readonly defaultRole: string | undefined;
}

/** An amount in text form, such as `2`, `[31000-31099]` or `{a,b}`, of resources that Mesos would add up. */
interface Share {
  readonly name: string;
  readonly role: string;
  /** The folder of a PATH or MOUNT disk. */
  readonly root: string | undefined;
  /** The size of a MOUNT disk, which cannot be divided, and so is another resource if it differs. */
  readonly whole?: string | undefined;
  /** Its other fields, such as the principal of a static reservation. */
  readonly details: string;
  readonly amount: string;
}

/** Whether an agent still has everything that it had. A measured amount cannot be compared with a written one. */
export function hasAllOf(now: Offered, old: Offered): boolean {
  if (isInFile(now) || isInFile(old))
    return now.resources === old.resources && now.defaultRole === old.defaultRole;
  const is = sharesOf(now);
  const was = sharesOf(old);
  const stillDetected = detectedIn(was).every((name) => detectedIn(is).includes(name));
  const keepsRole = detectedIn(was).length === 0 || (now.defaultRole ?? "*") === (old.defaultRole ?? "*");
  const keyOf = ({ name, role, root, whole, details }: Share): string =>
    JSON.stringify([name, role, root, whole, details]);
  return stillDetected && keepsRole && covers(is, was, keyOf);
}

/**
 * Whether an agent's reservations and persistent volumes fit in its new resources. Otherwise it refuses to start on its
 * work_dir (`applyCheckpointedResources` in apache/mesos src/common/resources_utils.cpp). What cannot be known counts as
 * fitting, because the alternative deletes data.
 */
export function fitsIn(reserved: readonly Resource[], offered: Offered): boolean {
  if (isInFile(offered)) return true;
  const shares = sharesOf(offered);
  const isDetected = ({ name, role, root }: Share): boolean =>
    detectedIn(shares).includes(name) && root === undefined && role === (offered.defaultRole ?? "*");
  const needed = reserved
    .filter((resource) => isDynamic(resource) || resource.disk?.persistence !== undefined)
    .map((resource) => ({ ...shareOf(resource), role: staticRole(resource) }))
    .filter((share) => !isDetected(share));
  return covers(shares, needed, ({ name, role, root, whole }) => JSON.stringify([name, role, root, whole]));
}

/** Whether a framework or an operator has reserved a resource, rather than the agent's flag. */
export function isDynamic({ reservation, reservations }: Resource): boolean {
  return reservations?.some(({ type }) => type === "DYNAMIC") ?? reservation !== undefined;
}

/** Returns the folder of a PATH or MOUNT disk in Docker's spelling, or undefined for the disk in the work_dir. */
export function diskRoot(resource: Resource): string | undefined {
  const root = writtenRoot(resource);
  return typeof root === "string" ? posix.normalize(root).replace(/(?<=.)\/$/, "") : undefined;
}

/** Lists an agent's PATH and MOUNT disks, each folder once. */
export function disksOf({ resources = "" }: Offered): { readonly root: string; readonly isMount: boolean }[] {
  const declared = resources.trimStart().startsWith("[") ? (JSON.parse(resources) as Resource[]) : [];
  const byRoot = groupBy(declared, (resource) => diskRoot(resource) ?? "");
  return [...byRoot].flatMap(([root, parts]) =>
    root === "" ? [] : { root, isMount: parts.some(({ disk }) => disk?.source?.mount !== undefined) },
  );
}

/** Whether ranges, such as `[1-5,8-9]`, include others. */
export function includesRanges(have: string, need: string): boolean {
  const ranges = (text: string): number[][] =>
    [...text.matchAll(/(\d+)\s*-\s*(\d+)/g)].map(([, low, high]) => [Number(low), Number(high)]);
  const sorted = ranges(have).sort(([a = 0], [b = 0]) => a - b);
  return ranges(need).every(([from = 0, to = 0]) => {
    let next = from;
    for (const [low = 0, high = 0] of sorted) if (low <= next) next = Math.max(next, high + 1);
    return next > to;
  });
}

function covers(have: readonly Share[], need: readonly Share[], keyOf: (share: Share) => string): boolean {
  const amounts = (shares: readonly Share[], key: string): string[] =>
    shares.filter((share) => keyOf(share) === key).map(({ amount }) => amount);
  return need.map(keyOf).every((key) => includesAmounts(amounts(have, key), amounts(need, key)));
}

function includesAmounts(have: readonly string[], need: readonly string[]): boolean {
  if (need[0]?.startsWith("[") === true) return includesRanges(have.join(), need.join());
  const items = (sets: readonly string[]): string[] => sets.flatMap((set) => set.slice(1, -1).split(","));
  if (need[0]?.startsWith("{") === true) return items(need).every((item) => items(have).includes(item));
  // Mesos computes with three decimal places.
  const sum = (scalars: readonly string[]): number =>
    scalars.reduce((total, scalar) => total + Math.round(Number(scalar) * 1000), 0);
  return sum(have) >= sum(need);
}

function sharesOf({ resources = "", defaultRole = "*" }: Offered): Share[] {
  if (resources.trimStart().startsWith("["))
    return (JSON.parse(resources) as Resource[]).map((resource) => shareOf(resource, defaultRole));
  return offeredResources(resources).map(({ name, value, role = defaultRole }) => ({
    name,
    role,
    root: undefined,
    details: "{}",
    amount: value,
  }));
}

const plainFields: ReadonlySet<string> = new Set(["name", "type", "role", "scalar", "ranges", "set"]);

function shareOf(resource: Resource, defaultRole = "*"): Share {
  const [parsed] = offeredResources(JSON.stringify([resource]));
  const details = Object.entries(resource).filter(([field]) => !plainFields.has(field));
  return {
    name: resource.name,
    role: parsed?.role ?? defaultRole,
    root: writtenRoot(resource),
    whole: resource.disk?.source?.mount && parsed?.value,
    details: canonical(Object.fromEntries(details)),
    amount: parsed?.value ?? "",
  };
}

/** Mesos compares two disks by this text, so `/mnt/a/` is another disk than `/mnt/a`. */
function writtenRoot({ disk }: Resource): string | undefined {
  return (disk?.source?.path ?? disk?.source?.mount)?.root;
}

/** The role that a resource has in the agent's flag, before anything is reserved dynamically. */
function staticRole(resource: Resource): string {
  const [first] = resource.reservations ?? [];
  if (first !== undefined) return first.type === "STATIC" ? (first.role ?? "*") : "*";
  return isDynamic(resource) ? "*" : (resource.role ?? "*");
}

function detectedIn(shares: readonly Share[]): string[] {
  return detectedResources.names.filter((name) => shares.every((share) => share.name !== name));
}

function isInFile({ resources }: Offered): boolean {
  return resources?.startsWith("file://") === true;
}
