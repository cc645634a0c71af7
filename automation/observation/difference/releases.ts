import {
  changeBehind,
  namesThatDiffer,
  type Trace,
  type TracedChange,
} from "../../../core/mesos/changes/traces";
import { deepest, type Exchange, type Json, textAt } from "../exchange/message";
import type { Action } from "./action";
import type { SortedRecord } from "./actions";
import { isMapping } from "../../../core/base/json";
import { opposite, type Side, type Sides } from "./match";

/** A field or a value that the test sent, and that only one of the two releases knows. */
export interface UnknownField {
  readonly name: string;
  readonly change: TracedChange;
  /** Such as `TaskInfo.limits, which 1.4.3 does not know (new in 1.10.0)`. */
  readonly text: string;
}

/** Looks up the known changes between the two releases in the tables of `core/mesos/`. */
export class ComparedReleases {
  readonly #versions: Sides<Exchange["versions"]>;
  readonly #changes = new Map<string, TracedChange | undefined>();
  /** The fields and enum values that only one of them defines. */
  readonly #unshared: ReadonlySet<string>;
  readonly areSame: boolean;

  constructor(records: Sides<SortedRecord>) {
    const here = records.here.exchange.versions;
    const there = records.there.exchange.versions;
    this.#versions = { here, there };
    this.#unshared = here && there ? namesThatDiffer(here, there) : new Set();
    this.areSame = JSON.stringify(here) === JSON.stringify(there);
  }

  /** Returns the change because of which a trace occurs only on one side. */
  changeOf(trace: Trace, on: Side): TracedChange | undefined {
    const present = this.#versions[on];
    const absent = this.#versions[opposite[on]];
    const key = `${on} ${JSON.stringify(trace)}`;
    if (!this.#changes.has(key))
      this.#changes.set(key, present && absent && changeBehind(trace, present, absent));
    return this.#changes.get(key);
  }

  /** Checks whether only one of the releases has the call or the endpoint. */
  changeOfTarget({ kind, opening: { message } }: Action): TracedChange | undefined {
    const path = (message.url ?? "").replace(/\?.*/s, "").replace(/^\/(?:master|slave\(\d+\))(?=\/)/, "");
    const type = textAt(message.body, "type");
    const role = message.agent ? "agent" : "master";
    const traces: Trace[] = [{ kind: "call", api: kind === "call" ? "scheduler" : role, type }];
    if (kind === "request") traces.push({ kind: "endpoint", role, path });
    else if (kind !== "call") return undefined;
    return traces.map((trace) => this.changeOf(trace, "there") ?? this.changeOf(trace, "here")).find(Boolean);
  }

  /** Lists the fields and values in an action that only one of the releases knows. */
  unknownFields({ sent, opening }: Action): UnknownField[] {
    const found: UnknownField[] = [];
    const check = (kind: "field" | "value", name: string, object: object): boolean =>
      this.#unshared.has(name) &&
      (["there", "here"] as const).some((knows) => {
        const change = this.changeOf({ kind, name, siblings: Object.keys(object) }, knows);
        // Our tables also say when Mesos sends a field, which has no bearing on what it accepts.
        if (change?.name === undefined) return false;
        const version = this.#versions[opposite[knows]]?.masters ?? "";
        const text = `${change.name}, which ${version} does not know${remark(change)}`;
        return found.push({ name, change, text });
      });
    const walk = (value: Json | undefined, depth: number): void => {
      if (depth > deepest) return;
      if (Array.isArray(value)) for (const item of value as Json[]) walk(item, depth + 1);
      if (!isMapping(value)) return;
      for (const key in value) {
        const inner = value[key];
        // The libmesos driver fills in an empty message for an argument that the framework left out.
        if (depth === 0 && opening.message.protocol === "libmesos" && JSON.stringify(inner) === "{}")
          continue;
        if (key === "type" && typeof inner === "string") check("value", inner, value);
        else if (!check("field", key, value)) walk(inner, depth + 1);
      }
    };
    if (this.#unshared.size > 0) walk(sent, 0);
    return found;
  }
}

/** Formats a change as a remark, such as ` (new in 1.5.0)`. */
export function remark(change: TracedChange | undefined): string {
  return change === undefined ? "" : ` (${change.effect} in ${change.since})`;
}
