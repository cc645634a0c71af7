import { type Finding, type Path, type View } from "../../validation/fault";
import { isMapping, valueAt } from "../../base/json";
import { withValue } from "./axis-names";
import { isOwnImage } from "../images/image-source";
import { render } from "../../validation/mistake";

/** An axis value that brings its own source: the keys of `cluster.mesos`, as the user wrote them. */
export type BuildValue = Readonly<Record<string, unknown>>;

/** How many digits of a commit appear in a cell's name. */
const DIGITS = 12;

/** Returns the keys that a mapping on this axis may have. Empty if the axis takes no mappings. */
export function buildKeys([target]: readonly Path[]): string[] {
  if (target?.at(-1) !== "version") return [];
  if (target[0] === "mesos") return ["version", "image", "commit", "base"];
  return target[0] === "masters" || target[0] === "agents" ? ["version", "image"] : [];
}

/**
 * Names a mapping on an axis by its version, or as `base+commit`. Its values are validated later, as part of each
 * cell's cluster.
 */
export function buildName(build: BuildValue, keys: readonly string[], view: View): string | Finding {
  const stray = Object.keys(build).find((key) => !keys.includes(key));
  if (stray !== undefined)
    return render({
      kind: "unknown-key",
      given: stray,
      expected: "a key of a value on this axis",
      known: [...keys, "range"],
    });
  const textOf = (key: string): string | undefined => {
    const value = build[key];
    if (typeof value === "number") return view.textAt([key]) ?? String(value);
    return typeof value === "string" ? value.replace(/^v(?=\d)/i, "") : undefined;
  };
  const [version, commit, base] = ["version", "commit", "base"].map(textOf);
  if (commit !== undefined) return commitName(commit, base);
  return (
    version ?? {
      message: "this value of the axis has no version",
      remedy: `add version: "1.11.0"${keys.includes("commit") ? ", or commit: and base:" : ""}`,
    }
  );
}

/** Names a build from a commit: `1.11.0+4f1c9a7e20b3`. */
export function commitName(commit: string, base: string | undefined): string {
  return [...(base === undefined ? [] : [base]), commit.slice(0, DIGITS)].join("+");
}

/** Names a build that shares its version with another value of the axis: `1.11.0+installTree`. */
export function withSourceName(name: string, { image }: BuildValue): string {
  const [source] = isMapping(image) ? Object.keys(image) : [isOwnImage(image) ? "custom" : image];
  return typeof source === "string" && /^\w{1,20}$/.test(source) ? `${name}+${source}` : name;
}

/**
 * Returns `cluster` with a version or a build set at `target`, such as `mesos.version`. A version replaces the
 * cluster's commit, and a commit its version.
 */
export function withBuild(cluster: unknown, target: Path, value: unknown): unknown {
  if (buildKeys([target]).length === 0) return withValue(cluster, target, value);
  const home = target.slice(0, -1);
  const build = isMapping(value) ? value : { version: value };
  const expanded = withValue(cluster, target, build.version);
  const written = valueAt(expanded, home);
  if (!isMapping(written)) return expanded;
  const replaced = home[0] !== "mesos" ? [] : "commit" in build ? ["version"] : ["commit", "base"];
  const kept = Object.entries(written).filter(([key]) => !replaced.includes(key));
  return withValue(expanded, home, { ...Object.fromEntries(kept), ...build });
}
