import { advise } from "../../../core/base/advice";
import type { Run } from "../run-context";
import { delegateRemoval } from "../../worker/delegate-removal";

/**
 * Removes a cluster that has outlived its cells. A worker does this, so that the first Ctrl-C cannot disturb the removal,
 * and the second ends it at once.
 * @returns descriptions of what could not be removed
 */
export async function removeInWorker({ options, note }: Run, name: string): Promise<readonly string[]> {
  const { giveUp } = options;
  const remedy = `remove it with: ${advise("down", { name, kind: "temporary" })}`;
  if (giveUp.aborted) return [`all of ${name} (${remedy})`];
  const ifDied = (how: string): string => `all of ${name} (${how}; ${remedy})`;
  return (await delegateRemoval(name, {}, { giveUp, working: note }, ifDied)).left;
}
