// A chain is a series of edits to one cluster. It is plain data, so that a unit test can see which keys it changes.
import type { Tool } from "./repository";

export type Settings = Readonly<Record<string, unknown>>;

export interface Chain {
  readonly tool: Tool;
  /** The cluster before the first edit. Text may contain the placeholders of trial.ts, such as `<name>`. */
  readonly start: Settings;
  /** The repository's other files. */
  readonly files?: Readonly<Record<string, string>>;
  readonly edits: readonly Edit[];
}

export interface Edit {
  /** Completes the sentence "the previews are true if ...". */
  readonly title: string;
  /** The new values by their paths, such as `agents.0.count`. `undefined` removes a key. */
  readonly set: Settings;
  /** The expected error if `up` must refuse this edit. The cluster must then lose nothing, and the edit is undone. */
  readonly refusal?: RegExp;
}

export interface Step extends Edit {
  readonly before: Settings;
  readonly after: Settings;
}

export function stepsOf({ start, edits }: Chain): Step[] {
  let current = start;
  return edits.map((edit) => {
    const step = { ...edit, before: current, after: edited(current, edit.set) };
    if (edit.refusal === undefined) current = step.after;
    return step;
  });
}

export function edited(settings: Settings, values: Settings): Settings {
  const copy = JSON.parse(JSON.stringify(settings)) as Record<string, unknown>;
  for (const [path, value] of Object.entries(values)) {
    const keys = path.split(".");
    const last = keys.pop()!;
    const parent = keys.reduce((at, key) => (at[key] ??= {}) as Record<string, unknown>, copy);
    parent[last] = structuredClone(value);
  }
  return JSON.parse(JSON.stringify(copy)) as Settings;
}
