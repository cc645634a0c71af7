// Looks on the disk for the file that the user meant by a wrong path.
import { existsSync, readdirSync } from "node:fs";
import { basename, dirname, extname, join } from "node:path";
import { advise } from "../base/advice";
import { orUndefined } from "../base/errors";
import { oneOf, printable } from "../base/text";
import { nearest } from "./problems/nearest";
import { sharingWords } from "./problems/other-words";

/** Tries another spelling, then the same name in the folders above and below, then the folder's other files. */
export function similarFileRemedy(file: string): string {
  const [folder, name] = [dirname(file), basename(file)];
  const beside = neighbours(folder);
  const stem = (one: string): string => basename(one, extname(one));
  const similar = nearest(name, beside) ?? beside.find((one) => stem(one) === stem(name));
  if (similar !== undefined) return `did you mean ${printable(join(folder, similar))}?`;
  const below = namesIn(".").filter((one) => !one.startsWith(".") && one !== "node_modules");
  const moved = [".", "..", "../..", ...below]
    .flatMap((other) => [join(other, file), join(other, name)])
    .find((one) => existsSync(one));
  if (moved !== undefined) return `did you mean ${printable(moved)}?`;
  const [related] = sharingWords(stem(name), beside.map(stem)).flatMap((one) =>
    beside.filter((other) => stem(other) === one),
  );
  if (related !== undefined) return `did you mean ${printable(join(folder, related))}?`;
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
  return namesIn(folder).filter((name) => /\.ya?ml$/.test(name));
}

function namesIn(folder: string): string[] {
  // If the folder cannot be read, there are no similar names to suggest.
  return (orUndefined(() => readdirSync(folder)) ?? []).slice(0, 1000);
}
