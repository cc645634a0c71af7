// Looks on the disk for the file that the user meant by a wrong path. Impure.
import { existsSync, readdirSync, statSync } from "node:fs";
import { basename, dirname, extname, join } from "node:path";
import { advise } from "../../base/advice";
import { orUndefined } from "../../base/errors";
import { oneOf, printable } from "../../base/text";
import { nearest } from "../../base/nearest";
import { sharingWords } from "../../validation/other-words";

/** Tries another spelling or extension, and then the same name in the folders above and below. */
export function similarPath(file: string, beside = folderListing(dirname(file))): string | undefined {
  const name = basename(file);
  // The folder `tests` is no misspelling of `test.js`, although it may contain that file.
  const files = beside.filter((one) => extname(name) === "" || !isFolder(join(dirname(file), one)));
  const similar = nearest(name, files) ?? files.find((one) => stemOf(one) === stemOf(name));
  if (similar !== undefined) return join(dirname(file), similar);
  const below = folderListing(".").filter((one) => !one.startsWith(".") && one !== "node_modules");
  return [".", "..", "../..", ...below]
    .flatMap((other) => [join(other, file), join(other, name)])
    .find((one) => existsSync(one));
}

/** Returns the YAML file that a wrong path probably means. */
export function similarYamlFile(file: string): string | undefined {
  const beside = neighbours(dirname(file));
  const related = beside.find((one) => sharingWords(stemOf(file), [stemOf(one)]).length > 0);
  return similarPath(file, beside) ?? (related && join(dirname(file), related));
}

/** Builds the remedy for a YAML file that is missing. */
export function similarFileRemedy(file: string): string {
  const beside = neighbours(dirname(file));
  const meant = similarYamlFile(file);
  if (meant !== undefined) return `did you mean ${printable(meant)}?`;
  const isStarter = /^(?:matrix|cluster)\.ya?ml$/.test(file);
  const create = isStarter ? `; to create it: ${advise("init", file)}` : "";
  const others = beside.length === 0 ? "" : `; the folder has ${printable(beside.slice(0, 5).join(", "))}`;
  return `check the path and the directory you are in${others}${create}`;
}

export function fileInFolderRemedy(folder: string): string {
  const files = neighbours(folder).map((name) => printable(join(folder, name)));
  return `give the path of a file in it${files.length === 0 ? "" : `: ${oneOf(files.slice(0, 5))}`}`;
}

/** Lists a folder's YAML files. */
export function neighbours(folder: string): string[] {
  return folderListing(folder).filter((name) => /\.ya?ml$/.test(name));
}

function isFolder(path: string): boolean {
  return orUndefined(() => statSync(path).isDirectory()) === true;
}

function stemOf(file: string): string {
  return basename(file, extname(file));
}

export function folderListing(folder: string): string[] {
  // If the folder cannot be read, there are no similar names to suggest.
  return (orUndefined(() => readdirSync(folder)) ?? []).slice(0, 5000);
}
