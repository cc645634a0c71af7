import { formatPath, type Path } from "../../core/validation/fault";
import { readSource, type YamlSource } from "../../core/config/yaml/source";
import { valueAt } from "../../core/base/json";
import { type ConfigError, problemText } from "../../core/validation/problem";
import { stackKey, stackOfFile } from "../../core/config/files/load";
import { baseNotes, previewHeadline } from "./formats/summary";
import { type Annotation, isEmpty, type PreviewReport } from "./report";

/** A message that refers to a key in the cluster's config, such as `masters.count`. */
export interface Remark {
  readonly key: string;
  readonly level: Annotation["level"];
  readonly message: string;
}

/**
 * Converts messages about config keys to annotations on the corresponding lines of the file. If neither its key
 * nor any parent key appears in the file, a warning goes on the first line, and a notice is dropped.
 */
export function annotate(text: string, file: string, remarks: readonly Remark[]): Annotation[] {
  const source = readSource(text, file);
  const prefix: Path = stackOfFile(file) === undefined ? ["cluster"] : ["config", stackKey];
  return remarks.flatMap(({ key, level, message }): Annotation[] => {
    const path = written(source, prefix, pathOf(key));
    if (path === undefined)
      return level === "notice" ? [] : [{ file, line: 1, level, message: `${key}: ${message}` }];
    const [problem] = source.problems([{ path, at: "key", message: "", remedy: "" }]);
    return problem === undefined
      ? []
      : [{ file, line: problem.place.line, level, message: `${key}: ${message}` }];
  });
}

/**
 * Adds the findings that belong to no key, on the file's first line. Without them, a report with changes could have no
 * annotations, which reads as "no change".
 */
export function withFileAnnotations(report: PreviewReport, file: string): PreviewReport {
  const { doubts, matrix, annotations } = report;
  const at =
    (level: Annotation["level"]) =>
    (message: string): Annotation => ({ file, line: 1, level, message });
  const summary = annotations.length > 0 || isEmpty(report) ? [] : [previewHeadline(report)];
  const reasons = new Set(matrix?.cells.flatMap(({ why }) => why));
  return {
    ...report,
    annotations: [
      ...doubts.map((doubt) => `incomplete information: ${doubt}`).map(at("warning")),
      ...annotations,
      ...[...summary, ...baseNotes(report), ...reasons].map(at("notice")),
    ],
  };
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
 * missing `version` or `image` key falls back to the `mesos` key, and a missing flag to the cluster's `flags`.
 */
function written(source: YamlSource, prefix: Path, path: Path): Path | undefined {
  const last = path.at(-1);
  const common = last === "version" || last === "image" ? [["mesos", last], ["mesos"]] : [];
  const flag = path.at(-2) === "flags" ? [path.slice(-2)] : [];
  const shorter = path.map((_, i) => path.slice(0, path.length - i));
  return [path, ...common, ...flag, ...shorter]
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
