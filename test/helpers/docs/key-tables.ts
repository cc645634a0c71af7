// The tables of keys in docs/configuration.md, from the schemas.
import { z } from "zod";
import { keyAt, innerSchemas, shapeOf } from "../../../automation/declarations/public-type";
import { choicesOf, isNeeded } from "../../../automation/declarations/typescript";
import { buildSchema } from "../../../core/config/containers/container-schema";
import { matrixFileSchema } from "../../../core/config/files/file-schema";
import { docOf, type KeyDoc } from "../../../core/validation/hints";
import { alternativesOf } from "../../../core/validation/schema-walk";
import { gcpFields } from "../../../core/config/targets/gcp-schema";
import { loginKeys } from "../../../core/config/targets/target-schema";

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
  Targets: /^cluster\.target/,
  Services: /^cluster\.(?:marathon|apps|mesosDns|loadBalancer)/,
  "Masters and agents": /^cluster\.(?:masters|agents)\W/,
  "The cluster": /^cluster\./,
  "Top level": /^/,
};

/** These keys are only named in their parent's row, because they are its long form, or another page explains them. */
const inParentRow = [
  /^(?:mesos|zookeeper|marathon|mesosDns)\.version$/,
  /^(?:registry\.address|apps\[\]\.file|target\.kind|target\.hosts\[\]\.address|test\.drill\.name)$/,
  /^(?:image\.\w+|test\.drill\.when|test\.upgrade\.to)\./,
];

/** Each of these sets of keys has one row, which leads to the page that explains them. */
const groups: Readonly<Record<string, readonly unknown[]>> = {
  "[The login](api/mesos-matrix.md#sshlogin), for one host or all": Object.values(loginKeys),
  "[Google's machines](hosts-reference.md#google-cloud)": Object.values(gcpFields).flatMap((key) => [
    key,
    ...Object.values(shapeOf(key)),
  ]),
  "For `test.image` only": ["dockerfile_inline", "target"].map((key) => keyAt(buildSchema, key)),
};

/** A row lists a key's choices only up to this number. */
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

function groupOf({ schema }: Key): string | undefined {
  return Object.keys(groups).find((label) => groups[label]!.includes(schema));
}

/** Returns the first key of a key's row. Keys with one definition, such as masters' and agents' flags, share a row. */
function firstInRow(key: Key, keys: readonly Key[]): Key | undefined {
  if (groupOf(key) !== undefined) return keys.find((other) => groupOf(other) === groupOf(key));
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
      const group = groupOf(key);
      if (group !== undefined) return [names.join(", "), group, ""];
      const link = key.doc.see?.replace("configuration.md", "");
      if (link !== undefined) names[0] = `[${names[0]}](${link})`;
      return [names.join(", "), meaningOf(key), defaultOf(key)];
    });
}

function meaningOf({ schema, doc }: Key): string {
  const [sentence = ""] = doc.about.split(/\.(?: |$)/);
  const parts = innerSchemas(schema);
  const choices = parts.flatMap(choicesOf).map((one) => `\`${one}\``);
  if (choices.length > MAX_CHOICES || choices.every((one) => sentence.includes(one))) return sentence;
  if (parts.some((part) => part instanceof z.ZodObject)) choices.push("your own");
  return `${sentence}: ${new Intl.ListFormat("en-GB", { type: "disjunction" }).format(choices)}`;
}

function defaultOf({ schema, doc }: Key): string {
  if (isNeeded(schema)) return "required";
  if (typeof doc.default === "object") return `\`[${doc.default.join(", ")}]\``;
  if (doc.default !== undefined) return `\`${doc.default}\``;
  const { otherwise = "none" } = doc;
  return /^no(?:ne)?\b/.test(otherwise) ? "" : otherwise.replaceAll('"', "`");
}

/** Pads the cells as the formatter does, and leaves out an empty column. */
function table(rows: readonly string[][]): string {
  const head = ["key", "meaning", "default"].filter((_, i) => rows.some((row) => row[i] !== ""));
  const widths = head.map((_, i) => Math.max(...[head, ...rows].map((row) => row[i]!.length)));
  return [head, widths.map((width) => "-".repeat(width)), ...rows]
    .map((row) => `| ${widths.map((width, i) => row[i]!.padEnd(width)).join(" | ")} |\n`)
    .join("");
}
