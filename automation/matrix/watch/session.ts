import type { CellResult } from "../../report/run-report";
import { mayRunAgain } from "../results/verdicts";
import { ChangeFilter } from "./change-filter";
import type { FileChange } from "./file-watcher";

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

export interface SessionSteps {
  /**
   * Runs the matrix once and resolves with the results. Before resolving, it waits until the watcher has
   * reported all file changes that the run caused.
   */
  readonly run: (round: Round) => Promise<readonly Pick<CellResult, "displayName" | "verdict">[]>;
  /**
   * Called when there is nothing left to run. Receives the files that were identified as test output since the
   * previous call.
   */
  readonly onIdle: (outputs: readonly string[]) => void;
}

/** For this many milliseconds after a run, a pipe such as `tee` may still be writing our output to a file. */
const pipeDelay = 1000;

/** Decides when to rerun a watched matrix, and which cells to include. Only one round runs at a time. */
export class WatchSession {
  readonly #filter: ChangeFilter;
  readonly #failed = new Set<string>();
  readonly #changed = new Set<string>();
  readonly #outputs = new Set<string>();
  #next: Round["cells"] | undefined = "all";
  #current: AbortController | undefined;
  #idleSince = 0;
  #wake = (): void => undefined;

  constructor(matrixFile: string) {
    this.#filter = new ChangeFilter([matrixFile]);
  }

  /** Requests another run. A request for all cells also cancels the run in progress. */
  request(cells: Round["cells"]): void {
    if (cells === "all") this.#current?.abort();
    this.#queue(cells);
  }

  filesChanged(changes: readonly FileChange[]): void {
    const idle = performance.now() - this.#idleSince < pipeDelay ? "just-after" : "idle";
    for (const change of changes) {
      const meaning = this.#filter.judge(change, this.#current === undefined ? idle : "during");
      if (meaning === "output" && change.kind !== "deleted") this.#outputs.add(change.file);
      if (meaning === "output" || meaning === "nothing") continue;
      this.#changed.add(change.file);
      if (meaning === "edit") this.request("all");
      else this.#queue("all");
    }
  }

  /** Runs rounds until the signal aborts. The first round starts immediately. */
  async loop({ run, onIdle }: SessionSteps, signal: AbortSignal): Promise<void> {
    signal.addEventListener("abort", () => this.#wake(), { once: true });
    while (!signal.aborted) {
      const cells = this.#next;
      if (cells === undefined) {
        const woken = new Promise<void>((resolve) => (this.#wake = resolve));
        this.#idleSince = performance.now();
        onIdle(drained(this.#outputs));
        await woken;
        continue;
      }
      this.#next = undefined;
      this.#current = new AbortController();
      this.#filter.nextRun();
      const round = { cells, changed: drained(this.#changed), failed: new Set(this.#failed) };
      const results = await run({ ...round, superseded: this.#current.signal });
      this.#current = undefined;
      for (const result of results.filter(
        ({ verdict }) => verdict !== "skipped" && verdict !== "interrupted",
      )) {
        if (mayRunAgain(result)) this.#failed.add(result.displayName);
        else this.#failed.delete(result.displayName);
      }
    }
  }

  #queue(cells: Round["cells"]): void {
    if (this.#next !== "all") this.#next = cells;
    this.#wake();
  }
}

function drained(files: Set<string>): string[] {
  const all = [...files];
  files.clear();
  return all;
}
