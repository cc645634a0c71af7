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
   * @default only the long waits of a drill are shown, on stderr
   */
  readonly onProgress?: (text: string) => void;
}

export const progressKinds = { signal: abortSignal, onProgress: callback };

export interface ScriptCaller extends Caller {
  /** Whether the script has no `onProgress`. */
  readonly isSilent: boolean;
}

/** Connects an operation to a script's options. */
export function scriptCaller({ signal, onProgress }: ProgressOptions): ScriptCaller {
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
    isSilent: onProgress === undefined,
    onProgress: report,
    warn: report,
    working,
    rest: () => undefined,
  };
}

/** Prints what `subject` is waiting for at intervals, so that a script without `onProgress` does not seem to hang. */
export function longWaits(
  subject: string,
  print = (line: string): unknown => process.stderr.write(`${line}\n`),
  seconds = 15,
): Disposable & { readonly begin: (text: string) => void; readonly end: () => void } {
  let timer: NodeJS.Timeout | undefined;
  const end = (): void => clearInterval(timer);
  const begin = (text: string): void => {
    end();
    let waited = 0;
    timer = setInterval(() => print(`${subject}, after ${(waited += seconds)} s: ${text}`), seconds * 1000);
  };
  return { begin, end, [Symbol.dispose]: end };
}
