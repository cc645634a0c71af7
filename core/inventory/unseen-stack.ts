// A stack that we cannot see is not absent. Pulumi Cloud gives the same answer for a stack that was deleted, and for one
// that the login may not read. Pure.
import { advise } from "../base/advice";

/** A stack that was created, and was not found. */
export interface UnseenStack {
  /** Its full name, if that is known. */
  readonly stack: string | undefined;
  /** The place that was searched, as a message names it. */
  readonly backend: string;
  readonly isInService: boolean;
}

/** The recorded status of a cluster's stack, and the result of searching for it. */
export interface SearchFacts {
  /** Undefined in a record of an earlier release, whose stack probably was created. */
  readonly wasCreated: boolean | undefined;
  readonly found: "nothing" | "an empty stack" | "the cluster";
  /** Whether the backend and the full name that were read are the recorded ones. */
  readonly isRecordedPlace: boolean;
}

/** An empty stack somewhere else proves nothing: its destroy would succeed, and leave the real one unasked. */
export function isUnseen({ wasCreated, found, isRecordedPlace }: SearchFacts): boolean {
  if (wasCreated === false || found === "the cluster") return false;
  return found === "nothing" || !isRecordedPlace;
}

/** The ways to find a stack again. They come before any advice that gives up its state. */
export const waysToStack = {
  service: "log in to Pulumi with an account that may read the stack, or name it with PULUMI_STACK=ORG/STACK",
  backend: "if the stack is in another backend, pass that as --backend",
} as const;

export function unseenText(cluster: string, { stack, backend, isInService }: UnseenStack): string {
  const finding = isInService
    ? `this login does not see its stack${stack === undefined ? "" : ` ${stack}`} in ${backend}`
    : `its stack is not in ${backend}`;
  return [
    `${cluster} may still run, but ${finding}`,
    ...(isInService ? [waysToStack.service] : []),
    waysToStack.backend,
    `if its state is lost, remove the cluster: ${advise("down", cluster, "--without-state")}`,
  ].join("\n");
}
