/** The test's command, wherever it runs. */
export const theTest = "test";
/** The masters and agents, and the services that depend on them. */
export const mesos = "mesos";

/** A request from one party to another. One of the user's containers is named by its address. */
export interface Link {
  readonly from: string;
  readonly to: string;
}

/**
 * Records who has sent requests to whom. The direction matters: a test reaches Mesos through a scheduler or a proxy in
 * front of it, but not through a database that the scheduler also uses.
 */
export class ContactGraph {
  readonly #targets = new Map<string, Set<string>>();

  /** Returns whether the link is new. */
  add({ from, to }: Link): boolean {
    const targets = this.#targets.getOrInsert(from, new Set());
    if (targets.has(to)) return false;
    targets.add(to);
    return true;
  }

  /** Whether requests lead from one party to another, directly or not. */
  leads(from: string, to: string): boolean {
    const reached = new Set(this.#targets.get(from));
    for (const party of reached) for (const next of this.#targets.get(party) ?? []) reached.add(next);
    return reached.has(to);
  }
}
