import flagFile from "../data/marathon-flags.json";

/** How a Marathon flag is written: with a value, as a bare `--x`, or as a toggle (`--x` or `--disable_x`). */
export type MarathonFlagType = "int" | "string" | "bool" | "toggle";

type Range = readonly [first: string, last: string, type: MarathonFlagType];

const table = flagFile.flags as unknown as Readonly<Record<string, readonly Range[]>>;

const newestTag = flagFile.tags.at(-1) ?? "";

/** Flags whose value is a secret, which `docker inspect` would reveal. Source: docs/docs/command-line-flags.md. */
const secrets = ["http_credentials", "mesos_authentication_secret", "ssl_keystore_password"];

/** Flags whose value is the path of a file that contains a secret. */
const secretFiles = ["mesos_authentication_secret_file"];

/** A flag's type in a release, or undefined if the release lacks it. */
export function marathonFlagType(version: string, name: string): MarathonFlagType | undefined {
  return rangeOf(version, name)?.[2];
}

/** Lists all flags of a Marathon release, in sorted order. */
export function marathonFlagNames(version: string): string[] {
  return everyMarathonFlag().filter((name) => rangeOf(version, name) !== undefined);
}

/** Lists every flag that exists in any Marathon release, in sorted order. */
export function everyMarathonFlag(): string[] {
  return Object.keys(table).sort();
}

/** The nearest earlier and later releases that have the flag. */
export function marathonFlagNeighbours(
  version: string,
  name: string,
): { before: string | undefined; after: string | undefined } {
  const ranges = Object.hasOwn(table, name) ? (table[name] ?? []) : [];
  return {
    before: ranges.findLast(([, last]) => compareMarathon(last, version) < 0)?.[1],
    after: ranges.find(([first]) => compareMarathon(first, version) > 0)?.[0],
  };
}

/** Whether the flag's value is a secret, and so cannot be passed in argv. */
export function marathonFlagIsSecret(name: string): boolean {
  return secrets.includes(name);
}

/** Whether the flag names a file whose content must never be shown. */
export function marathonFileIsSecret(name: string): boolean {
  return secretFiles.includes(name);
}

/**
 * Returns the command-line arguments for one flag. A plain boolean flag is omitted if it is `false`. This follows
 * Marathon's option parser, Scallop, in which opt[Boolean] takes no value and a toggle has a second name for false.
 */
export function marathonFlagArguments(version: string, name: string, value: string): string[] {
  switch (marathonFlagType(version, name)) {
    case "bool":
      return value === "false" ? [] : [`--${name}`];
    case "toggle":
      return [value === "false" ? `--disable_${name}` : `--${name}`];
    case "int":
    case "string":
    case undefined:
      return [`--${name}`, value];
  }
}

/** Compares two Marathon versions, which may be release candidates. Returns a negative number if `a` is older. */
export function compareMarathon(a: string, b: string): number {
  const left = numbersOf(a);
  const right = numbersOf(b);
  const at = left.findIndex((n, i) => n !== right[i]);
  return at < 0 ? 0 : (left[at] ?? 0) - (right[at] ?? 0);
}

/**
 * Returns the range of Marathon releases that have this flag, provided that the range contains `version`. A version
 * that is newer than any in our table is treated as the newest known version.
 */
function rangeOf(version: string, name: string): Range | undefined {
  if (!Object.hasOwn(table, name)) return undefined;
  const at = compareMarathon(version, newestTag) > 0 ? newestTag : version;
  return table[name]?.find(
    ([first, last]) => compareMarathon(first, at) <= 0 && compareMarathon(at, last) <= 0,
  );
}

/**
 * Converts a version to a sort key: four version numbers, then the release candidate's number. A final release sorts
 * after all of its candidates.
 */
function numbersOf(version: string): number[] {
  const [, numbers = "", candidate] = /^v?([\d.]+)(?:-RC(\d+))?/.exec(version) ?? [];
  const parts = numbers.split(".").map(Number);
  return [0, 1, 2, 3].map((i) => parts[i] ?? 0).concat(candidate === undefined ? 1000 : Number(candidate));
}
