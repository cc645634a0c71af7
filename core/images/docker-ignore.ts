// Reads .dockerignore. Source: moby/patternmatcher patternmatcher.go. A pattern whose meaning is in doubt ignores
// nothing, because a file that is wrongly left out of a hash gives a stale image. @balena/dockerignore takes
// no such care: for the pattern `a+` it leaves out `aa`, and for `c++` it throws.
import { posix } from "node:path";

/** The paths that a .dockerignore leaves out of a build context. All are relative to the context. */
export interface DockerIgnore {
  ignores(file: string): boolean;
  /** Whether the folder and everything that it may contain are ignored. */
  ignoresAllIn(folder: string): boolean;
}

interface Pattern {
  readonly isException: boolean;
  /** One expression for each part of a path. `**` stands for any number of parts. */
  readonly parts: readonly (RegExp | "**")[];
}

/** Versions of Docker pass different ones of these on to a regular expression, and `**` within a name has special cases. */
const doubtful = /[[\]\\^|{}()+]|[^/]\*\*|\*\*[^/]/;

export function ignoreRules(text: string): DockerIgnore {
  const patterns = text.split("\n").flatMap(patternIn);
  const ignores = (file: string): boolean => {
    if (patterns.length === 0) return false;
    const names = file.split("/");
    let isIgnored = false;
    let excepted = 0;
    for (const { isException, parts } of patterns) {
      const depth = names.findLastIndex((_, i) => matches(parts, names.slice(0, i + 1))) + 1;
      // Docker's builders disagree on whether a pattern for a folder overrides an earlier exception inside it.
      if (depth === 0 || (!isException && depth < excepted)) continue;
      isIgnored = !isException;
      if (isException) excepted = Math.max(excepted, depth);
    }
    return isIgnored;
  };
  return {
    ignores,
    ignoresAllIn: (folder) =>
      ignores(folder) &&
      !patterns.some(({ isException, parts }) => isException && mayMatchBelow(parts, folder.split("/"))),
  };
}

function patternIn(line: string): Pattern[] {
  const isException = line.trim().startsWith("!");
  const written = line.trim().slice(Number(isException)).trim();
  if (line.startsWith("#") || written === "") return [];
  const cleaned = posix.normalize(written).replaceAll(/^\/|\/$/g, "");
  if (!doubtful.test(cleaned)) return [{ isException, parts: cleaned.split("/").map(partOf) }];
  return isException ? [{ isException, parts: ["**"] }] : [];
}

function partOf(name: string): RegExp | "**" {
  if (name === "**") return name;
  return new RegExp(`^${RegExp.escape(name).replaceAll("\\?", "[^/]").replaceAll("\\*", "[^/]*")}$`, "u");
}

function matches([part, ...rest]: Pattern["parts"], names: readonly string[]): boolean {
  const [name] = names;
  if (part === undefined || name === undefined) return part === undefined && name === undefined;
  if (part !== "**") return part.test(name) && matches(rest, names.slice(1));
  return rest.length === 0 || names.some((_, i) => matches(rest, names.slice(i)));
}

function mayMatchBelow([part, ...rest]: Pattern["parts"], [name, ...deeper]: readonly string[]): boolean {
  if (part === undefined) return false;
  return part === "**" || name === undefined || (part.test(name) && mayMatchBelow(rest, deeper));
}
