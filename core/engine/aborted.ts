import { once } from "node:events";

/** Resolves when the signal is aborted, or at once if it already is. */
export async function aborted(signal: AbortSignal): Promise<void> {
  if (!signal.aborted) await once(signal, "abort");
}
