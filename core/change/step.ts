/** The options of a step that changes a running cluster before or after Pulumi does. */
export interface StepOptions {
  readonly signal?: AbortSignal;
  readonly onProgress: (line: string) => void;
}

export interface RetryOptions extends StepOptions {
  /** Whether the cluster's last update did not finish. */
  readonly isRetry: boolean;
}

/** Options for `waitFor` that are long enough for an election. */
export const electionWait = { timeoutSeconds: 30, pauseMilliseconds: 500 };
