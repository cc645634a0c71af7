import type { Removal, RemoveOptions } from "../clusters/removal/remove-cluster";
import { startWorker, withSignalForwarding } from "./spawn";

interface Caller {
  readonly signal: AbortSignal;
  /** Stops the removal halfway. */
  readonly giveUp: AbortSignal;
  readonly working: (text: string) => void;
}

/** Runs `removeCluster` in a worker, so that the first Ctrl-C cannot disturb it, and the second ends it at once. */
export async function delegateRemoval(
  name: string,
  options: RemoveOptions,
  caller: Caller,
): Promise<Removal> {
  const worker = startWorker({ kind: "down", name, ...options }, ({ text }) => {
    if (text !== "") caller.working(text);
  });
  const end = await withSignalForwarding(worker, caller);
  if ("answer" in end) return end.answer;
  return {
    left: [`unknown (the removal ended with ${end.died})\nto remove the rest: mesos-matrix down ${name}`],
  };
}
