import { withDiskFiles } from "../../../core/config/files/load";
import { matrixAt, agreeExceptOn, writtenAxis } from "../../../core/config/matrix/matrix-of-one-version";
import { ConfigError, fileError } from "../../../core/validation/problem";
import type { CellSpec, ClusterSpec, MatrixSpec } from "../../../core/model/spec/spec";
import { sourceHas } from "../../../core/mesos/images/availability";
import { isUnlisted, isVersion, twinOf } from "../../../core/mesos/versions";
import { oneOf } from "../../../core/base/text";
import type { CellDifference, CellResult, RunReport } from "../../report/run-report";
import { chooseCells } from "../selection/selection";
import { maxProbes, nextSearchStep, type FoundVersion, type VersionStatus } from "./search";
import { isNewer, seriesBetween, type SeriesMember } from "./series";
import {
  earlierVerdict,
  hadFrameworkEarlier,
  isConclusive,
  versionStatusOf,
  testedCell,
  type Tested,
} from "./earlier-results";
import { fingerprint } from "../results/cell-basics";
import { confoundersOf } from "../results/confounders";
import { differenceOf } from "../results/differences";
import { hadFramework, judgeContact } from "../results/verdicts";
import { sum } from "../../../core/base/collections";

const axis = "mesos";

/** The matrix name under which a bisection stores its runs. */
export const searchName = (matrix: string): string => `${matrix} (bisect)`;

export interface BisectOptions {
  /** The two versions to search between, in either order. */
  readonly good: string;
  readonly bad: string;
  /** Filters in the format of `--only`. They must select one value on every axis except the Mesos version. */
  readonly only?: readonly string[];
  /**
   * Reports of earlier runs whose verdicts may be reused. If the list is empty, every version is tested
   * again.
   */
  readonly earlier: readonly RunReport[];
  /**
   * Runs a single-cell matrix. That matrix has a different name from the full matrix, so that `--rerun` does not
   * mistake its result for a full run.
   */
  readonly run: (matrix: MatrixSpec) => Promise<RunReport>;
  readonly onProgress: (text: string) => void;
  readonly signal: AbortSignal;
}

/** The result of a search. */
export interface Bisection {
  readonly schema: 1;
  readonly matrix: string;
  /** The older end of the searched range. `bad` is the newer end. */
  readonly good: string;
  readonly bad: string;
  /** The number of releases and release candidates after `good`, up to and including `bad`. */
  readonly versions: number;
  readonly answer: Answer;
  /** Other tags that share a commit with the first changed version. */
  readonly alike: readonly string[];
  /**
   * The releases that have no image and lie between the last unchanged version and the first changed one. Any
   * of them may have introduced the change.
   */
  readonly withoutImage: readonly string[];
  /** The difference between the two versions of the final pair. Absent if nothing was recorded. */
  readonly difference?: CellDifference;
  /** Other possible explanations for the final pair's different results. Absent if none is known. */
  readonly confounders?: readonly string[];
  /** Every version that was considered, oldest first. */
  readonly tested: readonly Tested[];
  /** The number of cells that ran for this search. */
  readonly cells: number;
  readonly exitCode: number;
}

interface Probe {
  readonly cell: CellResult;
  readonly report: RunReport;
}

type Answer = FoundVersion | { readonly kind: "impossible" | "interrupted"; readonly why: string };

/**
 * Finds the first Mesos version whose verdict differs from that of `good`.
 * @param text the content of a matrix file with a `mesos` axis
 * @throws ConfigError if the file, the versions or the cell selection is invalid
 */
export async function bisect(text: string, file: string, given: BisectOptions): Promise<Bisection> {
  const written = writtenAxis(text, file, axis);
  const own = [...written.values.map((value) => value.text), ...endsWithSource(text, file, given)];
  // Swap the two versions if `good` is the newer one, which happens when the user is looking for a fix.
  const options = isNewer(given.good, given.bad, own)
    ? { ...given, good: given.bad, bad: given.good }
    : given;
  const { good, bad, earlier, signal, onProgress } = options;
  const between = seriesBetween(good, bad, own);
  const chosen = chooseCell(text, file, options);
  const parsed = new Map<string, MatrixSpec | undefined>();
  const cellAt = (version: string): MatrixSpec | string => {
    try {
      const matrix = parsed.get(version) ?? matrixAt(text, file, axis, version, written);
      parsed.set(version, matrix);
      const cell = matrix?.cells.find((one) => agreeExceptOn(one, chosen.cell, axis));
      return matrix === undefined || cell === undefined
        ? "the file has no such cell"
        : withDiskFiles({ ...matrix, name: searchName(matrix.name), cells: [cell] }, file);
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      return error.message;
    }
  };
  const hasImage = ({ version }: SeriesMember): boolean => {
    const matrix = cellAt(version);
    return typeof matrix === "string" || matrix.cells.every(({ cluster }) => mayHaveImages(cluster));
  };
  // Keep the `good` and `bad` versions even if they have no image, so that the result can explain why they
  // cannot be tested.
  const series = between.filter((member, i) => i === 0 || i === between.length - 1 || hasImage(member));
  const absent = between.filter((member) => !series.includes(member)).map(({ version }) => version);
  if (absent.length > 0)
    onProgress(`bisect: these versions have no image and are left out: ${absent.join(", ")}`);
  const tested = new Map<string, Tested>();
  // Compute the budget of test runs from the number of tags rather than commits. Several tags can share a commit,
  // so this leaves spare runs, which let the search try releases before release candidates.
  const versions = sum(series.slice(1).map(({ alike }) => 1 + alike.length));
  const budget = maxProbes(versions);
  let cells = 0;
  const printsOf = (version: string): string[] =>
    [version, twinOf(version) ?? version].flatMap((tag) => {
      const matrix = cellAt(tag);
      return typeof matrix === "string" ? [] : matrix.cells.map((cell) => fingerprint(cell, matrix.test));
    });
  const prints = new Map(series.map(({ version }) => [version, printsOf(version)]));
  let frameworkSeen = hadFrameworkEarlier([...prints.values()].flat(), earlier);
  const reuse = (version: string): void => {
    const found = earlierVerdict(version, prints.get(version) ?? [], earlier, frameworkSeen);
    if (found === undefined) tested.delete(version);
    else tested.set(version, found);
  };
  for (const { version } of series) reuse(version);
  const probes = new Map<string, Probe>();
  const end = (answer: Answer): Bisection => ({
    schema: 1,
    matrix: chosen.matrix,
    good,
    bad,
    versions,
    answer,
    alike:
      answer.kind === "found" ? (series.find(({ version }) => version === answer.first)?.alike ?? []) : [],
    withoutImage: answer.kind === "found" ? leftOut(absent, answer, own) : [],
    ...(answer.kind === "found" ? differenceOfPair([answer.before, answer.first], probes) : {}),
    tested: series.flatMap(({ version }) => tested.get(version) ?? []),
    cells,
    exitCode: answer.kind === "found" ? 0 : answer.kind === "interrupted" ? 130 : 1,
  });
  for (;;) {
    const step = nextSearchStep(series, versionStatuses(series, tested), budget - inside(series, tested));
    let version: string;
    if (step.kind === "probe") ({ version } = step);
    else {
      const again = versionToRetest(step, options, tested);
      if (again === undefined)
        return end(
          (step.kind === "impossible" ? otherReason(tested.get(good), tested.get(bad)) : undefined) ?? step,
        );
      version = again;
    }
    const matrix = cellAt(version);
    if (typeof matrix === "string") {
      tested.set(version, {
        version,
        verdict: "refused",
        reason: matrix,
        cause: null,
        logs: null,
        run: null,
        reused: false,
      });
      continue;
    }
    onProgress(`bisect: ${version}, cell ${cells + 1} of at most ${Math.max(cells + 1, budget + 2)}`);
    const report = await options.run(matrix);
    const [cell] = report.cells;
    if (cell?.started != null) cells++;
    if (signal.aborted || cell === undefined || cell.verdict === "interrupted") {
      return end({ kind: "interrupted", why: "interrupted" });
    }
    const before = tested.get(version)?.verdict;
    // If the new verdict contradicts an earlier one, something has changed, so discard all reused verdicts.
    if (before !== undefined && before !== cell.verdict)
      for (const one of [...tested.values()].filter(({ reused }) => reused)) tested.delete(one.version);
    probes.set(version, { cell, report });
    frameworkSeen ||= hadFramework(cell);
    // Judge all results again, because the first framework casts doubt on every earlier pass without one.
    for (const one of [...tested.values()].filter(({ reused }) => reused)) reuse(one.version);
    for (const [probed, { cell: result, report: run }] of probes)
      tested.set(probed, testedCell(probed, judgeContact(result, frameworkSeen, run.untested), run, false));
    if (!isConclusive(cell.verdict) && ![good, bad].includes(version))
      onProgress(
        `bisect: ${version} cannot be tested, so it is left out: ${cell.reason.split(/ \(|; |\n/)[0] ?? ""}`,
      );
  }
}

/** Lists the ends of the search that the table lacks, but for which the file has an image source. */
function endsWithSource(text: string, file: string, { good, bad }: BisectOptions): string[] {
  const hasSource = (version: string): boolean => {
    try {
      return matrixAt(text, file, axis, version) !== undefined;
    } catch (error) {
      if (error instanceof ConfigError) return false;
      throw error;
    }
  };
  return [good, bad].filter((version) => isVersion(version) && isUnlisted({ version }) && hasSource(version));
}

/** Compares the two versions of the answer. Both ran in this search, because `versionToRetest` sees to that. */
function differenceOfPair(
  pair: readonly string[],
  probes: ReadonlyMap<string, Probe>,
): Pick<Bisection, "difference" | "confounders"> {
  const [failed, passed] = ["failed", "passed"].map((verdict) => {
    const probe = pair.map((version) => probes.get(version)).find((one) => one?.cell.verdict === verdict);
    return probe && { cell: probe.cell, out: probe.report.out };
  });
  const difference = failed && passed && differenceOf(failed, passed);
  const confounders = failed && passed ? confoundersOf(failed.cell, passed.cell) : [];
  return { ...(difference && { difference }), ...(confounders.length > 0 && { confounders }) };
}

/**
 * Lists the versions that have no image and lie between the last unchanged version and the first changed one.
 * Release candidates are included only if the first changed version is itself a release candidate.
 */
function leftOut(
  absent: readonly string[],
  { before, first }: FoundVersion,
  own: readonly string[],
): string[] {
  const isCandidate = (version: string): boolean => version.includes("-rc");
  return absent.filter(
    (version) =>
      isNewer(version, before, own) &&
      isNewer(first, version, own) &&
      (isCandidate(first) || !isCandidate(version)),
  );
}

/**
 * Finds a version that must be tested again because the final answer depends on its verdict from an earlier run.
 * That verdict may be out of date if the test's variables or programs have changed.
 */
function versionToRetest(
  answer: Answer,
  { good, bad }: Pick<BisectOptions, "good" | "bad">,
  tested: ReadonlyMap<string, Tested>,
): string | undefined {
  const base = answer.kind === "found" ? [answer.before, answer.first] : [good, bad];
  return base.find((version) => tested.get(version)?.reused === true);
}

/**
 * Detects the case in which the `good` and `bad` versions both fail, but for different reasons. This means that
 * something changed between them, even though their verdicts are the same.
 */
function otherReason(good: Tested | undefined, bad: Tested | undefined): Answer | undefined {
  if (good?.verdict !== "failed" || bad?.verdict !== "failed") return undefined;
  // Ignore addresses, ids and times, which differ in every run.
  const words = ({ reason }: Tested): string =>
    reason.replace(/\b[\da-f-]{8,}\b|\d+(?:[.:]\d+)+|\d{4,}/gi, "#");
  if (words(good) === words(bad)) return undefined;
  const why = `the test fails on both ${good.version} and ${bad.version}, for different reasons; fix one of them first`;
  return { kind: "impossible", why };
}

/**
 * Whether the cluster's images may exist. Returns false only if an image is known to be missing, which we cannot
 * know for a custom registry.
 */
function mayHaveImages({ masters, agents, registry }: ClusterSpec): boolean {
  return [masters, ...agents].every(
    ({ image, version }) => registry !== undefined || sourceHas(image.kind, version) !== false,
  );
}

/** Counts the versions between `good` and `bad` that this search has tested. */
function inside(series: readonly SeriesMember[], tested: ReadonlyMap<string, Tested>): number {
  const between = series.slice(1, -1).map(({ version }) => tested.get(version));
  return between.filter((one) => one !== undefined && !one.reused).length;
}

function versionStatuses(
  series: readonly SeriesMember[],
  tested: ReadonlyMap<string, Tested>,
): Map<string, VersionStatus> {
  const good = tested.get(series[0]?.version ?? "");
  if (good === undefined) return new Map();
  return new Map([...tested].map(([version, one]) => [version, versionStatusOf(one, good)]));
}

/** Picks the matrix cell to bisect, by fixing one value on every axis except the Mesos version. */
function chooseCell(
  text: string,
  file: string,
  { good, only = [] }: BisectOptions,
): { readonly cell: CellSpec; readonly matrix: string } {
  const matrix = matrixAt(text, file, axis, good);
  if (matrix === undefined) {
    throw fileError(file, `it has no axis ${axis} to search on`, `add axes: { ${axis}: ["${good}"] }`);
  }
  const { cells } = chooseCells(matrix, { only });
  const [first, second] = cells;
  if (first === undefined || second === undefined) {
    if (first === undefined) throw fileError(file, "it has no cell", "correct its axes");
    if (first.cell.drill?.when === "every")
      throw fileError(
        file,
        "a search needs one cell for each version, but when: every makes many",
        "write the when that the failure names",
      );
    return { cell: first.cell, matrix: matrix.name };
  }
  const others = cells.map(({ cell }) =>
    Object.entries(cell.coordinates)
      .filter(([name]) => name !== axis)
      .map(([name, value]) => `${name}=${value}`)
      .join(" "),
  );
  throw fileError(
    "command line",
    `${cells.length} cells of the matrix match each version of Mesos, but a search needs exactly one`,
    `choose one with --only: ${oneOf(others.slice(0, 12))}`,
  );
}
