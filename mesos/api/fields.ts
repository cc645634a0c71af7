import table from "../data/fields.json";
import { inRange } from "../versions";

/** A field of a message of the v1 scheduler and executor APIs, or a value of one of their enums. */
export interface FieldRow {
  /** The message or the enum, without `mesos.v1.`: `TaskInfo`, `scheduler.Call.Subscribe`. */
  readonly of: string;
  readonly name: string;
  readonly ranges: readonly (readonly [first: string, last: string])[];
  readonly source: string;
}

/**
 * Read from the .proto files at every tag of Apache's; Clusterd's releases count as 1.11.0. The types of calls stand in `calls.ts`.
 * By message, then by ranges such as `1.6.2-rc1..1.6.2, 1.7.1-rc1..master`: the names, with spaces between them.
 */
const rows: readonly FieldRow[] = Object.entries<Readonly<Record<string, string>>>(table).flatMap(
  ([of, byRanges]) =>
    Object.entries(byRanges).flatMap(([text, names]) => {
      const ranges = text.split(", ").map((range) => {
        const [first = "", last = ""] = range.split("..");
        return [first, last] as const;
      });
      return names.split(" ").map((name) => ({ of, name, ranges, source: sourceOf(of) }));
    }),
);

/** Every field and value that any version has. */
export function everyField(): readonly FieldRow[] {
  return rows;
}

/** What `newer` has and `older` lacks. Of a new message only the field that holds it counts, not all that is in it. */
export function fieldsAdded(older: string, newer: string): FieldRow[] {
  const messages = new Set(rows.filter((row) => has(older, row)).map(({ of }) => of));
  return rows.filter((row) => messages.has(row.of) && has(newer, row) && !has(older, row));
}

/** Whether any message or enum of this version has the name. */
export function knowsField(name: string, version: string): boolean {
  return rows.some((row) => row.name === name && has(version, row));
}

function has(version: string, { ranges }: FieldRow): boolean {
  return ranges.some((range) => inRange(version, range));
}

function sourceOf(message: string): string {
  const [, api] = /^(scheduler|executor)\./.exec(message) ?? [];
  return `apache/mesos include/mesos/v1/${api === undefined ? "mesos" : `${api}/${api}`}.proto`;
}
