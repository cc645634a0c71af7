import type { Fault, Path, View } from "../../validation/fault";
import { asBoolean, asNumber, mapScalars } from "../../validation/scalars";
import { printable } from "../../base/text";
import type { JsonObject } from "./spec";

// The field types below come from mesosphere/marathon docs/docs/rest-api/public/api/v2/types/.
/** The keys in an app definition under which Marathon accepts only string values, at any depth. */
const TEXTS = /^(?:labels|env|constraints|args|parameters)$/;
const NUMBERS =
  /^(?:instances|cpus|mem|disk|gpus|size|ports?|portIndex|(?:container|host|service)Port|\w+Seconds|backoffFactor|maxConsecutiveFailures|minimumHealthCapacity|maximumOverCapacity)$/;
const BOOLEANS = /^(?:requirePorts|privileged|forcePullImage|extract|executable|cache|tty)$/;

/** Converts values such as `instances: "3"` to the type that Marathon expects. */
export function withTypedValues(app: JsonObject): JsonObject {
  return mapScalars(app, (value, path) => {
    const key = isText(path) ? "" : (path.findLast((part) => typeof part === "string") ?? "");
    return NUMBERS.test(key) ? asNumber(value) : BOOLEANS.test(key) ? asBoolean(value) : value;
  }) as JsonObject;
}

/** Converts numbers and booleans to strings wherever Marathon only accepts strings. */
export function withTextValues(app: JsonObject): JsonObject {
  return mapScalars(app, (value, path) => (isText(path) ? String(value) : value)) as JsonObject;
}

/** Reports values that YAML would alter, such as `VERSION: 1.10` becoming 1.1. */
export function inexactTexts(view: View): Fault[] {
  const faults: Fault[] = [];
  mapScalars(view.value, (value, path) => {
    if (typeof value === "string" || !isText(path)) return;
    const typed = printable((view.textAt(path) ?? String(value)).slice(0, 60));
    if (typed === String(value)) return;
    const message = `YAML reads ${typed} as ${value}, but Marathon wants text here`;
    faults.push({
      path: view.toDocument(path),
      at: "value",
      message,
      remedy: `put it in quotes: "${typed}"`,
    });
  });
  return faults;
}

function isText(path: Path): boolean {
  return path.some((part) => typeof part === "string" && TEXTS.test(part));
}
