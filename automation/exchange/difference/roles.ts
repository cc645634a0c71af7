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
    const keyOf = ({ kind, keys }: Thread): string | undefined =>
      keys[level] === undefined ? undefined : `${kind} ${keys[level]}`;
    const [here, there] = [groupBy(rest.failed, keyOf), groupBy(rest.passed, keyOf)];
    const shared = new Set([...here.keys()].filter((key) => key !== undefined && there.has(key)));
    for (const key of shared) roles.push({ failed: here.get(key) ?? [], passed: there.get(key) ?? [] });
    const isLeft = (thread: Thread): boolean => !shared.has(keyOf(thread));
    rest = { failed: rest.failed.filter(isLeft), passed: rest.passed.filter(isLeft) };
    // A surplus thread may resemble one that already has a partner. Only the first two keys are specific enough.
    if (level > 1) continue;
    for (const [left, all] of [
      [rest.failed, passed],
      [rest.passed, failed],
    ] as const) {
      const keys = new Set(all.map(keyOf));
      for (const thread of left)
        if (keyOf(thread) !== undefined && keys.has(keyOf(thread))) resembling.add(thread);
    }
  }
  const isAlone = (thread: Thread): boolean => !resembling.has(thread);
  return { roles, alone: { failed: rest.failed.filter(isAlone), passed: rest.passed.filter(isAlone) } };
}

function groupBy<Key>(threads: readonly Thread[], keyOf: (thread: Thread) => Key): Map<Key, Thread[]> {
  const groups = new Map<Key, Thread[]>();
  for (const thread of threads) {
    const group = groups.get(keyOf(thread));
    if (group === undefined) groups.set(keyOf(thread), [thread]);
    else group.push(thread);
  }
  return groups;
}
