import { createHmac, randomBytes } from "node:crypto";
import { SecretFilter } from "./filter";

/** The values to hide: all that a filter knows, or just some declared secrets, which become a plain `[secret]`. */
export type Secrets = SecretFilter | readonly string[];

/** Returns a key for a run's marks. It must stay in memory, because with it a short value could be guessed. */
export function newRedactionKey(): string {
  return randomBytes(32).toString("hex");
}

/** Returns a filter whose marks are equal for equal values, in every process that has the key. */
export function keyedFilter(key: string, show?: readonly string[]): SecretFilter {
  const digest = (value: string): string => createHmac("sha256", key).update(value).digest("hex").slice(0, 8);
  return new SecretFilter({ digest, show });
}

export function filterOf(secrets: Secrets): SecretFilter {
  return secrets instanceof SecretFilter ? secrets : new SecretFilter().declare(secrets);
}

export function redact(text: string, secrets: Secrets): string {
  return redaction(secrets)(text);
}

/**
 * Returns a function that redacts these secrets. Apply it before truncating text, because a truncated secret no longer
 * matches.
 */
export function redaction(secrets: Secrets): (text: string) => string {
  if (secrets instanceof SecretFilter) return (text) => secrets.text(text);
  const filter = filterOf(secrets);
  return (text) => filter.known(text);
}

/** The longest unfinished word that is held back. A signed URL fits. */
const longestWord = 8192;

/** Redacts secrets in a byte stream, even across chunk boundaries. */
export class Redactor {
  readonly #filter: SecretFilter;
  #rest = "";

  constructor(secrets: Secrets) {
    this.#filter = filterOf(secrets);
  }

  add(chunk: Buffer): Buffer {
    // Match the raw bytes by decoding them as latin1, because a chunk may end in the middle of a character.
    const text = this.#rest + chunk.toString("latin1");
    const cut = this.#unfinishedAt(text);
    this.#rest = text.slice(cut);
    return Buffer.from(this.#filter.text(text.slice(0, cut)), "latin1");
  }

  flush(): Buffer {
    const rest = Buffer.from(this.#filter.text(this.#rest), "latin1");
    this.#rest = "";
    return rest;
  }

  /**
   * Returns the offset of the unfinished word or declared secret at the end of the text. Only that part is held back
   * for the next chunk, since holding back more would split lines in a shared log.
   */
  #unfinishedAt(text: string): number {
    const wordEnd = Math.max(text.lastIndexOf(" "), text.lastIndexOf("\n")) + 1;
    let cut = text.length - wordEnd > longestWord ? text.length : wordEnd;
    const secrets = this.#filter.declared.map((secret) => Buffer.from(secret).toString("latin1"));
    for (let before = -1; before !== cut;) {
      before = cut;
      for (const secret of secrets) cut = startAcross(text, cut, secret);
    }
    return cut;
  }
}

/** Moves a cut back to the start of a secret that it would split, even if the text ends before the secret does. */
function startAcross(text: string, cut: number, secret: string): number {
  const first = secret.charAt(0);
  let at = text.indexOf(first, Math.max(0, cut - secret.length + 1));
  for (; at >= 0 && at < cut; at = text.indexOf(first, at + 1))
    if (secret.startsWith(text.slice(at, at + secret.length))) return at;
  return cut;
}
