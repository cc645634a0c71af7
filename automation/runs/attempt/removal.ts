import { startWorker, withSignalForwarding } from "../../worker/spawn";
import type { Run } from "../run-context";

/**
 * Removes a cluster that has outlived its cells. A worker does this, so that the first Ctrl-C cannot disturb the removal,
 * and the second ends it at once.
 * @returns descriptions of what could not be removed
 */
export async function removeInWorker({ options, note }: Run, name: string): Promise<readonly string[]> {
  const { giveUp } = options;
  const remedy = `remove it with: mesos-matrix down ${name}`;
  if (giveUp.aborted) return [`all of ${name} (${remedy})`];
  const worker = startWorker({ kind: "down", name, forget: [] }, ({ text }) => {
    if (text !== "") note(text);
  });
  const end = await withSignalForwarding(worker, { signal: new AbortController().signal, giveUp });
  return "answer" in end ? end.answer.left : [`all of ${name} (${end.died}; ${remedy})`];
}
