// The tables of keys in docs/configuration.md, from the schemas and key-sentences.ts.
import { z } from "zod";
import { innerSchemas } from "../../../automation/declarations/public-type";
import { choicesOf, isNeeded } from "../../../automation/declarations/typescript";
import { matrixFileSchema } from "../../../core/config/files/file-schema";
import { docOf, type KeyDoc } from "../../../core/validation/hints";
import { alternativesOf } from "../../../core/validation/schema-walk";
import { gcpFields } from "../../../core/config/targets/gcp-schema";
import { conditionalDefaults, keySentences } from "./key-sentences";

export interface Key {
  /** Such as `cluster.agents[].count`. */
  readonly path: string;
  readonly schema: z.ZodType;
  readonly doc: KeyDoc;
}

/** A key goes under the first heading whose pattern matches its path. */
const sections: Readonly<Record<string, RegExp>> = {
  "Your own images": /\.image\./,
  Mounts: /\.mounts\[/,
  "The test": /^test\./,
  "Google Cloud": new RegExp(`^cluster\\.target\\.(?:${Object.keys(gcpFields).join("|")})\\b`),
  Targets: /^cluster\.target/,
  Services: /^cluster\.(?:marathon|apps|mesosDns|loadBalancer)/,
  "Masters and agents": /^cluster\.(?:masters|agents)\W/,
  "The cluster": /^cluster\./,
  "Top level": /^/,
};

/** These keys are only named in their parent's row, because they are its long form, or repeat the keys of `mesos`. */
const inParentRow = [
  /^(?:mesos|zookeeper|marathon|mesosDns)\.version$/,
  /^(?:registry\.address|apps\[\]\.file|target\.kind|target\.hosts\[\]\.address|test\.drill\.name)$/,
  /^test\.upgrade\.to\./,
];

/** A row must name all of a key's choices, unless there are more than this. */
const MAX_CHOICES = 3;

/** Replaces the table under each heading of the page. */
export function withKeyTables(page: string): string {
  // `runOn` has the keys of `target`.
  const keys = keysIn(matrixFileSchema).filter(({ path }) => !/\.secret|^runOn\./.test(path));
  const named = keys.filter((key) => keys.find((other) => nameOf(other) === nameOf(key)) === key);
  return page.replaceAll(
    /^(### (.+)\n(?:[^|#\n].*\n|\n)*)(?:\|.*\n)+/gm,
    (all, start: string, heading: string) =>
      heading in sections ? start + table(rowsOf(named.filter((key) => headingOf(key) === heading))) : all,
  );
}

/** Lists the keys at every depth, apart from those below a name that the user chooses. */
export function keysIn(parent: z.ZodType, place = ""): Key[] {
  return alternativesOf(parent).flatMap((one) => {
    if (one instanceof z.ZodArray) return keysIn(one.element as z.ZodType, `${place}[]`);
    if (!(one instanceof z.ZodObject)) return [];
    return Object.entries<z.ZodType>(one.shape).flatMap(([name, schema]) => {
      const path = place === "" ? name : `${place}.${name}`;
      const doc = docOf(schema);
      if (doc === undefined) throw new Error(`the key ${path} has no description`);
      return [{ path, schema, doc }, ...keysIn(schema, path)];
    });
  });
}

/** Images and mounts occur in several places, but are listed once. */
function nameOf({ path }: Key): string {
  return path.replace(/^cluster\./, "").replace(/^.*\.(?=image\.|mounts\[)/, "");
}

function headingOf({ path }: Key): string | undefined {
  return Object.keys(sections).find((heading) => sections[heading]!.test(path));
}

/** Returns the first key of a key's row. Keys with one definition, such as masters' and agents' flags, share a row. */
function firstInRow(key: Key, keys: readonly Key[]): Key | undefined {
  const parent = nameOf(key).replace(/(?:\[\])?\.\w+$/, "");
  return inParentRow.some((pattern) => pattern.test(nameOf(key)))
    ? keys.find((other) => nameOf(other) === parent)
    : keys.find((other) => other.doc === key.doc);
}

function rowsOf(keys: readonly Key[]): string[][] {
  const isMesos = (key: Key): number => Number(/^mesos\b/.test(nameOf(key)));
  return keys
    .filter((key) => firstInRow(key, keys) === key)
    .toSorted((a, b) => isMesos(b) - isMesos(a))
    .map((key) => {
      const names = keys.filter((one) => firstInRow(one, keys) === key).map((one) => `\`${nameOf(one)}\``);
      const link = key.doc.see?.replace("configuration.md", "");
      if (link !== undefined) names[0] = `[${names[0]}](${link})`;
      return [names.join(", "), meaningOf(key), defaultOf(key)];
    });
}

function meaningOf({ path, schema, doc }: Key): string {
  const [label = ""] = doc.about.split(/\.(?: |$)/);
  const sentence = keySentences[label];
  if (sentence === undefined) throw new Error(`key-sentences.ts has no sentence for ${path}: "${label}"`);
  const choices = innerSchemas(schema).flatMap(choicesOf);
  const missing = choices.filter((one) => !sentence.includes(`\`${one}\``));
  if (choices.length <= MAX_CHOICES && missing.length > 0)
    throw new Error(`the sentence for ${path} in key-sentences.ts does not name ${missing.join(", ")}`);
  return sentence;
}

function defaultOf(key: Key): string {
  const { schema, doc } = key;
  const conditional = conditionalDefaults[nameOf(key)];
  if (conditional !== undefined && doc.default === undefined) return conditional;
  if (isNeeded(schema)) return "required";
  if (typeof doc.default === "object") return `\`[${doc.default.join(", ")}]\``;
  if (doc.default !== undefined) return `\`${doc.default}\``;
  return (doc.otherwise ?? "none").replaceAll('"', "`");
}

/** Pads the cells as the formatter does. */
function table(rows: readonly string[][]): string {
  const head = ["key", "what it does", "default"];
  const widths = head.map((_, i) => Math.max(...[head, ...rows].map((row) => row[i]!.length)));
  return [head, widths.map((width) => "-".repeat(width)), ...rows]
    .map((row) => `| ${widths.map((width, i) => row[i]!.padEnd(width)).join(" | ")} |\n`)
    .join("");
}
