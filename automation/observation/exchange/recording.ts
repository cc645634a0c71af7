import type { Gap, Message } from "./message";

/** The image that captures traffic, or why there is none. */
export type Recorder =
  | { readonly image: { readonly id: string; readonly reference: string } }
  | { readonly unavailable: string };

/** Whether the test sent a request to Mesos, directly or through the user's containers. */
export interface Reach {
  readonly seen: boolean;
  /** Why a request may have been missed. Absent if the observation is complete. */
  readonly gap?: string;
  /** Set if no request was seen and none was missed, in a cluster with the user's containers. The values are keys. */
  readonly containers?: {
    /** The containers that the test reached. */
    readonly reached: readonly string[];
    /** The containers that contacted Mesos. */
    readonly clients: readonly string[];
  };
}

/** A running recording of a cluster. No method rejects: whatever goes wrong becomes a gap. */
export interface Recording extends AsyncDisposable {
  /** Waits until every master's traffic is being captured. The record starts then. */
  begin(): Promise<void>;
  /** In a cluster with the user's containers, `reach` counts requests only after this call, once they have started. */
  beginCommand(): Promise<void>;
  /** Reports each later message and gap, up to three seconds after it happened. */
  listen(listener: (line: Message | Gap) => void): Disposable;
  /** Waits until everything that was sent so far has been reported, or a gap has. */
  catchUp(): Promise<void>;
  /** Whether the test has reached Mesos so far. Needs the option `watchesContact`. */
  reach(): Promise<Reach>;
  /** The gaps so far. */
  readonly gaps: readonly Gap[];
  /** Catches up, and completes the file. Disposal also waits until the containers are gone. */
  stop(): Promise<void>;
}
