import { someOf } from "./recovery";
import { unseenText, type UnseenStack } from "./unseen";

/** A resource that Pulumi must not delete. */
export interface Guard {
  readonly name: string;
  readonly option: "protect" | "retainOnDelete";
}

/** The result of looking up the stack with a cluster's name. */
export type StackFacts =
  | { readonly kind: "unknown"; readonly why: string }
  | { readonly kind: "absent" }
  /** The stack was created, but was not found. */
  | ({ readonly kind: "unseen" } & UnseenStack)
  /** The stack has another cluster than the one to remove. */
  | { readonly kind: "another" }
  | {
      readonly kind: "found";
      readonly guards: readonly Guard[];
      /** Whether it is the stack of a user's program, which may have other resources too. */
      readonly isOfProgram: boolean;
      readonly isDamaged: boolean;
      /** Set if a damaged state has no copy that may replace it. */
      readonly restoreRefusal?: string | undefined;
    };

/** `unseen`: only Pulumi can tell, by trying to take the lock. */
export type LockFacts = "free" | "unseen" | { readonly refusal: string };

export interface StoredFacts {
  readonly name: string;
  /** `without-state` removes the objects and not the stack, and `forget` does the reverse. */
  readonly request: "remove" | "without-state" | "forget";
  readonly stack: StackFacts;
  readonly lock: LockFacts;
  /** Whether it is a test's cluster, or one that has just failed to start. */
  readonly isTemporary: boolean;
  readonly place: "local" | "hosts" | "machines";
  /** Whether this machine created it, and if so, whether the record names its backend. */
  readonly record: "none" | "without-backend" | "complete";
  readonly isDiskFull: boolean;
  /** How to run Pulumi on the stack, for a remedy. */
  readonly pulumi: (args: string) => string;
}

export interface RemovalFacts extends StoredFacts {
  readonly hasObjects: boolean;
  /** Whether another stack has the name on the local engine. Pulumi deletes volumes by name, so it would take those. */
  readonly hasLocalNamesake: boolean;
  /** Whether containers must be stopped or detached, or hosts dropped from the state, before Pulumi can destroy it. */
  readonly needsPreparing: boolean;
}

export type RemovalStep =
  | "restore-state"
  /** Has Pulumi check the lock and the passphrase. */
  | "claim"
  | "prepare"
  /** A failure ends the removal. */
  | "destroy"
  /** Only a wrong passphrase, or a lock that may be held, ends the removal. */
  | "try-destroy"
  | "remove-by-label"
  | "remove-stack"
  | "forget-here"
  /** Removes the objects of one identity, and nothing that belongs to the stack. */
  | "remove-namesake";

/** Returns why nothing of a cluster may be stopped or removed, if that is so. */
export function removalRefusal(facts: StoredFacts): string | undefined {
  const { name, request, stack, lock, pulumi } = facts;
  if (stack.kind === "unknown") return request === "without-state" ? undefined : stack.why;
  if (stack.kind === "another") return undefined;
  if (typeof lock === "object") return lock.refusal;
  if (stack.kind === "absent" || stack.kind === "unseen") {
    if (request !== "remove" || facts.place !== "machines") return undefined;
    if (stack.kind === "unseen" && stack.isInService) return unseenText(name, stack);
    const mayBeElsewhere = facts.record === "without-backend";
    return mayBeElsewhere
      ? `its stack was not found, and only that can delete its machines\npass its --backend, or run: mesos-matrix down ${name} --without-state`
      : undefined;
  }
  if (stack.guards.length > 0) return guardText(stack.guards, pulumi);
  if (request !== "remove") return undefined;
  if (stack.isOfProgram && (facts.place === "machines" || lock === "unseen"))
    return `it belongs to the stack of a Pulumi program\nto remove it, run:\n  ${pulumi("destroy")}`;
  const needsNoState =
    (facts.isTemporary || facts.isDiskFull) && facts.place !== "machines" && lock === "free";
  return needsNoState ? undefined : stack.restoreRefusal;
}

/** Decides how a cluster is removed. A lasting one is destroyed by Pulumi, if that is possible at all. */
export function planRemoval(
  facts: RemovalFacts,
): { readonly refusal: string } | { readonly steps: RemovalStep[] } {
  const refusal = removalRefusal(facts);
  if (refusal !== undefined) return { refusal };
  const { stack, place, isTemporary } = facts;
  if (stack.kind === "another") return { steps: ["remove-namesake"] };
  // A test's stack in a folder is really gone, but in Pulumi Cloud it may only be hidden from this login.
  if (stack.kind === "unseen" && facts.hasObjects && (!isTemporary || stack.isInService))
    return { refusal: unseenText(facts.name, stack) };
  if (stack.kind !== "found" || stack.isOfProgram)
    return { steps: ["prepare", "remove-by-label", "forget-here"] };
  const rest = ["remove-by-label", "remove-stack", "forget-here"] as const;
  const mayGoByLabel = facts.lock === "free" && place !== "machines";
  const isPlain = place === "local" && facts.record !== "none";
  if (mayGoByLabel && (facts.isDiskFull || (isPlain && !facts.hasObjects)))
    return { steps: ["prepare", ...rest] };
  if (mayGoByLabel && isTemporary && (isPlain || stack.isDamaged)) return { steps: ["prepare", ...rest] };

  const restore = stack.isDamaged ? (["restore-state"] as const) : [];
  if (place === "local" && facts.hasLocalNamesake)
    return { steps: [...restore, "claim", "prepare", ...rest] };
  const prepare = facts.needsPreparing ? (["claim", "prepare"] as const) : [];
  const destroy = isTemporary && place !== "machines" ? "try-destroy" : "destroy";
  return { steps: [...restore, ...prepare, destroy, ...rest] };
}

export function guardText(guards: readonly Guard[], pulumi: StoredFacts["pulumi"]): string {
  const those = (option: Guard["option"]): string[] =>
    guards.filter((one) => one.option === option).map(({ name }) => name);
  const [protect, retain] = [those("protect"), those("retainOnDelete")];
  return [
    ...(protect.length === 0
      ? []
      : [
          `Pulumi protects ${someOf(protect)}`,
          "to allow their deletion, run:",
          `  ${pulumi("state unprotect --all")}`,
        ]),
    ...(retain.length === 0
      ? []
      : [
          `retainOnDelete is set for ${someOf(retain)}`,
          "to remove the rest of the cluster, run this; a later `down` would delete them too:",
          `  ${pulumi("destroy")}`,
        ]),
  ].join("\n");
}
