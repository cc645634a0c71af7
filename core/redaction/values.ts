// Which hidden values are searched for in other text, and what they may look like there.
import { parseJson, stringsOf } from "../base/json";
import { CredentialsError, parseCredentials } from "../mesos/flags/credentials";

/** Anything shorter would match unrelated text. A declared secret is worth that risk from four characters on. */
export const shortest = 8;
const shortestDeclared = 4;

/** Longer data is not split into words, because it is a document. Docker tasks report `docker inspect` as data. */
const longestSplit = 2048;

/** More words than fit in this many characters are taken for a passphrase. */
const longestPhrase = 24;

const word = /^(?:[A-Za-z][a-z]{0,11}|[A-Z]{1,12})$/;
const pathPart = /^(?:[A-Za-z][a-z]{0,11}\d{0,2}|\d{0,5})$/;
const time = /^\d{4}-\d\d-\d\d[T ][\d:.]+(?:Z|[+-][\d:]+)?$/;
const address =
  /^(?:[a-z]+:\/\/|[a-z]+(?:\(\d+\))?@)?(?:(?:localhost|(?:\d{1,3}\.){3}\d{1,3})(?::\d{1,5})?,?)*/;
/** A value that only refers to our variables, as our remedies do. */
const references = /^(?:[a-z]+:\/\/)?(?:\$\{MESOS_MATRIX_\w+\}[:/]*)+$/;
/** Mesos' constants, the ids that it assigns, its sandboxes, and the media types of its APIs. */
const ofMesos =
  /^(?:(?:TASK|REASON|SOURCE|OPERATION)_[A-Z_]+$|[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}-[SO]?\d+$|(?:\/\S*)?\/(?:slaves|frameworks)\/[\da-f-]{36}-S?\d|application\/(?:json|x-protobuf|recordio)$)/;

/**
 * Whether a value is unusual enough that it cannot be in a log by coincidence. That rules out short values, single
 * words, numbers, times, IP addresses, paths made of words, and what Mesos itself prints.
 */
export function isDistinctive(value: string): boolean {
  if (value.length < shortest || word.test(value) || time.test(value) || ofMesos.test(value)) return false;
  if (!/\p{L}/u.test(value) && value.replace(/\D/g, "").length <= 13) return false;
  if (references.test(value)) return false;
  const path = value.replace(address, "");
  return !/^(?:\/|$)/.test(path) || !path.split(/[/._:-]/).every((part) => pathPart.test(part));
}

/** Whether a value could be a part of our own wording: a few ordinary words, a key or a file, or one of our names. */
export function mayBeOurWords(value: string): boolean {
  if (/^(?:mesos-matrix|MESOS_MATRIX_[A-Z_]+)$/.test(value)) return true;
  return value.length <= longestPhrase && value.split(/[ .]/).every((one) => word.test(one));
}

/** Returns the parts of a value that a program may print alone: lines, JSON strings and words that look generated. */
export function partsOf(value: string, isData: boolean): string[] {
  if (isData && value.length > longestSplit) return linesOf(value).filter((line) => /^[\w+/=-]+$/.test(line));
  const generated = value
    .split(/[\s"',;=&:@?{}[\]()\p{Cc}\uFFFD]+/u)
    .filter((part) => part.length >= 12 && /\d/.test(part) && /[a-z]/i.test(part));
  const json = jsonIn(value);
  return [...(json === undefined ? linesOf(value) : stringsOf(json)), ...generated];
}

/**
 * Returns a declared secret with its lines and the credentials in it, because a log may quote only part of it.
 * @param passwords those that its syntax shows
 */
export function declaredPartsOf(secret: string, passwords: readonly string[]): string[] {
  return [secret, ...linesOf(secret), ...credentialsOf(secret), ...passwords].filter(
    (part) => part.length >= shortestDeclared,
  );
}

/** Returns a value as it is, and as it appears in base64, a form, and UTF-8 that was read as Latin-1. */
export function formsOf(value: string): string[] {
  const bytes = Buffer.from(`\0\0${value}`);
  const forms = [value];
  // Base64 has three alignments. The characters at either end also depend on the neighbouring bytes.
  for (let before = 0; before < 3; before++) {
    const inner = bytes
      .toString("base64", 2 - before)
      .slice(Math.ceil((before * 4) / 3), Math.floor(((bytes.length - 2 + before) * 4) / 3));
    if (inner.length < shortest) continue;
    forms.push(inner);
    if (/[+/]/.test(inner)) forms.push(inner.replaceAll("+", "-").replaceAll("/", "_"));
  }
  if (!/[^\w.-]/.test(value)) return forms;
  // Escapes need no forms, because `readingsOf` undoes them.
  const spellings = [value, bytes.toString("latin1", 2)];
  return [...new Set([...forms, ...spellings, ...spellings.map((one) => one.replaceAll(" ", "+"))])];
}

export function xmlEscaped(text: string): string {
  return text
    .replaceAll("&", "&amp;")
    .replaceAll("<", "&lt;")
    .replaceAll(">", "&gt;")
    .replaceAll('"', "&quot;");
}

/** Parses text that is a JSON object or array. Returns undefined for any other text. */
export function jsonIn(text: string): object | undefined {
  if (!/^\s*(?:\{\s*"|\[\s*["{])/.test(text)) return undefined;
  return parseJson(text) as object | undefined;
}

/** A command line has no positions, so this list of words adds protection there. No promise depends on it. */
export const secretWord =
  "(?:secrets?|passw(?:or)?d|passphrase|[-_.](?:pass|pwd)|token|credentials?|authorization|cookie|signature|(?:api|access|private|secret)[-_]?key)";
export const secretNameEnd = new RegExp(`${secretWord}$`, "i");

/** Short lines are left out, because they are mostly brackets. */
function linesOf(text: string): string[] {
  return text
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line.length >= shortest);
}

function credentialsOf(secret: string): string[] {
  try {
    return parseCredentials(secret).map((credential) => credential.secret);
  } catch (error) {
    if (error instanceof CredentialsError) return [];
    throw error;
  }
}
