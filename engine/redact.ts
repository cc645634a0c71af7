import { CredentialsError, parseCredentials } from "../mesos/flags/credentials";

/** Secrets shorter than this are not redacted, because they would match unrelated text everywhere. */
const shortestSecret = 4;

/**
 * The minimum length at which a line of a multi-line secret is redacted on its own. Shorter lines are mostly just
 * brackets.
 */
const shortestLine = 8;

/**
 * Redacts secrets in a text. The individual lines and credentials within a secret are redacted too, because a log may
 * quote only part of the secret.
 */
export function redact(text: string, secrets: readonly string[]): string {
  return redaction(secrets)(text);
}

/**
 * Returns a function that redacts these secrets. Apply it before truncating text, because a truncated secret no longer
 * matches.
 */
export function redaction(secrets: readonly string[]): (text: string) => string {
  const parts = longestFirst(partsOf(secrets));
  if (parts.length === 0) return (text) => text;
  // Searching is several times faster than replacing, and most texts have nothing to redact.
  const signs = [...parts, " near: "];
  return (text) =>
    signs.some((sign) => text.includes(sign))
      ? replaceAll(text, parts).replaceAll(quoted, "$1[secret]")
      : text;
}

/**
 * Matches Mesos' error for invalid JSON (picojson.h). The error quotes part of the input, so it may reveal a secret.
 */
const quoted = /(syntax error at line \d+ near: ).+/g;

/** Redacts secrets in a byte stream, even across chunk boundaries. */
export class Redactor {
  readonly #secrets: readonly string[];
  #rest = "";

  constructor(secrets: readonly string[]) {
    // Match the raw bytes by decoding them as latin1, because a chunk may end in the middle of a character.
    this.#secrets = longestFirst(
      partsOf(secrets).map((part) => Buffer.from(part, "utf8").toString("latin1")),
    );
  }

  add(chunk: Buffer): Buffer {
    const text = replaceAll(this.#rest + chunk.toString("latin1"), this.#secrets);
    const cut = this.#unfinishedAt(text);
    this.#rest = text.slice(cut);
    return Buffer.from(text.slice(0, cut), "latin1");
  }

  /**
   * Returns the offset of a possible partial secret at the end of the text. Only that part is held back for the next
   * chunk, since holding back more would split lines in a shared log.
   */
  #unfinishedAt(text: string): number {
    let at = Math.max(0, text.length - (this.#secrets[0]?.length ?? 0));
    while (at < text.length && !this.#secrets.some((secret) => secret.startsWith(text.slice(at)))) at++;
    return at;
  }

  flush(): Buffer {
    const rest = Buffer.from(this.#rest, "latin1");
    this.#rest = "";
    return rest;
  }
}

function partsOf(secrets: readonly string[]): string[] {
  const parts = new Set([...secrets, ...secrets.flatMap(linesOf), ...secrets.flatMap(credentialsOf)]);
  return [...parts].filter((part) => part.length >= shortestSecret);
}

/** Sorts secrets longest first, so that a secret that contains another is still redacted in full. */
function longestFirst(secrets: readonly string[]): string[] {
  return [...secrets].sort((a, b) => b.length - a.length);
}

function linesOf(secret: string): string[] {
  return secret
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line.length >= shortestLine);
}

function credentialsOf(secret: string): string[] {
  try {
    return parseCredentials(secret).map((credential) => credential.secret);
  } catch (error) {
    if (error instanceof CredentialsError) return [];
    throw error;
  }
}

function replaceAll(text: string, secrets: readonly string[]): string {
  return secrets.reduce((all, secret) => all.replaceAll(secret, "[secret]"), text);
}
