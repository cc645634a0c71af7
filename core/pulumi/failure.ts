// Turns Pulumi's failures into short messages, and a failed read into an `Unknown` answer.
import { stripVTControlCharacters } from "node:util";
import { PreconditionError } from "../base/errors";
import { backendText, withoutPassword } from "./backend-choice";
import { failureMessage } from "../connection/failure";

/** The answer to a question that could not be answered. `why` ends with a remedy. */
export interface Unknown {
  readonly kind: "unknown";
  readonly why: string;
}

/** The details of a failed Pulumi CLI run, as the SDK stores them in a CommandError's `commandResult`. */
interface CommandResult {
  readonly stderr: string;
  /** The error of the child process. */
  readonly err?: { readonly stdout?: string; readonly stderr?: string; readonly signal?: string | undefined };
}

const maxLines = 12;

export const unfinishedText = "the Pulumi program stopped before its end; run the command again";

/** Remedies for errors that users can cause. The first match wins. */
const remedies: readonly (readonly [RegExp, string])[] = [
  [
    /incorrect passphrase/,
    "set PULUMI_CONFIG_PASSPHRASE or PULUMI_CONFIG_PASSPHRASE_FILE to the passphrase that the stack was created with",
  ],
  [/passphrase/i, "check PULUMI_CONFIG_PASSPHRASE and PULUMI_CONFIG_PASSPHRASE_FILE"],
  [
    /unable to open|parsing the provided URL|problem logging in|PULUMI_ACCESS_TOKEN|state in files only/,
    "check --backend and PULUMI_BACKEND_URL",
  ],
];

/**
 * Replaces a CommandError's message with just Pulumi's error lines, without changing the error's class. The
 * original message is too long: it includes the exit code, the command line and two copies of the output.
 */
export function shortened<Failure>(error: Failure, args: readonly string[]): Failure {
  const verb = args.slice(0, args[0] === "stack" ? 2 : 1).join(" ");
  const result = resultOf(error);
  if (result !== undefined) (error as Error).message = withoutPassword(failureText(verb, result));
  return error;
}

/** Whether Pulumi did not begin: it is missing, the stack is locked, or the passphrase is wrong. */
export function isRefusal(error: unknown): boolean {
  return (
    error instanceof PreconditionError ||
    (error instanceof Error && error.message.includes("incorrect passphrase"))
  );
}

export function isPulumiFailure(error: unknown): error is Error {
  return resultOf(error) !== undefined;
}

/** The first error that Pulumi printed, or an empty string. */
export function reasonOf(error: unknown): string {
  return /^error: (.*(?:\n\s+\S.*)?)/m.exec(resultOf(error)?.stderr ?? "")?.[1] ?? "";
}

/** Everything that Pulumi printed before it failed. */
export function fullOutput(error: Error): string {
  return resultOf(error)?.stderr ?? error.message;
}

/**
 * For a caller that cannot go on without an answer. What could not be read must never count as absent.
 * @throws PreconditionError if the answer is unknown
 */
export function requireKnown<Answer extends { readonly kind: string }>(
  answer: Answer,
): Exclude<Answer, Unknown> {
  if (answer.kind === "unknown") throw new PreconditionError((answer as Answer & Unknown).why);
  return answer as Exclude<Answer, Unknown>;
}

export function unreadable(what: string, url: string | undefined, error: unknown): Unknown {
  const where = url === undefined ? "" : ` in ${backendText(url)}`;
  const lines = [
    `cannot read ${what}${where}: ${withoutPassword(reasonOf(error) || failureMessage(error))}`,
    "check your login and connection, or check --backend and PULUMI_BACKEND_URL",
  ];
  return { kind: "unknown", why: lines.join("\n") };
}

const warned = new Set<string>();

/** Tells the user, once, what could not be read and what happens instead. */
export function warnOf({ why }: Pick<Unknown, "why">, instead: string): void {
  const text = `warning: ${why.split("\n")[0] ?? ""}\n${instead}\n`;
  if (!warned.has(text)) process.stderr.write(text);
  warned.add(text);
}

function resultOf(error: unknown): CommandResult | undefined {
  return error instanceof Error ? (error as { commandResult?: CommandResult }).commandResult : undefined;
}

function failureText(verb: string, { stderr, err = { stderr } }: CommandResult): string {
  if (err.signal !== undefined) return `pulumi ${verb} was killed by ${err.signal}`;
  const output = stripVTControlCharacters(`${err.stdout ?? ""}\n${err.stderr ?? stderr}`);
  const panic = /^(?:panic|fatal error): .*/m.exec(output)?.[0];
  const lines = panic === undefined ? errorLines(output) : [panic];
  const text = lines.length > 0 ? lines.join("\n") : (output.trim().split("\n").at(-1) ?? "");
  const remedy = remedies.find(([pattern]) => pattern.test(text))?.[1];
  const failed = `pulumi ${verb} failed${text === "" ? " without a message" : `: ${text}`}`;
  return remedy === undefined ? failed : `${failed}\n${remedy}`;
}

/** Extracts the `error:` paragraphs from Pulumi's output, leaving out the progress lines and the summary. */
function errorLines(output: string): string[] {
  const paragraphs = output.match(/^ *error: .*(?:\n(?! *(?:error|warning): ).*\S.*)*/gm) ?? [];
  const lines = paragraphs
    .flatMap((paragraph) => readableDiagnostic(paragraph).split("\n"))
    .map((line) => line.trim())
    .filter((line) => !/^(?:at \S.*:\d+:\d+\)?|at .*\(<anonymous>\))$/.test(line));
  const informative = lines.filter((line) => !isSummary(line));
  return [...new Set(informative.length > 0 ? informative : lines)].slice(0, maxLines);
}

/** Whether the text is a generic error, such as "update failed", that only matters if there is no other. */
export function isSummary(text: string): boolean {
  return /^(?:update|preview|destroy|refresh) failed$/.test(text) || text.includes(unfinishedText);
}

/** Strips the wrapping that Pulumi and the Terraform bridge put around a provider's error. */
export function readableDiagnostic(text: string): string {
  return text
    .replace(/^\s*error:\s+/, "")
    .replace(/^(?:\w+ urn:pulumi:\S+: )?\d+ errors? occurred:\s+/, "")
    .replaceAll(/^\s*\* /gm, "")
    .replaceAll(/^\s*sdk-v2\/\S+\.go:\d+: (?:sdk\.helper_schema: )?/gm, "")
    .replaceAll(/: provider=\S+@\S*$/gm, "")
    .trim();
}
