/** The command or script on whose behalf an operation runs. */
export interface Caller {
  /** Asks the operation to stop and clean up. */
  readonly signal: AbortSignal;
  /** Stops waiting for that cleanup. */
  readonly giveUp: AbortSignal;
  /** Reports progress. */
  readonly onProgress: (text: string) => void;
  /** Reports what the user should see even without progress output. */
  readonly warn: (text: string) => void;
  /** Shows the current activity, until `rest` is called. */
  readonly working: (text: string) => void;
  readonly rest: () => void;
}
