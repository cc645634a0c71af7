// Lists the keys of a cluster, and finds out which of them an edit changes.
import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import { clusterSchema } from "../../../core/config/cluster/cluster-schema";
import { composeKeys } from "../../../core/config/compose/request";
import { alternativesOf } from "../../../core/validation/schema-walk";

const paths = new Set([...pathsBelow(clusterSchema, ""), ...pathsBelow(composeKeys, "containers")]);

/** Every key at any depth, such as `agents[].count`. `*` stands for a name that the user chooses. */
export const clusterKeys: readonly string[] = [...new Set([...paths].map(nameOf))];

/** Lists the keys whose values differ, including those that only one side has. */
export function changedKeys(before: unknown, after: unknown, place = ""): string[] {
  if (isDeepStrictEqual(before, after)) return [];
  const old = childrenOf(before);
  const now = childrenOf(after);
  const below = [...new Set([...old.keys(), ...now.keys()])].flatMap((key) => {
    const named = typeof key === "number" ? `${place}[]` : pathTo(place, key);
    const path = typeof key === "number" || paths.has(named) ? named : pathTo(place, "*");
    return changedKeys(old.get(key), now.get(key), path);
  });
  return paths.has(place) ? [nameOf(place), ...below] : below;
}

/** Images and secrets are written in the same way in many places, so their own keys count once. */
function nameOf(path: string): string {
  return path.replace(/^.*\.(?=image\.)/, "").replace(/^.*\.(?=secret(?:\.|$))/, "");
}

function pathsBelow(schema: z.ZodType, place: string): string[] {
  return alternativesOf(schema).flatMap((one) => {
    if (one instanceof z.ZodArray) return pathsBelow(one.element as z.ZodType, `${place}[]`);
    if (one instanceof z.ZodRecord) return pathsBelow(one.valueType as z.ZodType, pathTo(place, "*"));
    if (!(one instanceof z.ZodObject)) return [];
    return Object.entries<z.ZodType>(one.shape).flatMap(([key, child]) => [
      pathTo(place, key),
      ...pathsBelow(child, pathTo(place, key)),
    ]);
  });
}

function pathTo(place: string, key: string): string {
  return place === "" ? key : `${place}.${key}`;
}

function childrenOf(value: unknown): Map<string | number, unknown> {
  if (Array.isArray(value)) return new Map(value.entries());
  return new Map(typeof value === "object" && value !== null ? Object.entries(value) : []);
}
