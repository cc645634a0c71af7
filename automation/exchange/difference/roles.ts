import type { Thread } from "./thread";

/** The threads that play the same part in both records, each side in its own order. */
export interface Role {
  readonly failed: readonly Thread[];
  readonly passed: readonly Thread[];
}

export interface Casting {
  readonly roles: readonly Role[];
  /** The threads that resemble nothing in the other record. */
  readonly alone: Role;
}

const levels = 4;

/**
 * Groups threads by their most specific description that occurs on both sides. Ids, order and the number of threads
 * in a role make no difference.
 */
export function castRoles(failed: readonly Thread[], passed: readonly Thread[]): Casting {
  const roles: Role[] = [];
  const resembling = new Set<Thread>();
  let rest: Role = { failed, passed };
  for (let level = 0; level < levels; level++) {
    const [here, there] = [new Groups(rest.failed, level), new Groups(rest.passed, level)];
    for (const group of here.all) {
      const partners = there.like(group[0]);
      if (partners !== undefined) roles.push({ failed: group, passed: partners });
    }
    rest = { failed: here.unlike(there), passed: there.unlike(here) };
    // A surplus thread may resemble one that already has a partner. At the first level, it would have had one itself,
    // and only the second key is specific enough.
    if (level !== 1) continue;
    for (const [left, all] of [
      [rest.failed, passed],
      [rest.passed, failed],
    ] as const) {
      const others = new Groups(left.length === 0 ? [] : all, level);
      for (const thread of left) if (others.like(thread) !== undefined) resembling.add(thread);
    }
  }
  const isAlone = (thread: Thread): boolean => !resembling.has(thread);
  return { roles, alone: { failed: rest.failed.filter(isAlone), passed: rest.passed.filter(isAlone) } };
}

/** Threads, grouped by their kind and their description at one level. */
class Groups {
  /** In the order of their first threads. */
  readonly all: [Thread, ...Thread[]][] = [];
  readonly #byKind = new Map<Thread["kind"], Map<string | undefined, Thread[]>>();

  constructor(
    private readonly threads: readonly Thread[],
    private readonly level: number,
  ) {
    for (const thread of threads) {
      const { kind, keys } = thread;
      if (keys[level] === undefined || this.like(thread)?.push(thread) !== undefined) continue;
      const group: [Thread] = [thread];
      this.all.push(group);
      const byKey = this.#byKind.get(kind) ?? new Map<string | undefined, Thread[]>();
      this.#byKind.set(kind, byKey.set(keys[level], group));
    }
  }

  /** Returns the group that a thread has or would join. */
  like({ kind, keys }: Thread): Thread[] | undefined {
    return this.#byKind.get(kind)?.get(keys[this.level]);
  }

  /** Returns the threads that would join none of the other's groups. */
  unlike(other: Groups): Thread[] {
    return this.threads.filter((thread) => other.like(thread) === undefined);
  }
}
