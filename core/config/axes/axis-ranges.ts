import { looksLikeRange, parseRange, versionsIn } from "../../mesos/ranges";
import { nearestVersions } from "../../mesos/versions";
import { nearestWith } from "../../mesos/images/availability";
import type { AxisSource } from "./axis-source";
import { type Finding, type Path, show } from "../../validation/fault";
import { isMapping } from "../../base/json";
import { oneOf } from "../../base/text";

const EXAMPLE = '">=1.4 <1.8 latest-patch"';

/** Matches any text that looks like a version number, whether or not that version exists. */
const VERSION = /\d+\.\d+(?:\.\d+)?(?:-rc\d+|-\d+(?:\.\d+)*)?/;

/** The versions that a range expands to, and the range's location within its axis. */
export interface ExpandedRange {
  readonly path: Path;
  readonly versions: readonly string[];
  /** Versions that are skipped because the image source does not provide them. */
  readonly absent: readonly string[];
}

/** An invalid range, with its path relative to the axis. */
export interface RangeFault {
  readonly path: Path;
  readonly finding: Finding;
}

/** Whether the axis sets nothing but Mesos versions, in which case it accepts version ranges. */
export function takesVersions(targets: readonly Path[]): boolean {
  const mesos = ["mesos", "masters", "agents"];
  return (
    targets.length > 0 &&
    targets.every(
      (path) => path[0] === "libmesos" || (path.at(-1) === "version" && mesos.includes(String(path[0]))),
    )
  );
}

/** Whether an axis value is a version range, written either as a string such as `">=1.4 <1.8"` or as a mapping. */
export function isRange(value: unknown): boolean {
  if (isMapping(value))
    return "range" in value || (!("version" in value) && ("rc" in value || "clusterd" in value));
  return typeof value === "string" && value !== "latest" && looksLikeRange(value);
}

/**
 * Expands a version range into a list of versions. The range is a string or a mapping. In a mapping, `rc: include` adds
 * release candidates, and `clusterd: include` adds the releases of the Clusterd fork.
 */
export function expandRange(value: unknown, source: AxisSource): ExpandedRange | RangeFault {
  if (typeof value === "string") return expand(value, {}, [], source);
  const { range, rc, clusterd, ...others } = isMapping(value) ? value : {};
  const stray = Object.keys(others)[0];
  if (stray !== undefined) {
    const message = `${show(stray)} is not a key of a range`;
    return found([stray], message, `write { range: ${EXAMPLE}, rc: include }`);
  }
  if (typeof range !== "string") {
    const message = `${show(range)} was given, but a range must be text`;
    return found(["range"], message, `write range: ${EXAMPLE}`);
  }
  for (const [key, given, what] of [
    ["rc", rc, "candidates"],
    ["clusterd", clusterd, "Clusterd's releases"],
  ] as const) {
    if (given === undefined || given === "include" || given === "exclude") continue;
    const message = `${show(given)} does not say whether ${what} belong to the range`;
    return found([key], message, `write ${key}: include, or leave it out for releases of Apache only`);
  }
  return expand(range, { rc: rc === "include", clusterd: clusterd === "include" }, ["range"], source);
}

function expand(
  text: string,
  { rc: candidates = false, clusterd = false }: { readonly rc?: boolean; readonly clusterd?: boolean },
  path: Path,
  { has, name }: AxisSource,
): ExpandedRange | RangeFault {
  const range = parseRange(text);
  if ("wrong" in range) {
    const version = VERSION.exec(range.wrong)?.[0];
    const near = nearestVersions(/^\d+\.\d+$/.test(version ?? "") ? `${version ?? ""}.0` : (version ?? ""));
    return version === undefined
      ? found(
          path,
          `${show(range.wrong)} is neither a bound such as >=1.4 nor latest-patch`,
          `write it like ${EXAMPLE}`,
        )
      : found(
          path,
          `${show(range.wrong)} names an unknown version, and a range covers only known ones`,
          `the nearest are ${oneOf(near)}; list any other version by itself, with its image (docs/candidates.md)`,
        );
  }
  const versions = versionsIn(range, { candidates, clusterd, has });
  const absent = versionsIn(range, { candidates, clusterd }).filter((version) => !has(version));
  if (versions.length > 0) return { path, versions, absent };
  const bound = VERSION.exec(text)?.[0] ?? "";
  const near = nearestVersions(/^\d+\.\d+$/.test(bound) ? `${bound}.0` : bound);
  const hint = candidates ? "" : "; candidates belong to a range only with rc: include";
  const what = candidates ? "release or candidate" : "release";
  const [first] = absent;
  if (first !== undefined) {
    const message = `${name} has no ${what} in the range ${show(text)}`;
    const remedy = `widen it: near ${first} there are ${oneOf(nearestWith(has, first))}; or use another image source`;
    return found(path, message, remedy);
  }
  return found(
    path,
    `no ${what} of Mesos is in the range ${show(text)}${hint}`,
    `widen it: the versions near ${bound} are ${oneOf(near)}`,
  );
}

function found(path: Path, message: string, remedy: string): RangeFault {
  return { path, finding: { message, remedy } };
}
