import * as path from "node:path";
import { listFirst, printable } from "../../../core/base/text";
import type { FileOwner } from "./change-filter";
import { type WatchGap, maxInputFiles, type ProjectWatcher } from "./project-files";

const maxNamed = 3;

const remedies: Readonly<Record<FileOwner | "named", string>> = {
  named: "if the test builds it, do that in test.build, and keep it out of git",
  user: "if the test writes it, make the test write to MESOS_MATRIX_OUT instead",
  shared: "if the cluster writes it, remove it from git; if not, make its mount read-only",
  unknown: "if the test writes it, add it to .gitignore",
};

export const notRunNote = "nothing was tested, so the verdicts above are out of date";

export function outdatedNote(files: readonly string[]): string {
  return `this round may be out of date: ${fileList(files)} changed`;
}

export function untestedNote(
  files: readonly string[],
  project: Pick<ProjectWatcher, "ownerOf" | "isNamed">,
): string {
  // Name the user's files first, so that they are not hidden among the test's output.
  const isUsers = (file: string): number => Number(project.ownerOf(file) !== "unknown");
  const sorted = files.toSorted((a, b) => isUsers(b) - isUsers(a));
  const [first = ""] = sorted;
  return [
    `the verdicts above may be out of date: ${fileList(sorted)} changed`,
    "  files change with every round, so no further round starts",
    "  if you saved a file, save it again",
    `  ${remedies[project.isNamed(first) ? "named" : project.ownerOf(first)]}`,
  ].join("\n");
}

export function gapNote(gap: WatchGap): string {
  switch (gap.kind) {
    case "writable":
      return `${shown(gap.place)} is a writable mount: only files that git tracks are watched there`;
    case "huge":
      return `${shown(gap.place)} has more than ${maxInputFiles} files: those that git ignores are not watched`;
    case "too-large":
      return `not watching ${shown(gap.place)}: ${gap.reason}\n  after changing a file there, save the matrix file`;
    case "git":
      return `cannot ask git which files it tracks: ${gap.reason}\n  tracked files that match .gitignore are not watched`;
  }
}

/** Formats a list of files, such as `src/a.ts, src/b.ts, src/c.ts and 4 more`. */
export function fileList(files: readonly string[]): string {
  return listFirst(files.map(shown), maxNamed);
}

function shown(file: string): string {
  const relative = path.relative(".", file);
  return printable(relative === "" || relative.startsWith("../../") ? file : relative);
}
