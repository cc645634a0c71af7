import { redaction } from "../../../engine/redact";
import type { Json } from "../message";

const hidden = "[secret]";

/** How the names of headers, fields, variables and parameters end whose values are credentials. */
const secretWord =
  "(?:secrets?|passw(?:or)?d|passphrase|[-_.](?:pass|pwd)|token|credentials?|authorization|cookie|signature|(?:api|access|private|secret)[-_]?key)";
const secretName = new RegExp(`${secretWord}$`, "i");
const secretFlag = new RegExp(String.raw`^-[\w.-]{0,64}${secretWord}$`, "i");

/** The fields of a Credential or a Secret that only say which one it is. */
const harmless: ReadonlySet<string> = new Set(["type", "principal", "reference"]);

/** Matches a URL's password, or a user without one, which is how hosts of git repositories take a token. */
const urlPassword = /(:\/\/[^\s/:@]*:)[^\s/]+@|(https?:\/\/)[^\s/:@]+@/g;
/** The text that precedes a credential in a command, a query or a list of variables. */
const introductions = [
  `${secretWord}=`,
  String.raw`(?<![\w-])-[\w.-]{0,64}${secretWord} +(?!-)`,
  "authorization: *(?:basic|bearer|token) +",
  String.raw`${secretWord}",\s*"value":\s*`,
];
const introduced = new RegExp(
  String.raw`(${introductions.join("|")})(?:\\?"(?:[^"\\]|\\.)*"?|'[^']*'?|[^\s&"']+)`,
  "gi",
);
/** Matches `"name": "value"` in text that is not valid JSON, even if the text ends within the value. */
const quotedField = /(["']([\w.-]{1,64})["']\s*:\s*)(?:"(?:[^"\\]|\\.)*"?|'[^']*'?)/g;

/** Matches JSON text without escapes that any of the rules above and below could apply to. */
const suspicious = /secret|pass|pwd|token|credential|auth|cookie|signature|key|data|:\/\/|near: /i;

/** Removes credentials and the given secret values from what was on the wire. */
export class Secrets {
  readonly #declared: (text: string) => string;
  readonly #labels = new Map<string, string>();

  constructor(secrets: readonly string[]) {
    const forms = secrets.flatMap((secret) => [
      secret,
      JSON.stringify(secret).slice(1, -1),
      encodeURIComponent(Buffer.from(secret).toString()),
      new URLSearchParams({ "": secret }).toString().slice(1),
      ...(secret.length < 4 ? [] : [Buffer.from(secret).toString("base64").replace(/=+$/, "")]),
    ]);
    this.#declared = redaction(forms);
  }

  /** The same as `text`, for the few values that most messages repeat: types, paths and framework ids. */
  label(text: string): string {
    let clean = this.#labels.get(text);
    if (clean === undefined) {
      if (this.#labels.size >= 1000) this.#labels.clear();
      this.#labels.set(text, (clean = this.text(text)));
    }
    return clean;
  }

  text(text: string): string {
    let clean = this.#declared(text);
    if (clean.includes("://")) clean = clean.replace(urlPassword, `$1$2${hidden}@`);
    if (/[= :]/.test(clean)) clean = clean.replace(introduced, `$1${hidden}`);
    if (!clean.includes(":")) return clean;
    // Mesos' error for invalid JSON quotes the input from an arbitrary point on.
    clean = clean.replace(/(syntax error at line \d+ near: ).+/, `$1${hidden}`);
    return clean.replace(quotedField, (all, start: string, name: string) =>
      secretName.test(name) || name === "data" || name === "auth" ? `${start}"${hidden}"` : all,
    );
  }

  headers(headers: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
    let all = "";
    for (const name in headers) all += `${name}\n${headers[name] ?? ""}\n`;
    if (this.#isClean(all)) return headers;
    return Object.fromEntries(
      Object.entries(headers).map(([name, value]) => [
        name,
        secretName.test(name) ? hidden : this.text(value),
      ]),
    );
  }

  /** @param source the JSON text that the value was parsed from, if there is one */
  json(value: Json, source: string = JSON.stringify(value)): Json {
    return this.#isClean(source) ? value : this.#clean(value, "", false);
  }

  /** Nearly all messages pass this check, which is much cheaper than visiting each field. */
  #isClean(text: string): boolean {
    // Escapes may hide a declared value. As a one-character alternative, they would more than double the pattern's cost.
    return !text.includes("\\") && !suspicious.test(text) && this.#declared(text) === text;
  }

  /** @param name the name of the field that holds the value */
  #clean(value: Json, name: string, isSecret: boolean): Json {
    if (typeof value === "string")
      return isSecret || this.#isEncoded(name, value) ? hidden : this.text(value);
    if (typeof value === "number")
      return isSecret || this.#declared(String(value)) === hidden ? hidden : value;
    if (typeof value !== "object" || value === null) return value;
    if (Array.isArray(value))
      return value.map((item: Json, i) =>
        this.#clean(item, name, isSecret || isFlagValue(value[i - 1], item)),
      );
    const fields = value as Readonly<Record<string, Json | undefined>>;
    const label = fields.name ?? fields.key;
    const clean: Record<string, Json> = {};
    for (const key of Object.keys(fields)) {
      const field = fields[key];
      if (field === undefined) continue;
      const hides = isSecret
        ? !harmless.has(key)
        : isSecretName(key) ||
          // `value.data` is the content of a Secret, whatever the field that holds the Secret is called.
          (name === "value" && key === "data") ||
          (key === "value" && typeof label === "string" && isSecretName(label));
      clean[/^[a-z][a-z_]*$/.test(key) ? key : this.text(key)] = this.#clean(field, key, hides);
    }
    return clean;
  }

  /** Whether a bytes field has a secret inside its base64. */
  #isEncoded(name: string, value: string): boolean {
    if (name !== "data") return false;
    const decoded = Buffer.from(value, "base64").toString();
    return this.text(decoded) !== decoded;
  }
}

function isSecretName(name: string): boolean {
  return name.length > 4 && secretName.test(name);
}

function isFlagValue(previous: unknown, item: Json): boolean {
  return (
    typeof previous === "string" &&
    typeof item === "string" &&
    secretFlag.test(previous) &&
    !item.startsWith("-")
  );
}
