import { advise } from "../../core/base/advice";
import { advisedCluster } from "../../core/inventory/advised-cluster";
import type { Removal, RemoveOptions } from "../clusters/removal/remove-cluster";
import { startWorker, withSignalForwarding } from "./spawn";

interface Remover {
  /** Default: only `giveUp` ends the removal. */
  readonly signal?: AbortSignal;
  /** Stops the removal halfway. */
  readonly giveUp: AbortSignal;
  readonly working: (text: string) => void;
}

/**
 * Runs `removeCluster` in a worker, so that the first Ctrl-C cannot disturb it, and the second ends it at once.
 * @param ifDied describes what is left if the worker dies
 */
export async function delegateRemoval(
  name: string,
  options: RemoveOptions,
  { signal = new AbortController().signal, giveUp, working }: Remover,
  ifDied = (how: string): string =>
    `unknown (the removal ended with ${how})\nto remove the rest: ${advise("down", advisedCluster(name))}`,
): Promise<Removal> {
  const worker = startWorker({ kind: "down", name, ...options }, ({ text }) => {
    if (text !== "") working(text);
  });
  const end = await withSignalForwarding(worker, { signal, giveUp });
  return "answer" in end ? end.answer : { left: [ifDied(end.died)] };
}
