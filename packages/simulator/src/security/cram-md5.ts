import { createHmac, timingSafeEqual } from "node:crypto";
import type { Credential } from "../../../../core/mesos/flags/credentials";
import type { Secrets } from "./secrets";

/** Name of the SASL mechanism by which drivers and agents prove who they are (RFC 2195). */
export const CRAM_MD5 = "CRAM-MD5";

/** What an answer to a challenge comes to. */
export type CramResult =
  | { readonly kind: "proven"; readonly principal: string }
  | { readonly kind: "refused" }
  | { readonly kind: "malformed" };

/** The answer of who has the credential. */
export function answerChallenge({ principal, secret }: Credential, challenge: string): string {
  return `${principal} ${proof(secret, challenge)}`;
}

/** Judges an answer; it takes as long whether the principal is known or not. */
export function judgeAnswer(secrets: Secrets, challenge: string, answer: string): CramResult {
  const end = answer.lastIndexOf(" ");
  if (end < 1) return { kind: "malformed" };
  const principal = answer.slice(0, end);
  const secret = secrets.get(principal);
  const expected = Buffer.from(proof(secret ?? "", challenge));
  const given = Buffer.from(answer.slice(end + 1));
  const same = given.length === expected.length && timingSafeEqual(given, expected);
  return same && secret !== undefined ? { kind: "proven", principal } : { kind: "refused" };
}

function proof(secret: string, challenge: string): string {
  return createHmac("md5", secret).update(challenge).digest("hex");
}
