// Pure.
import { listFirst } from "../base/text";

/** A resource that Pulumi must not delete. */
export interface Guard {
  readonly name: string;
  readonly option: "protect" | "retainOnDelete";
}

/** `unseen`: only Pulumi can tell, by trying to take the lock. */
export type LockFacts = "free" | "unseen" | { readonly refusal: string };

/** @param pulumi gives the command line that runs Pulumi on the stack */
export function guardText(guards: readonly Guard[], pulumi: (args: string) => string): string {
  const those = (option: Guard["option"]): string[] =>
    guards.filter((one) => one.option === option).map(({ name }) => name);
  const protect = those("protect");
  const retain = those("retainOnDelete");
  return [
    ...(protect.length === 0
      ? []
      : [
          `Pulumi protects ${listFirst(protect, 3)}`,
          "to allow their deletion, run:",
          `  ${pulumi("state unprotect --all")}`,
        ]),
    ...(retain.length === 0
      ? []
      : [
          `retainOnDelete is set for ${listFirst(retain, 3)}`,
          "to remove the rest of the cluster, run this; a later `down` would delete them too:",
          `  ${pulumi("destroy")}`,
        ]),
  ].join("\n");
}
