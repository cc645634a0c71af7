import type { TracedChange } from "../../../mesos/changes/traces";
import type { Json } from "../message";
import { deepest, isObject } from "./json";
import { opposite, remark, type Candidate, type Scene, type SideName } from "./scene";
import type { Thread } from "./thread";
import { actionText } from "./wording";

/** A field or a value that the test sent, and that only one of the two releases knows. */
export interface Unshared {
  readonly name: string;
  readonly change: TracedChange;
  /** Such as `TaskInfo.limits, which 1.4.3 does not know (new in 1.10.0)`. */
  readonly text: string;
}

/** Finds the fields that the test sent in both cells, but that only one master could understand. */
export function fieldCandidates(scene: Scene): Candidate[] {
  return scene.roles.flatMap(({ failed, passed: [partner] }) =>
    failed
      // Other threads cover the contents of ACCEPT and SUBSCRIBE, and no release changed ACKNOWLEDGE.
      .filter(({ kind, label }) => kind !== "call" || !["ACCEPT", "SUBSCRIBE", "ACKNOWLEDGE"].includes(label))
      .flatMap((thread) =>
        unsharedIn(thread, scene).map(({ name, change, text }) => ({
          kind: "field" as const,
          identity: `field ${change.name ?? name}`,
          text: `the framework ${actionText(thread)} with ${text}`,
          position: thread.opening.index,
          message: thread.opening,
          counterpart: partner?.opening,
          thread,
          change,
          names: [name],
        })),
      ),
  );
}

/** Lists the unshared fields and values in the call that opened a thread. */
export function unsharedIn({ sent, opening }: Thread, scene: Scene): Unshared[] {
  const found: Unshared[] = [];
  const check = (kind: "field" | "value", name: string, object: object): boolean => {
    if (!scene.unshared.has(name)) return false;
    const trace = { kind, name, siblings: Object.keys(object) };
    return (["passed", "failed"] satisfies SideName[]).some((knows) => {
      const change = scene.changeOf(trace, knows);
      // Our tables also say when Mesos sends a field, which has no bearing on what it accepts.
      if (change?.name === undefined) return false;
      const version = scene[opposite[knows]].versions?.masters ?? "";
      found.push({ name, change, text: `${change.name}, which ${version} does not know${remark(change)}` });
      return true;
    });
  };
  const walk = (value: Json | undefined, depth: number): void => {
    if (depth > deepest) return;
    if (Array.isArray(value)) for (const item of value as Json[]) walk(item, depth + 1);
    if (!isObject(value)) return;
    for (const key in value) {
      const inner = value[key];
      // The libmesos driver fills in an empty message for an argument that the framework left out.
      if (depth === 0 && opening.message.protocol === "libmesos" && isEmpty(inner)) continue;
      if (key === "type" && typeof inner === "string") check("value", inner, value);
      else if (!check("field", key, value)) walk(inner, depth + 1);
    }
  };
  if (scene.unshared.size > 0) walk(sent, 0);
  return found;
}

function isEmpty(value: Json | undefined): boolean {
  return isObject(value) && Object.keys(value).length === 0;
}
