import type { SeriesMember } from "./series";

/** How a version's verdict compares with that of the `good` version. */
export type VersionStatus = "same" | "changed" | "flaky" | "untestable";

export interface FoundVersion {
  readonly kind: "found";
  /** The first version whose verdict is known to have changed. */
  readonly first: string;
  /** The newest version before `first` that behaves like the `good` version. */
  readonly before: string;
  /**
   * The versions between `before` and `first` that have no clear verdict. The change may be in one of them.
   */
  readonly uncertain: readonly string[];
  /**
   * Later versions that behave like the `good` version again. If there are any, the behaviour changed more than once.
   */
  readonly back: readonly string[];
}

/** The next step of a bisection. */
export type SearchStep =
  | { readonly kind: "probe"; readonly version: string }
  | FoundVersion
  /**
   * The search is impossible, because the `good` and `bad` versions have the same verdict, or one of them has
   * no clear verdict.
   */
  | { readonly kind: "impossible"; readonly why: string };

/**
 * Returns the next version to test, or the final result. Bisection needs ceil(log2 n) tests in addition to
 * `good` and `bad`. Among the versions that keep the search within `budget`, it prefers minor releases, then
 * patch releases, then release candidates, and picks the one nearest the middle.
 * @param budget the number of tests allowed in addition to `good` and `bad`; if that is too few, the search
 * uses as few as possible
 */
export function nextSearchStep(
  series: readonly SeriesMember[],
  known: ReadonlyMap<string, VersionStatus>,
  budget: number,
): SearchStep {
  const standing = ({ version }: SeriesMember): VersionStatus | undefined => known.get(version);
  const good = series[0];
  const bad = series.at(-1);
  if (good === undefined || bad === undefined) throw new Error("a series has two ends");
  for (const end of [good, bad]) {
    const found = standing(end);
    if (found === undefined) return { kind: "probe", version: end.version };
    const wanted = end === good ? "same" : "changed";
    if (found !== wanted)
      return { kind: "impossible", why: boundaryProblem(end.version, found, good.version) };
  }
  const firstChanged = series.findIndex((member) => standing(member) === "changed");
  const lastSame = series.findLastIndex((member, i) => i < firstChanged && standing(member) === "same");
  const open = series.slice(lastSame + 1, firstChanged);
  const untested = open.filter((member) => standing(member) === undefined);
  if (untested.length > 0) return { kind: "probe", version: halving(untested, budget).version };
  return {
    kind: "found",
    first: series[firstChanged]?.version ?? "",
    before: series[lastSame]?.version ?? "",
    uncertain: open.map(({ version }) => version),
    back: series
      .slice(firstChanged)
      .filter((member) => standing(member) === "same")
      .map(({ version }) => version),
  };
}

/**
 * The maximum number of versions that a bisection tests in addition to `good` and `bad`, assuming that every
 * version can be tested.
 */
export function maxProbes(versions: number): number {
  return Math.ceil(Math.log2(Math.max(1, versions)));
}

function halving(untested: readonly SeriesMember[], budget: number): SeriesMember {
  const answers = untested.length + 1;
  const room = 2 ** (Math.max(budget, maxProbes(answers)) - 1);
  const middle = (untested.length - 1) / 2;
  const allowed = untested
    .map((member, i) => ({ member, left: i + 1, right: untested.length - i, distance: Math.abs(i - middle) }))
    .filter(({ left, right }) => Math.max(left, right) <= room)
    .sort((a, b) => a.member.rank - b.member.rank || a.distance - b.distance);
  const [best] = allowed;
  if (best === undefined) throw new Error("one of the versions is in the middle");
  return best.member;
}

function boundaryProblem(version: string, found: VersionStatus, good: string): string {
  if (found === "untestable")
    return `${version} cannot be tested, so the versions in between cannot be searched`;
  if (found === "flaky") return `${version} is flaky, so the search cannot rely on it`;
  return `${version} has the same verdict as ${good}: nothing changes between them`;
}
