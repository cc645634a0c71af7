// A machine that dies makes its cells fail, and that may show before its connection ends. So a cell's failure counts
// only if its machine answers afterwards.
import type { MachineConnection } from "../../../core/hosts/machines/connection";
import { isPass, type Judged } from "../../report/judged-cell";

/** Decides whether one attempt's verdict says something about its cell. Without a connection, every verdict does. */
export class VerdictCheck {
  #answered: Promise<boolean> | undefined;

  constructor(private readonly connection: MachineConnection | undefined) {}

  /** The machine is asked only once, because losing it later does not undo a verdict. */
  counts(judged: Judged): Promise<boolean> {
    if (this.#isCertain(judged)) return Promise.resolve(true);
    this.#answered ??= this.connection?.answers();
    return this.#answered ?? Promise.resolve(true);
  }

  /** Calls `act` if the verdict counts, and at once if that is certain. */
  ifCounts(judged: Judged, act: () => void): void {
    if (this.#isCertain(judged)) act();
    else void this.counts(judged).then((counts) => counts && act());
  }

  /** A pass without its evidence may be due to the machine too. */
  #isCertain(judged: Judged): boolean {
    return (
      this.connection === undefined ||
      (isPass(judged) && (judged.untested ?? judged.unverified) === undefined)
    );
  }
}
