import type { PreparedCluster } from "../model/cluster-change";

/** How the creation or update of a stack ended. */
export type UpOutcome =
  | {
      readonly kind: "ready";
      /** The key of the master that was the leader at the most recent check. */
      readonly leader?: string | undefined;
      /** The cluster as it runs, if it had to be planned again because its subnet was taken. */
      readonly moved?: PreparedCluster;
    }
  | {
      /** `locked` means that the stack must not be touched: another process is working on it, or Pulumi refuses to. */
      readonly kind: "not-ready" | "wrong-version" | "precondition" | "locked" | "error";
      readonly message: string;
      /** The container whose last lines are part of the message. */
      readonly quotedContainer?: string;
    };

export type UpFailure = Exclude<UpOutcome, { kind: "ready" }>;

export function concurrentChangeOutcome(name: string): UpOutcome {
  return { kind: "locked", message: concurrentChangeText(name) };
}

export function concurrentChangeText(name: string): string {
  return `another command changed ${name} while this change was being planned\nrun this command again`;
}
