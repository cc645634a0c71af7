import { valueAt } from "../../base/json";
import { formatPath, type Fault } from "../../validation/fault";
import { ConfigError, type Place, type Problem, problemAt } from "../../validation/problem";
import { readSource } from "../yaml/source";
import { isFormat1 } from "./format-1";
import type { ComposeProject, ComposeRequest } from "./request";

/** Places faults in the Compose file, and removes the quotations that have a value from elsewhere. */
export function composeProblems(
  faults: readonly Fault[],
  { files }: ComposeRequest,
  project: ComposeProject,
): Problem[] {
  const values = Object.values(project.values).filter((value) => value !== "");
  const texts = [...project.texts.values()];
  const isPrivate = (quoted: string): boolean =>
    values.length > 0 && !texts.some((text) => text.includes(quoted));
  const hide = (text: string): string =>
    text.replaceAll(/"((?:[^"\\]|\\.)+)"/g, (quote, inner: string) =>
      isPrivate(inner) ? "[secret]" : quote,
    );
  const problems = faults.map((fault) => {
    const path = fault.path.slice(1);
    const place = placeOf({ ...fault, path }, files, texts);
    return problemAt(place, formatPath(path), { ...fault, message: hide(fault.message) });
  });
  return [...new Map(problems.map((one) => [`${one.path} ${one.message}`, one])).values()];
}

/** Finds the last of the user's files that has the fault's key. It may also come from a file that they include. */
function placeOf(fault: Fault, files: readonly string[], texts: readonly string[]): Place {
  const places = files.flatMap((file, i) => {
    try {
      const source = readSource(texts[i] ?? "", file);
      const isOld = isFormat1(source.value);
      const path = isOld
        ? fault.path.slice(1).map((key) => (key === "network_mode" ? "net" : key))
        : fault.path;
      const hasKey = valueAt(source.value, path.slice(0, isOld ? 2 : 3)) !== undefined;
      return hasKey ? source.problems([{ ...fault, path }]) : [];
    } catch (error) {
      // Compose knows tags, such as `!reset`, that we do not.
      if (error instanceof ConfigError) return [];
      throw error;
    }
  });
  return places.at(-1)?.place ?? { file: files[0] ?? "", line: 0, column: 0 };
}
