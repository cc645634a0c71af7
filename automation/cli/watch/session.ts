import type { CellResult } from "../../report/run-report";
import { mayRunAgain } from "../../runs/results/verdicts";
import { type RelevantChange, ChangeFilter, type FileOwner } from "./change-filter";

/** One run of the matrix in a watch session. */
export interface Round {
  readonly cells: "all" | "failed";
  /** The changed files that triggered this run. */
  readonly changed: readonly string[];
  /** The display names of the cells that did not pass the last time they ran. */
  readonly failed: ReadonlySet<string>;
  /** Aborted when a newer run is waiting to start. */
  readonly superseded: AbortSignal;
}

type Result = Pick<CellResult, "displayName" | "verdict" | "exitCode">;

/** Whether a cell ran to its end in a round. */
export function isJudged({ verdict }: Result): boolean {
  return verdict !== "skipped" && verdict !== "interrupted";
}

export interface SessionSteps {
  /**
   * Runs the matrix once and resolves with the results, or with undefined if an error kept it from running. Before
   * resolving, it waits until the watcher has reported all file changes that the run caused.
   */
  readonly run: (round: Round) => Promise<readonly Result[] | undefined>;
  /** Called at most once per round, when files change under it. */
  readonly onOutdated: (files: readonly string[]) => void;
  /** Called with files that are newer than the last verdicts, but that get no round because rounds keep changing them. */
  readonly onUntested: (files: readonly string[]) => void;
  /** Called when there is nothing left to run. */
  readonly onIdle: () => void;
}

/** Decides when to rerun a watched matrix, and which cells to include. Only one round runs at a time. */
export class WatchSession {
  /** Set while `test.build` may be running. The round reads its files afterwards, so it sees what the build writes. */
  isBuilding = false;
  readonly #filter: ChangeFilter;
  readonly #failed = new Set<string>();
  readonly #changed = new Set<string>();
  #next: Round["cells"] | undefined = "all";
  #current: { readonly stop: AbortController; isOutdated: boolean } | undefined;
  /** Whether the last round could not run, so that even the cells that passed have not seen the latest files. */
  #isBehind = false;
  #idleSince = 0;
  #wake = (): void => undefined;

  /** @param now a clock in milliseconds */
  constructor(
    matrixFile: string,
    ownerOf: (file: string) => FileOwner,
    private readonly steps: SessionSteps,
    private readonly now: () => number = () => performance.now(),
  ) {
    this.#filter = new ChangeFilter([matrixFile], ownerOf);
  }

  /** Requests another run. A request for all cells also cancels the run in progress. */
  request(cells: Round["cells"]): void {
    if (cells === "all") this.#current?.stop.abort();
    if (this.#next !== "all") this.#next = cells;
    this.#wake();
  }

  filesChanged(changes: readonly RelevantChange[]): void {
    const round = this.#current;
    if (round === undefined) {
      this.#changedBetweenRounds(changes);
      return;
    }
    const outdating: string[] = [];
    for (const change of changes.filter(({ mayBeBuilt }) => !(mayBeBuilt && this.isBuilding))) {
      const meaning = this.#filter.duringRound(change);
      if (meaning === "cancel") this.request("all");
      if (meaning !== "nothing") outdating.push(change.file);
    }
    if (outdating.length === 0 || round.isOutdated) return;
    round.isOutdated = true;
    this.steps.onOutdated(outdating);
  }

  /** Runs rounds until the signal aborts. The first round starts immediately. */
  async loop(signal: AbortSignal): Promise<void> {
    signal.addEventListener("abort", () => this.#wake(), { once: true });
    while (!signal.aborted) {
      if (this.#next === undefined) await this.#rest();
      else await this.#runRound(this.#isBehind ? "all" : this.#next);
    }
  }

  async #rest(): Promise<void> {
    const woken = new Promise<void>((resolve) => (this.#wake = resolve));
    this.#idleSince = this.now();
    this.steps.onIdle();
    await woken;
  }

  async #runRound(cells: Round["cells"]): Promise<void> {
    const stop = new AbortController();
    const round = {
      cells,
      changed: [...this.#changed],
      failed: new Set(this.#failed),
      superseded: stop.signal,
    };
    this.#next = undefined;
    this.#changed.clear();
    this.#current = { stop, isOutdated: false };
    const results = await this.steps.run(round);
    this.#current = undefined;
    this.isBuilding = false;
    this.#isBehind = results === undefined;
    const judged = (results ?? []).filter(isJudged);
    for (const result of judged) {
      if (mayRunAgain(result)) this.#failed.add(result.displayName);
      else this.#failed.delete(result.displayName);
    }
    const end = judged.length > 0 ? "complete" : "failed";
    const { retest, untested } = this.#filter.endRound(stop.signal.aborted ? "cancelled" : end);
    this.#retest(retest);
    if (untested.length > 0) this.steps.onUntested(untested);
  }

  #changedBetweenRounds(changes: readonly RelevantChange[]): void {
    const rested = this.now() - this.#idleSince;
    const files = { retest: [] as string[], untested: [] as string[], nothing: [] as string[] };
    for (const change of changes) files[this.#filter.betweenRounds(change, rested)].push(change.file);
    this.#retest(files.retest);
    if (files.untested.length > 0 && files.retest.length === 0) this.steps.onUntested(files.untested);
  }

  #retest(files: readonly string[]): void {
    for (const file of files) this.#changed.add(file);
    if (files.length > 0) this.request("all");
  }
}
