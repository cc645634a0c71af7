import { forThisShell } from "../../core/system/invocation";
import type { Caller } from "../operations/caller";
import { abortSignal, callback } from "../../core/system/argument-checks";

/** The options of every function that works on one cluster. */
export interface ProgressOptions {
  /**
   * Stops the work. The promise then rejects with the signal's reason.
   * @default none
   */
  readonly signal?: AbortSignal;
  /**
   * Receives progress lines and warnings.
   * @default nothing is shown
   */
  readonly onProgress?: (text: string) => void;
}

export const progressKinds = { signal: abortSignal, onProgress: callback };

/** Connects an operation to a script's options. */
export function scriptCaller({ signal, onProgress }: ProgressOptions): Caller {
  const never = new AbortController().signal;
  const report = (text: string): void => onProgress?.(forThisShell(text));
  let activity = "";
  const working = (text: string): void => {
    if (text !== activity) report(text);
    activity = text;
  };
  return {
    signal: signal ?? never,
    giveUp: never,
    onProgress: report,
    warn: report,
    working,
    rest: () => undefined,
  };
}
