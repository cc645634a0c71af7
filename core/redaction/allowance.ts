import type { Found } from "./in-text";
import { secretNameEnd } from "./values";

/** Counted in values of ordinary length. */
const most = { perName: 500, perPool: 5000 };
/** The last part of a pool is kept for the first few values of each name. */
const reserve = { perName: 10, perPool: 2000 };
const ordinaryLength = 128;

/**
 * Limits how many of the values in logs are remembered, because a log of requests may have a new one in every line.
 * Each parameter or variable has its own share, so that request ids do not crowd out a key that comes later. In case the
 * names vary too, passwords and tokens have a pool of their own.
 */
export class Allowance {
  readonly #likelySecrets = new Pool();
  readonly #others = new Pool();

  covers(found: Found): boolean {
    const { total, byName } = this.#poolOf(found);
    const { perName } = total < most.perPool - reserve.perPool ? most : reserve;
    return total < most.perPool && (byName.get(nameOf(found)) ?? 0) < perName;
  }

  /** @param count how many values were remembered, including the parts of this one */
  spend(found: Found, count: number): void {
    const pool = this.#poolOf(found);
    const name = structuredClone(nameOf(found));
    const cost = count + Math.floor((found.end - found.start) / ordinaryLength);
    pool.total += cost;
    pool.byName.set(name, (pool.byName.get(name) ?? 0) + cost);
  }

  #poolOf(found: Found): Pool {
    return found.isPassword === true || secretNameEnd.test(nameOf(found))
      ? this.#likelySecrets
      : this.#others;
  }
}

class Pool {
  total = 0;
  readonly byName = new Map<string, number>();
}

function nameOf({ name, parameter }: Found): string {
  return (name ?? parameter ?? "").slice(-ordinaryLength);
}
