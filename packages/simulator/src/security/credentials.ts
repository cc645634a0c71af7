import { readFileSync, statSync } from "node:fs";
import {
  hasSecretsInBase64,
  readsTextCredentials,
  type Credential,
} from "../../../../core/mesos/flags/credentials";
import { FatalError } from "../fatal";
import type { Log } from "../log";
import { isObject, type Json } from "../wire/json";

/** Flags that name a file of credentials. */
type FileFlag = "credentials" | "credential" | "http_credentials";

/**
 * The credentials in a file, read by the rules of the version: JSON, and where it is none lines of `principal secret` until
 * 1.10. Throws {@link FatalError} where Mesos exits; no message quotes the file. Source: src/credentials/credentials.hpp.
 */
export function readCredentials(
  tag: string,
  flag: Exclude<FileFlag, "credential">,
  file: string,
  log: Log,
): readonly Credential[] {
  const text = contentOf("credentials", flag, file, log);
  if (text === "") throw new FatalError(`Credentials file must contain at least one credential${see(flag)}`);
  return parsed(tag, flag, text, (json) => {
    const listed = isObject(json) ? (json.credentials ?? []) : undefined;
    return Array.isArray(listed) ? listed.map((one: Json) => credentialOf(tag, one)) : undefined;
  });
}

/** The one credential of an agent, from a file. Throws {@link FatalError} where Mesos exits. */
export function readCredential(tag: string, file: string, log: Log): Credential {
  const text = contentOf("credential", "credential", file, log);
  if (text === "") throw new FatalError(`Empty credential file '${file}'${see("credential")}`);
  const [first, ...more] = parsed(tag, "credential", text, (json) => [credentialOf(tag, json)]);
  if (first !== undefined && more.length === 0) return first;
  throw new FatalError(`Expecting only one credential${see("credential")}`);
}

function contentOf(what: string, flag: FileFlag, file: string, log: Log): string {
  const path = file.replace(/^file:\/\//, "");
  try {
    if ((statSync(path).mode & 0o007) !== 0) {
      log(`Permissions on ${what} file '${path}' are too open: others may read or change it`, "W");
    }
    return readFileSync(path, "utf8");
  } catch (cause) {
    const why = cause instanceof Error ? cause.message : String(cause);
    throw new FatalError(`Failed to read ${what} file '${path}': ${why}${see(flag)}`, { cause });
  }
}

function parsed(
  tag: string,
  flag: FileFlag,
  text: string,
  read: (json: Json) => readonly (Credential | undefined)[] | undefined,
): readonly Credential[] {
  const json = jsonOf(text);
  const found = json === undefined ? undefined : read(json);
  if (found?.every((one) => one !== undefined) === true) return found;
  if (readsTextCredentials(tag)) return textLines(flag, text);
  const why = json === undefined ? "Invalid json format" : `Failed to parse ${flag.replace("http_", "")}`;
  throw new FatalError(`${why}${see(flag)}`);
}

function textLines(flag: FileFlag, text: string): readonly Credential[] {
  return text
    .split("\n")
    .filter((line) => line !== "")
    .map((line, i) => {
      const [principal, secret, ...more] = line.split(" ").filter((word) => word !== "");
      if (principal !== undefined && secret !== undefined && more.length === 0) return { principal, secret };
      throw new FatalError(`Invalid credential format at line ${i + 1}${see(flag)}`);
    });
}

function credentialOf(tag: string, json: Json): Credential | undefined {
  if (!isObject(json)) return undefined;
  const { principal, secret = "" } = json;
  if (typeof principal !== "string" || typeof secret !== "string") return undefined;
  if (!hasSecretsInBase64(tag)) return { principal, secret };
  if (!/^[A-Za-z0-9+/]*={0,2}$/.test(secret)) return undefined;
  return { principal, secret: Buffer.from(secret, "base64").toString() };
}

function jsonOf(text: string): Json | undefined {
  try {
    return JSON.parse(text) as Json;
  } catch {
    // The parser's own message would quote the text.
    return undefined;
  }
}

function see(flag: FileFlag): string {
  return ` (see --${flag} flag)`;
}
