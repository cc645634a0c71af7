import { isDeepStrictEqual } from "node:util";
import { isMapping } from "../base/json";
import { LABEL } from "./labels";
import type { ContainerPlan, UploadPlan } from "./plan";

/** One difference between the old and the new plan of a container. */
export interface Difference {
  readonly aspect:
    | "version"
    | "image"
    | "program"
    | "flag"
    | "variable"
    | "file"
    | "address"
    | "label"
    | "setting";
  /** The name of the flag, variable, file, label or setting that differs. Empty for other kinds of difference. */
  readonly name: string;
  /** The old value, or undefined if the item was added. */
  readonly from: string | undefined;
  /** The new value, or undefined if the item was removed. */
  readonly to: string | undefined;
}

/** Settings that the Docker provider changes without replacing the container. */
const inPlace: ReadonlySet<string> = new Set(["restart", "stopGraceSeconds"]);

/** The fields of a container plan that the generic comparison skips, because their changes are reported separately. */
const coveredElsewhere: ReadonlySet<string> = new Set([
  "key",
  "name",
  "role",
  "image",
  "entrypoint",
  "argv",
  "env",
  "address",
  "uploads",
  "labels",
  "madeWith",
  "nextLogging",
  "inheritedFlags",
  "privateImage",
  "privateNames",
]);

export function differences(before: ContainerPlan, after: ContainerPlan): Difference[] {
  if (isDeepStrictEqual(before, after)) return [];
  return [
    ...one("image", "", imageOf(before), imageOf(after)),
    ...one("program", "", programOf(before), programOf(after)),
    ...each("flag", flagsOf(before), flagsOf(after)),
    ...each("variable", before.env, after.env),
    ...each("file", filesOf(before.uploads), filesOf(after.uploads)),
    ...one("address", "", before.address, after.address),
    ...each("label", labelsOf(before), labelsOf(after)),
    ...each("setting", changedKeysOf(before), changedKeysOf(after)),
  ];
}

/** Whether the change can be applied without replacing the container. */
export function changesInPlace({ aspect, name }: Difference): boolean {
  return aspect === "setting" && inPlace.has(name);
}

type Texts = Readonly<Record<string, string>>;

function one(
  aspect: Difference["aspect"],
  name: string,
  from: string | undefined,
  to: string | undefined,
): Difference[] {
  return from === to ? [] : [{ aspect, name, from, to }];
}

function each(aspect: Difference["aspect"], before: Texts, after: Texts): Difference[] {
  const names = [...new Set([...Object.keys(before), ...Object.keys(after)])].sort();
  return names.flatMap((name) => one(aspect, name, before[name], after[name]));
}

/** Formats a container's image name, plus the image id if the tag may point to a different image over time. */
function imageOf({ image, labels }: ContainerPlan): string {
  const name = labels[LABEL.image];
  return name === undefined || name === image ? image : `${name} (${image.slice(0, "sha256:".length + 12)})`;
}

function programOf({ role, entrypoint, argv }: ContainerPlan): string {
  // The user's program may care about the order of its flags.
  if (role === "user") return JSON.stringify([entrypoint, argv]);
  return [...entrypoint, ...splitArgv(argv).rest].join(" ");
}

function flagsOf({ argv }: ContainerPlan): Texts {
  return Object.fromEntries(splitArgv(argv).flags);
}

/** Splits argv into flags and other arguments. Mesos uses `--flag=value`; Marathon uses `--flag value`. */
function splitArgv(argv: readonly string[]): {
  readonly flags: readonly (readonly [name: string, value: string])[];
  readonly rest: readonly string[];
} {
  const flags: [string, string][] = [];
  const rest: string[] = [];
  let open: [string, string] | undefined;
  for (const word of argv) {
    if (word.startsWith("--")) {
      const [, name = "", value] = /^--([^=]*)(?:=([^]*))?$/.exec(word) ?? [];
      const flag: [string, string] = [name, value ?? ""];
      flags.push(flag);
      open = value === undefined ? flag : undefined;
    } else if (open === undefined) rest.push(word);
    else {
      open[1] = word;
      open = undefined;
    }
  }
  return { flags, rest };
}

/**
 * Maps each uploaded file to its content. Secrets and user files are mapped to their source instead, because the plan
 * does not include their content.
 */
function filesOf(uploads: readonly UploadPlan[]): Texts {
  return Object.fromEntries(
    uploads.map((upload) => {
      if ("content" in upload) return [upload.path, upload.content];
      return [upload.path, "secret" in upload ? `secret ${upload.secret}` : `file ${upload.file}`];
    }),
  );
}

function labelsOf({ labels }: ContainerPlan): Texts {
  return Object.fromEntries(Object.entries(labels).filter(([name]) => name !== LABEL.image));
}

function changedKeysOf(container: ContainerPlan): Texts {
  return Object.fromEntries(
    Object.entries(container)
      .filter(([name, value]) => !coveredElsewhere.has(name) && value !== undefined)
      .map(([name, value]) => [name, typeof value === "string" ? value : canonical(value)]),
  );
}

/** Serialises a value with sorted keys. */
export function canonical(value: unknown): string {
  return JSON.stringify(value, (_, part: unknown) =>
    isMapping(part) ? Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1))) : part,
  );
}
