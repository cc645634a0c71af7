import type { Json } from "./message";
import { valueAt } from "../../../core/base/json";

// A body is whatever a client sent, so every access must tolerate any shape.

export function jsonAt(value: Json | undefined, ...path: string[]): Json | undefined {
  return valueAt(value, path) as Json | undefined;
}

export function textAt(value: Json | undefined, ...path: string[]): string {
  const found = jsonAt(value, ...path);
  return typeof found === "string" ? found : "";
}

export function listAt(value: Json | undefined, ...path: string[]): readonly Json[] {
  const found = jsonAt(value, ...path);
  return Array.isArray(found) ? (found as readonly Json[]) : [];
}

/** The depth at which a walk through a body stops. No Mesos message comes close. */
export const deepest = 32;
