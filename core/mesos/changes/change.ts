import type { Fact } from "../fact";
import { atLeast } from "../versions";

/** An externally visible behaviour change in a Mesos version. */
export interface WireChange extends Fact {
  /** The first tag with the new behaviour. */
  readonly since: string;
  /** The first tag in each older release line that includes a backport of the change. */
  readonly backports: readonly string[];
}

/** Lookup functions for a table of behaviour changes between Mesos versions. */
export interface ChangeTable<Name extends string> {
  /** Whether this version has the new behaviour. */
  readonly has: (name: Name, version: string) => boolean;
  readonly get: (name: Name) => WireChange;
  /** Lists all changes in the table, oldest first. */
  readonly all: () => readonly WireChange[];
}

export function change(
  since: string,
  fact: string,
  source: string,
  backports: readonly string[] = [],
): WireChange {
  return { since, fact, source, backports };
}

export function changeTable<Name extends string>(
  rows: Readonly<Record<Name, WireChange>>,
): ChangeTable<Name> {
  return {
    has: (name, version) => {
      const { since, backports } = rows[name];
      const backported = (first: string): boolean =>
        atLeast(version, first) && lineOf(version) === lineOf(first);
      return atLeast(version, since) || backports.some(backported);
    },
    get: (name) => rows[name],
    all: () => Object.values(rows),
  };
}

/** The release line: major and minor version. */
function lineOf(version: string): string {
  return version.split(".", 2).join(".");
}
