import { createHash, timingSafeEqual } from "node:crypto";
import type { Credential } from "../../../../core/mesos/flags/credentials";

/** Secrets by principal. */
export type Secrets = ReadonlyMap<string, string>;

/** Of a principal that is listed twice the last secret counts. */
export function secretsOf(credentials: readonly Credential[]): Secrets {
  return new Map(credentials.map(({ principal, secret }) => [principal, secret]));
}

/** Whether a principal has this secret. It takes as long whoever is asked for and whatever is wrong. */
export function knows(secrets: Secrets, principal: string, secret: string): boolean {
  const known = secrets.get(principal);
  const same = timingSafeEqual(digest(known ?? ""), digest(secret));
  return known !== undefined && same;
}

/** Of one length, so that the comparison tells nothing of the secret's. */
function digest(text: string): Buffer {
  return createHash("sha256").update(text).digest();
}
