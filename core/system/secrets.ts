import { readFileSync } from "node:fs";
import { exactText, saveAsUtf8 } from "../base/decode";
import { errorMessage, orUndefined, PreconditionError } from "../base/errors";
import { aclFinding } from "../config/flags/closed-acls";
import type { ClusterSpec, EnvValue, FileValue, SecretValue, TestSpec } from "../model/spec/spec";
import {
  credentialsFor,
  CredentialsError,
  hasSecretsInBase64,
  readsCredentials,
} from "../mesos/flags/credentials";
import { credentialsIn } from "../mesos/flags/flag-files";
import type { FlagFile } from "../plan/containers/user-flags";
import { contentsOf, secretVariables, type Content } from "../plan/contents";
import { isDistinctive } from "../redaction/values";

/** The contents of secrets and files, keyed by their names in the plan. */
type Texts = Record<"secrets" | "files", Record<string, string>>;

/** Reads secrets and files. @throws PreconditionError with a line for each problem */
export function readContents(contents: readonly Content[]): Texts {
  const texts: Texts = { secrets: {}, files: {} };
  const problems = new Map<string, string>();
  for (const content of contents) {
    try {
      texts[content.secret ? "secrets" : "files"][content.name] = textOf(content);
    } catch (error) {
      if (!(error instanceof PreconditionError)) throw error;
      // Masters, agents and cells often use the same file or variable, so report each problem only once.
      const problem = error.message.slice(content.name.length);
      if (!problems.has(problem)) problems.set(problem, error.message);
    }
  }
  if (problems.size > 0) throw new PreconditionError([...problems.values()].join("\n"));
  return texts;
}

/** Returns all the secrets to redact from a cell's output. @throws PreconditionError if a secret is missing */
export function cellSecrets(cluster: ClusterSpec, test: TestSpec): string[] {
  const contents = [...contentsOf(cluster), ...secretVariables(test.env, "test")];
  const { secrets } = readContents(contents.filter(({ kind, secret }) => secret && kind !== "private"));
  // A test inherits the passphrase, which opens all of a stack's secrets.
  const passphrases = [process.env.PULUMI_CONFIG_PASSPHRASE ?? ""].filter(isDistinctive);
  return [
    ...Object.values(secrets),
    ...mountedSecrets(cluster),
    ...generatedSecrets(cluster),
    ...passphrases,
  ];
}

/** Reads Compose's secret files, except those that no log would quote, such as a key store. */
function mountedSecrets({ containers = [] }: ClusterSpec): string[] {
  return containers
    .flatMap(({ mounts = [] }) => mounts.filter(({ isSecret }) => isSecret))
    .flatMap(({ source }) => orUndefined(() => fileText(source, source).trim()) ?? []);
}

/** Returns the generated passwords of a planned cluster, also in the form that an Authorization header has. */
export function generatedSecrets({ passwords = {} }: Pick<ClusterSpec, "passwords">): string[] {
  return Object.entries(passwords).flatMap(([principal, password]) => [
    password,
    Buffer.from(`${principal}:${password}`).toString("base64"),
  ]);
}

/** Returns a setting's value, reading it from its source if it is a secret. The caller must not print the result. */
export function plainValue(value: EnvValue, where: string): string {
  return typeof value === "string" ? value : secretValue(value, where);
}

function textOf(content: Content): string {
  if (content.kind === "variable") return secretValue(content.source, content.name);
  if (content.kind === "file") return sourceText(content.source, content.name);
  if (content.kind === "mesos-flag") return mesosText(content);
  const { source, name } = content;
  const text = "secret" in source ? secretValue(source, name) : fileText(source.file, name);
  // Strip a secret's trailing newline, because Marathon reads the file verbatim.
  return content.secret ? text.replace(/\r?\n$/, "") : text;
}

/**
 * Converts a credentials file to the format that this Mesos version reads. Other files are returned
 * unchanged.
 */
function mesosText({ name, flag, isVariable, role, version, source }: FlagFile): string {
  const text = isVariable && "secret" in source ? secretValue(source, name) : sourceText(source, name);
  if (flag === "acls") {
    const finding = aclFinding(role, version, text);
    if (finding !== undefined)
      throw new PreconditionError(`${name}: ${finding.message}\n  ${finding.remedy}`);
  }
  const count = credentialsIn(flag);
  if (count === undefined) return text;
  // A variable may hold Mesos' own JSON, whose secrets can be missing, or already in base64.
  const isUsable = isVariable && readsCredentials(version, count, text);
  if (isUsable && hasSecretsInBase64(version) && text.trimStart().startsWith("{")) return text;
  try {
    return credentialsFor(version, count, text);
  } catch (error) {
    if (!(error instanceof CredentialsError)) throw error;
    if (isUsable) return text;
    const remedy =
      'write {"credentials": [{"principal": ..., "secret": ...}]}, or lines of a principal and a secret';
    throw new PreconditionError(`${name}: ${error.message}\n  ${remedy}`, { cause: error });
  }
}

function sourceText(source: FileValue | SecretValue, where: string): string {
  if ("file" in source) return fileText(source.file, where);
  return "file" in source.secret ? fileText(source.secret.file, where) : secretValue(source, where);
}

function fileText(file: string, where: string): string {
  let text: string | undefined;
  try {
    text = exactText(readFileSync(file));
  } catch (error) {
    const why = errorMessage(error);
    throw new PreconditionError(`${where}: the file ${file} cannot be read (${why})`, { cause: error });
  }
  if (text === undefined)
    throw new PreconditionError(`${where}: the file ${file} is not UTF-8 text\n  ${saveAsUtf8}`);
  return text;
}

function secretValue({ secret }: SecretValue, where: string): string {
  if ("value" in secret) return secret.value;
  if ("env" in secret) {
    const value = process.env[secret.env];
    if (value !== undefined && value !== "") return value;
    throw new PreconditionError(
      `${where}: the environment variable ${secret.env} is not set\n  export it first`,
    );
  }
  return secretInFile(secret.file, where);
}

/** Reads a file that is one secret. Editors add line breaks at the end, but a space there may or may not be meant. */
function secretInFile(file: string, where: string): string {
  const value = fileText(file, where).replace(/[\r\n]\s*$/, "");
  if (value === "")
    throw new PreconditionError(`${where}: the file ${file} is empty\n  write the secret into it`);
  if (/\s$/.test(value))
    throw new PreconditionError(
      `${where}: the secret in ${file} ends with a space\n  remove the space, or use { secret: { env: NAME } } if it is part of the secret`,
    );
  return value;
}
