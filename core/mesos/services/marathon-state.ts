// Whether a Marathon can start on the state that another has left in ZooKeeper.
import type { Fact } from "../fact";

/** Marathon compares the versions of its state number by number. From 1.7 on they no longer resemble its own. */
type StateVersion = readonly number[];

/** The state that the releases from `since` on write, and the oldest that they migrate. */
export interface StateRow extends Fact {
  readonly since: string;
  /** Undefined if a release marks the state with its own version. */
  readonly writes: StateVersion | undefined;
  readonly oldest: StateVersion;
  /** Whether it exits on newer state. Earlier releases do not look, and no rule says what they make of it. */
  readonly checksNewer: boolean;
}

const early = "mesosphere/marathon src/main/scala/mesosphere/marathon/state/Migration.scala";
const later = "mesosphere/marathon src/main/scala/mesosphere/marathon/storage/migration/Migration.scala";

const first = { ...row("0.8.0", undefined, [0], early, "v0.8.2 to v1.1.7"), checksNewer: false };

export const marathonStateRows: readonly StateRow[] = [
  first,
  row("1.3.0", undefined, [0, 3], early, "v1.3.14"),
  row("1.4.0", undefined, [0, 8], later, "v1.4.13"),
  row("1.5.0", undefined, [1, 4], later, "v1.5.15"),
  row("1.6.0", [1, 5, 2], [1, 4], later, "v1.6.0"),
  row("1.6.322", [1, 6], [1, 4], later, "v1.6.322 to v1.6.590"),
  row("1.7.0", [17], [1, 4], later, "v1.7.37 to v1.7.236"),
  row("1.8.0", [18, 100], [1, 6], later, "v1.8.180"),
  row("1.8.207", [18, 200], [1, 6], later, "v1.8.207 to v1.8.244"),
  row("1.9.0", [19, 100], [1, 6], later, "v1.9.32"),
  row("1.9.34", [19, 200], [1, 6], later, "v1.9.34"),
  row("1.9.64", [19, 300], [1, 6], later, "v1.9.64 to v1.9.109"),
  row("1.10.0", [110, 100], [1, 6], later, "v1.10.5 to v1.10.26, and on releases/1.11"),
];

/** A Marathon, as far as its state is concerned. */
export interface MarathonKind {
  readonly version: string;
  readonly isSimulated: boolean;
}

/** Says why a Marathon cannot start on another's state. Undefined if it can. */
export function whyStateIsUnreadable(from: MarathonKind, to: MarathonKind): string | undefined {
  // Every simulated release has the same format, under a znode of its own (packages/simulator/src/marathon/store.ts).
  if (from.isSimulated || to.isSimulated)
    return from.isSimulated === to.isSimulated
      ? undefined
      : `the ${to.isSimulated ? "simulated" : "real"} Marathon cannot read the state of the ${from.isSimulated ? "simulated" : "real"} one`;
  const old = numbersOf(from.version);
  const now = numbersOf(to.version);
  const written = rowOf(old).writes ?? old;
  const target = rowOf(now).writes ?? now;
  const { oldest, checksNewer } = rowOf(now);
  if (compare(written, oldest) < 0)
    return `Marathon ${to.version} cannot read the state of ${from.version}; go through ${oldest.join(".")} to keep it`;
  const isNewer = checksNewer ? compare(written, target) > 0 : compare(old.slice(0, 2), now.slice(0, 2)) > 0;
  return isNewer ? `Marathon ${to.version} cannot read the newer state of ${from.version}` : undefined;
}

function rowOf(version: StateVersion): StateRow {
  return marathonStateRows.findLast(({ since }) => compare(numbersOf(since), version) <= 0) ?? first;
}

/** A version without a patch number stands for the newest release of its line. */
function numbersOf(version: string): StateVersion {
  const [, major = 0, minor = 0, patch = Number.MAX_SAFE_INTEGER] =
    /(\d+)\.(\d+)(?:\.(\d+))?/.exec(version) ?? [];
  return [major, minor, patch].map(Number);
}

function compare(a: StateVersion, b: StateVersion): number {
  return [0, 1, 2].map((i) => (a[i] ?? 0) - (b[i] ?? 0)).find((difference) => difference !== 0) ?? 0;
}

function row(
  since: string,
  writes: StateRow["writes"],
  oldest: StateVersion,
  source: string,
  tags: string,
): StateRow {
  const fact = `writes state ${writes?.join(".") ?? "of its own version"}, and migrates state from ${oldest.join(".")} on, as read at ${tags}`;
  return { since, writes, oldest, checksNewer: true, fact, source };
}
