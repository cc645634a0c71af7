import { formatPath, type Path } from "../../config/problems/fault";
import { readSource, type Source } from "../../config/yaml/source";
import { valueAt } from "../../config/problems/document-part";
import { type ConfigError, problemText } from "../../config/problems/problem";
import { stackKey, stackOf } from "../../config/load";
import type { Annotation } from "./report";

/** A message that refers to a key in the cluster's config, such as `masters.count`. */
export interface Remark {
  readonly key: string;
  readonly level: Annotation["level"];
  readonly message: string;
}

/**
 * Converts messages about config keys to annotations on the corresponding lines of the file. A message is
 * dropped if neither its key nor any parent key appears in the file.
 */
export function annotate(text: string, file: string, remarks: readonly Remark[]): Annotation[] {
  const source = readSource(text, file);
  const prefix: Path = stackOf(file) === undefined ? ["cluster"] : ["config", stackKey];
  return remarks.flatMap(({ key, level, message }): Annotation[] => {
    const path = written(source, prefix, pathOf(key));
    if (path === undefined) return [];
    const [problem] = source.problems([{ path, at: "key", message: "", cure: "" }]);
    return problem === undefined
      ? []
      : [{ file, line: problem.place.line, level, message: `${key}: ${message}` }];
  });
}

/** Converts config problems to annotations. */
export function annotateProblems({ problems }: ConfigError): Annotation[] {
  return problems.map((problem) => ({
    file: problem.place.file,
    line: Math.max(1, problem.place.line),
    level: "error",
    message: problemText(problem),
  }));
}

/**
 * Finds the key at `path` in the file, or else its nearest existing parent. Paths are relative to `prefix`. A
 * missing `version` or `image` key falls back to the `mesos` key.
 */
function written(source: Source, prefix: Path, path: Path): Path | undefined {
  const last = path.at(-1);
  const common = last === "version" || last === "image" ? [["mesos", last], ["mesos"]] : [];
  const shorter = path.map((_, i) => path.slice(0, path.length - i));
  return [path, ...common, ...shorter]
    .map((candidate) => [...prefix, ...candidate])
    .find((candidate) => candidate.length > prefix.length && valueAt(source.value, candidate) !== undefined);
}

/**
 * Parses a key such as `agents[0].flags.x` into a path. This is the inverse of `formatPath` for keys that
 * need no quotes.
 */
function pathOf(key: string): Path {
  const path = key
    .split(/[.[\]]+/)
    .filter((part) => part !== "")
    .map((part) => (/^\d+$/.test(part) ? Number(part) : part));
  return formatPath(path) === key ? path : path.slice(0, 1);
}
