import { createHash } from "node:crypto";

/** Derives a part of a name from a text. Existing stacks have these names, so the result must never change. */
export function shortDigest(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 8);
}
