import { z } from "zod";
import { everyFlagName, type MesosRole } from "../../mesos/flags/flags";
import { allVersions } from "../../mesos/versions";
import { composeKeysForEditors } from "../compose/request";
import { containerSchema, containersSchema } from "../containers/container-schema";
import { clusterFileSchema, clusterPath, matrixFileSchema } from "./file-schema";
import { enumValuesOf } from "../../validation/coercion";
import { docOf, hintOf } from "../../validation/hints";
import { referencePattern } from "../../validation/docker-names";

/**
 * Editors accept an enum value in any letter case only if the enum has at most this many values. Larger enums, such as
 * the list of versions, are case-sensitive.
 */
const MAX_ENUM_VALUES = 10;

/**
 * Returns the JSON Schema of a Cluster or Matrix file, for editors. It covers keys, types and enums. Rules that depend
 * on versions, counts or other keys are only checked by `mesos-matrix check`.
 */
export function fileJsonSchema(kind: "cluster" | "matrix"): object {
  const schema = kind === "cluster" ? clusterFileSchema : matrixFileSchema;
  const json = z.toJSONSchema(schema, {
    io: "input",
    reused: "ref",
    override: ({ zodSchema, jsonSchema }) => {
      describeKey(zodSchema, jsonSchema);
      allowOtherSpellings(zodSchema, jsonSchema);
    },
  });
  if (kind === "matrix") allowClusterFile(json.properties?.cluster as Record<string, unknown>);
  return { title: `mesos-matrix ${kind} file`, ...json, if: bringsBuild, else: listedOnly() };
}

/** The loader replaces the path before it applies the schema, which therefore knows only the mapping. */
function allowClusterFile(cluster: Record<string, unknown>): void {
  cluster.anyOf = [{ $ref: cluster.$ref }, { type: "string", pattern: clusterPath.source }];
  cluster.description =
    "The settings of every cluster.\nvalue: a mapping, or the path of a cluster file or of a Pulumi.<stack>.yaml";
  delete cluster.$ref;
}

/** Gives a key its description and default. `explain` shows each labelled line as a fact. */
function describeKey(schema: z.core.$ZodType, json: Record<string, unknown>): void {
  const doc = docOf(schema);
  if (doc === undefined) return;
  const hint = hintOf((schema instanceof z.ZodOptional ? schema.unwrap() : schema) as z.ZodType);
  const fallback = doc.default === undefined ? doc.otherwise : JSON.stringify(doc.default);
  const lines = [doc.about, hint && `value: ${hint.wanted}`, fallback && `default: ${fallback}`];
  json.description = lines.filter((line) => line !== undefined).join("\n");
  if (doc.default !== undefined) json.default = doc.default;
}

const having = (key: string, schema: object): object => ({
  type: "object",
  required: [key],
  properties: { [key]: schema },
});
const containing = (schema: object): object => ({ type: "array", contains: schema });
const ownImage = having("image", {
  anyOf: [{ type: "object" }, { const: "clusterd" }, { type: "string", pattern: referencePattern.source }],
});

/** Matches a file with an image source that may hold a build which our tables do not describe. */
const bringsBuild = {
  anyOf: [
    having("cluster", {
      anyOf: [having("mesos", ownImage), having("masters", ownImage), having("agents", containing(ownImage))],
    }),
    having("axes", { not: { additionalProperties: { not: containing(ownImage) } } }),
    having("include", containing({ not: { additionalProperties: { not: ownImage } } })),
  ],
};

/** Limits versions and flags to those in our tables. Checks that depend on the version are in flag-check.ts. */
function listedOnly(): object {
  const version = { enum: allVersions().map(({ tag }) => tag) };
  const flags = (...roles: readonly MesosRole[]): object => ({
    propertyNames: { enum: [...new Set(roles.flatMap(everyFlagName))] },
  });
  const listed = { $ref: "#/else/$defs/version" };
  const properties = {
    mesos: { if: { type: "object" }, else: listed, properties: { version: listed } },
    masters: { properties: { version: listed, flags: flags("master") } },
    agents: { items: { properties: { version: listed, flags: flags("agent") } } },
    flags: flags("master", "agent"),
  };
  return { $defs: { version }, properties: { cluster: { properties } } };
}

/**
 * Widens a JSON Schema so that editors accept any value that the config loader can convert, such as `"3"` for an
 * integer.
 */
function allowOtherSpellings(schema: z.core.$ZodType, json: Record<string, unknown>): void {
  if (json.additionalProperties === false) json.patternProperties = { "^x-": {} };
  if (schema === containersSchema) Object.assign(json, composeKeysForEditors);
  if (schema === containerSchema) json.properties = withUnset(json.properties as object);
  if (json.type === "integer") Object.assign(json, { type: ["integer", "string"], pattern: "^\\d+$" });
  if (json.type === "boolean") {
    Object.assign(json, {
      type: ["boolean", "string"],
      pattern: anyCase(["true", "false", "yes", "no", "on", "off"]),
    });
  }
  if (!(schema instanceof z.ZodString)) return;
  const words = enumValuesOf(schema);
  if (words.length > 0 && words.length <= MAX_ENUM_VALUES) {
    delete json.enum;
    delete json.const;
    const others = typeof json.pattern === "string" ? [{ pattern: json.pattern }] : [];
    // Put the enum before the patterns, so that editors offer its values as completions.
    json.anyOf = [{ enum: words }, { pattern: anyCase(words) }, ...others];
    delete json.pattern;
  }
  if (json.enum !== undefined && json.pattern !== undefined) {
    // The values are only the known ones among those that match the pattern.
    json.anyOf = [{ enum: json.enum }, { pattern: json.pattern }];
    delete json.enum;
    delete json.pattern;
  }
  const takes = (...texts: string[]): boolean => texts.some((text) => schema.safeParse(text).success);
  const others = [...(takes("1", "3.8", "1234567") ? ["number"] : []), ...(takes("true") ? ["boolean"] : [])];
  if (json.type === "string" && others.length > 0) json.type = ["string", ...others];
}

/** Null unsets a key of a Compose file's service, an entry of a mapping, or a volume. */
function withUnset(properties: object): object {
  const unset = { type: "null" };
  const inMapping = { type: "object", not: { additionalProperties: { not: unset } } };
  const entries: Readonly<Record<string, object>> = {
    volumes: containing(having("source", unset)),
    ...{ depends_on: inMapping, labels: inMapping, sysctls: inMapping, ulimits: inMapping },
  };
  return Object.fromEntries(
    Object.entries(properties).map(([key, one]) => [key, { anyOf: [one, unset, entries[key] ?? []].flat() }]),
  );
}

/** Builds a case-insensitive pattern by hand, because JSON Schema patterns have no `i` flag. */
function anyCase(words: readonly string[]): string {
  return `^(?:${words.join("|").replace(/[a-z]/gi, (letter) => `[${letter.toUpperCase()}${letter.toLowerCase()}]`)})$`;
}
