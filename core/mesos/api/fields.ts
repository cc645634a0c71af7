import table from "../data/fields.json";
import { inRange } from "../versions";

/** A message field or enum value in the v1 scheduler and executor APIs. */
export interface FieldRow {
  /**
   * The name of the message or enum without the `mesos.v1.` prefix, such as `TaskInfo` or `scheduler.Call.Subscribe`.
   */
  readonly of: string;
  readonly name: string;
  readonly ranges: readonly (readonly [first: string, last: string])[];
  readonly source: string;
}

/**
 * The fields of each protobuf message, taken from the .proto files at every Apache tag. For each message, the table
 * maps version ranges such as `1.6.2-rc1..1.6.2, 1.7.1-rc1..master` to space-separated field names. Clusterd releases
 * are treated as 1.11.0. Call types are listed in `calls.ts`.
 */
export const everyField: readonly FieldRow[] = Object.entries<Readonly<Record<string, string>>>(
  table,
).flatMap(([of, byRanges]) =>
  Object.entries(byRanges).flatMap(([text, names]) => {
    const ranges = text.split(", ").map((range) => {
      const [first = "", last = ""] = range.split("..");
      return [first, last] as const;
    });
    return names.split(" ").map((name) => ({ of, name, ranges, source: sourceOf(of) }));
  }),
);

/**
 * Lists the API fields that exist in version `newer` but not in version `older`. If a whole message type is new, the
 * field that refers to it is listed, but the message's own fields are not.
 */
export function fieldsAdded(older: string, newer: string): FieldRow[] {
  const messages = new Set(everyField.filter((row) => defines(row, older)).map(({ of }) => of));
  return everyField.filter((row) => messages.has(row.of) && defines(row, newer) && !defines(row, older));
}

/** Whether this Mesos version has a field or enum value with the given name. */
export function knowsField(name: string, version: string): boolean {
  return everyField.some((row) => row.name === name && defines(row, version));
}

function sourceOf(message: string): string {
  const [, api] = /^(scheduler|executor)\./.exec(message) ?? [];
  return `apache/mesos include/mesos/v1/${api === undefined ? "mesos" : `${api}/${api}`}.proto`;
}

/** Whether a release has the field. */
export function defines({ ranges }: FieldRow, version: string): boolean {
  return ranges.some((range) => inRange(version, range));
}
