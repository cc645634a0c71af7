// Lists the keys of a cluster, and finds out which of them an edit changes.
import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import type { PreviewReport } from "../../../automation/preview/report";
import { isMapping } from "../../../core/base/json";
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

/**
 * Lists the keys that a preview's rows name, although the user has not edited them.
 * @param earlier the settings of the last update that finished, and of any that failed since
 */
export function uneditedKeys({ cluster }: PreviewReport, after: object, ...earlier: object[]): string[] {
  const reasons = cluster?.changes.flatMap((change) => change.reasons) ?? [];
  const named = reasons.flatMap(({ key, edit }) => ((edit?.settings ?? []).length > 0 ? key : []));
  // A section's version and image may be written under `mesos`, and the other way round.
  const spellings = (key: string): string[] =>
    ["$&", "mesos", "masters", "agents[0]"].map((section) =>
      key.replace(/^(?:mesos|masters|agents\[\d+\])(?=\.(?:version|commit|image)$)/, section),
    );
  return [...new Set(named)].filter(
    (key) =>
      !earlier.some((before) =>
        spellings(key).some((one) => mayBeEdited(before, after, one.split(/[.[\]]+/))),
      ),
  );
}

/** A value that names a file counts as edited, and so does all that is below a shorthand such as `mesos: "1.11.0"`. */
function mayBeEdited(before: unknown, after: unknown, [step = "", ...rest]: readonly string[]): boolean {
  const sides = [before, after];
  const isWhole = sides.some(
    (one) => isMapping(one) && ("file" in one || "secret" in one || ("build" in one && step === "image")),
  );
  if (isWhole) return true;
  if (step === "" || sides.some((one) => one !== undefined && typeof one !== "object"))
    return !isDeepStrictEqual(before, after);
  const [old, now] = sides.map(
    (one) => (one as Readonly<Record<string, unknown>> | null | undefined)?.[step],
  );
  return mayBeEdited(old, now, rest);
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
