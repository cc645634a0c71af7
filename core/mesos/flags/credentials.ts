import { atLeast, inRange } from "../versions";
import { isMapping } from "../../base/json";

export interface Credential {
  readonly principal: string;
  readonly secret: string;
}

/** Thrown if credentials are not in a format that Mesos accepts. The message never contains a secret. */
export class CredentialsError extends Error {
  override readonly name = "CredentialsError";
}

/** The first Mesos version that no longer reads plain-text credentials (commit 3f9544390). */
const JSON_ONLY = "1.11.0-rc1";

/**
 * In these versions Credential.secret is a bytes field, which JSON encodes as base64
 * (include/mesos/mesos.proto).
 */
const BASE64 = [
  ["0.24.0-rc1", "0.24.1"],
  ["0.25.0-rc1", "0.25.0"],
] as const;

/** Whether `version` accepts the plain-text credentials format as well as JSON. */
export function readsTextCredentials(version: string): boolean {
  return !atLeast(version, JSON_ONLY);
}

/**
 * Whether we write plain text for `version`. From 1.0 on we write JSON, because an upgrade keeps the container's file,
 * and 1.11 reads nothing else.
 */
export function getsTextCredentials(version: string): boolean {
  return !atLeast(version, "1.0.0-rc1");
}

/** Whether secrets in a JSON credentials file are base64-encoded. */
export function hasSecretsInBase64(version: string): boolean {
  return BASE64.some((range) => inRange(version, range));
}

/**
 * Converts plain-text or JSON credentials to a format that `version` reads. The result is plain text before Mesos 1.0.
 * It is JSON from then on, or if a principal or secret contains whitespace. Throws a CredentialsError on invalid input.
 * @param count whether the file holds a list of credentials or a single one (the agent's `credential`)
 */
export function credentialsFor(version: string, count: "list" | "one", text: string): string {
  const credentials = parseCredentials(text);
  const [first] = credentials;
  if (first === undefined) throw new CredentialsError("there are no credentials in it");
  if (count === "one" && credentials.length > 1) {
    throw new CredentialsError(`it holds ${credentials.length} credentials, and an agent has one`);
  }
  const fitsText = credentials.every(({ principal, secret }) => !/\s/.test(principal + secret));
  if (getsTextCredentials(version) && fitsText) {
    return credentials.map(({ principal, secret }) => `${principal} ${secret}\n`).join("");
  }
  const encoded = hasSecretsInBase64(version)
    ? credentials.map(({ principal, secret }) => ({
        principal,
        secret: Buffer.from(secret).toString("base64"),
      }))
    : credentials;
  return `${JSON.stringify(count === "one" ? encoded[0] : { credentials: encoded })}\n`;
}

/**
 * Whether `version` reads `text` without a conversion. The secret is an optional field (include/mesos/mesos.proto), which
 * an authentication module may not need.
 */
export function readsCredentials(version: string, count: "list" | "one", text: string): boolean {
  try {
    const value = parsed(text);
    if (value === undefined) {
      const { length } = parseCredentials(text);
      return readsTextCredentials(version) && (count === "one" ? length === 1 : length > 0);
    }
    const listed = count === "one" ? [value] : isMapping(value) && value.credentials;
    const isSecret = (secret: unknown): boolean =>
      typeof secret === "string" && (!hasSecretsInBase64(version) || isEncodedText(secret));
    return (
      Array.isArray(listed) &&
      listed.every(
        (item: unknown) => isMapping(item) && isWord(item.principal) && isSecret(item.secret ?? ""),
      )
    );
  } catch (error) {
    if (error instanceof CredentialsError) return false;
    throw error;
  }
}

/**
 * Parses credentials in any of three formats: lines of `principal secret`, `{"credentials": [...]}`, or a single
 * `{"principal": ..., "secret": ...}`.
 */
export function parseCredentials(text: string): Credential[] {
  const value = parsed(text);
  if (value !== undefined) {
    const listed = isMapping(value) && "credentials" in value ? value.credentials : [value];
    if (!Array.isArray(listed)) throw new CredentialsError("its `credentials` is not a list");
    return listed.map((item: unknown, i) => {
      if (isMapping(item) && isWord(item.principal) && isWord(item.secret)) {
        return { principal: item.principal, secret: item.secret };
      }
      throw new CredentialsError(
        `credential ${i + 1} lacks a principal or a secret, or one of them is not a string`,
      );
    });
  }
  return text
    .split(/\r\n?|\n/)
    .map((line, i) => ({ words: line.split(" ").filter((word) => word !== ""), line: i + 1 }))
    .filter(({ words }) => words.length > 0)
    .map(({ words, line }) => {
      const [principal, secret] = words;
      if (principal === undefined || secret === undefined || words.length > 2) {
        throw new CredentialsError(`line ${line} is not "principal secret", two words with a space between`);
      }
      return { principal, secret };
    });
}

/** Parses text that looks like JSON; returns undefined for anything else. */
function parsed(text: string): unknown {
  if (!/^\s*[{[]/.test(text)) return undefined;
  try {
    return JSON.parse(text);
  } catch {
    // Do not pass on the parser's message, which would quote the credentials.
    throw new CredentialsError("it starts like JSON but is not valid JSON");
  }
}

/** Many plain passwords are valid base64 too, but hardly any decodes to printable text. */
function isEncodedText(secret: string): boolean {
  const bytes = Buffer.from(secret, "base64");
  return bytes.toString("base64") === secret && /^[ -~]*$/.test(bytes.toString("latin1"));
}

function isWord(value: unknown): value is string {
  return typeof value === "string" && value !== "";
}
