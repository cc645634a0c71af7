// Lock files that limit how much work the warm clusters of one machine do at once.
import * as os from "node:os";
import * as path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { freeLock, type Lock } from "../../../core/system/lock-file";
import { warmFolder } from "../../../core/system/paths";
import { lastingAddress, type RemoteMachine, selectedMachine } from "../../../core/system/machine-selection";
import { shortDigest } from "../../../core/base/short-digest";

/**
 * Takes one of the slots that all caretakers share. There is one per processor, so that a large matrix does not overload
 * the machine.
 */
export function caretakerSlot(machine?: RemoteMachine): Lock | undefined {
  return freeSlot(`slot${suffixOf(machine)}`, os.availableParallelism(), "caretaker");
}

/**
 * Waits for a turn to replace a cluster's containers. There is one turn for every two processors. Resets that begin
 * together would also end together, so the first test would wait as long as the last.
 * @param longestWait the milliseconds after which it goes ahead without a turn, because another reset may be stuck
 */
export async function turnToReset(
  signal: AbortSignal | undefined,
  { processors = os.availableParallelism(), longestWait = 10_000 } = {},
): Promise<Disposable> {
  const deadline = performance.now() + longestWait;
  for (;;) {
    signal?.throwIfAborted();
    const turn = freeSlot(`turn${suffixOf(selectedMachine())}`, Math.ceil(processors / 2), "reset");
    if (turn !== undefined || performance.now() >= deadline)
      return { [Symbol.dispose]: () => turn?.release() };
    await pause(50);
  }
}

function suffixOf(machine: RemoteMachine | undefined): string {
  return machine === undefined ? "" : `-${shortDigest(lastingAddress(machine))}`;
}

function freeSlot(kind: string, count: number, work: string): Lock | undefined {
  for (let n = 1; n <= count; n++) {
    const slot = freeLock(path.join(warmFolder(), `${n}.${kind}`), work);
    if (slot !== undefined) return slot;
  }
  return undefined;
}
