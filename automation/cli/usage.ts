// Turns the parser's complaints about a command line into advice.
import * as path from "node:path";
import type { Command } from "commander";
import { advise, type Verb } from "../../core/base/advice";
import { list, oneOf, printable } from "../../core/base/text";
import { show } from "../../core/config/problems/fault";
import { withoutPassword } from "../../core/pulumi/backend-url";
import { exampleOf } from "./help";

/** What the user may have meant by an argument that they left out. */
export interface Candidates {
  /** The clusters that this machine knows. */
  clusters(): readonly string[];
  /** The matrix and cluster files in the working directory. */
  files(): readonly { readonly name: string; readonly kind: string }[];
}

/**
 * Returns the advice to print below a usage error, if we have any.
 * @param given the whole command line
 */
export function usageRemedy(
  error: string,
  command: Command,
  given: readonly string[],
  candidates: Candidates,
): string | undefined {
  const verb = command.name();
  if (verb === "down" && error.startsWith("error: unknown option '--all'"))
    return `remove each cluster by its name; to see the names: ${advise("ls")}`;
  if (verb === "run" && /^error: unknown option '--mesos\b/.test(error))
    return "the versions are in the file; to run one of them, write --only mesos=VERSION";
  const bare = command.options.find(({ flags }) =>
    error.startsWith(`error: option '${flags}' argument missing`),
  );
  if (bare !== undefined)
    return bare.argChoices === undefined
      ? `--${bare.name()}: ${bare.description}`
      : `add ${oneOf(bare.argChoices)} after it`;
  const unnamed = error.startsWith("error: required option") ? unnamedValues(command) : undefined;
  if (unnamed !== undefined) return unnamed;
  if (!/^error: (?:missing required argument|too many arguments|required option)/.test(error))
    return undefined;
  const values = error.includes("missing required argument") ? leftOut(command, candidates) : [];
  // `down` and `upgrade` refuse some clusters, and must not act on a guess.
  if (values.length === 0 || verb === "down" || verb === "upgrade") return `for example: ${exampleOf(verb)}`;
  const rest = given.toSpliced(given.indexOf(verb), 1).map(withoutPassword);
  return values
    .slice(0, 3)
    .map((first) => printable(advise(verb as Exclude<Verb, "down" | "upgrade">, first, ...rest)))
    .map((guess, i) => `${i === 0 ? "you may mean" : "or"}: ${guess}`)
    .join("\n");
}

/** Names the required options, if their values were given as arguments. */
function unnamedValues(command: Command): string | undefined {
  const values = command.args.slice(command.registeredArguments.length).map(printable);
  const missing = command.options.filter(
    (option) => option.mandatory && command.getOptionValue(option.attributeName()) === undefined,
  );
  if (values.length !== missing.length || values.some((value) => value.startsWith("-"))) return undefined;
  return `put ${list(missing.map((option, i) => `--${option.name()} before ${values[i] ?? ""}`))}`;
}

/** Returns the possible values of the first argument, if that is the only one that is missing. */
function leftOut(command: Command, candidates: Candidates): readonly string[] {
  const wanted = command.registeredArguments.filter(({ required }) => required);
  if (command.args.length !== wanted.length - 1) return [];
  if (wanted[0]?.name() === "name") {
    const names = candidates.clusters();
    return names.includes(command.args[0] ?? "") ? [] : names;
  }
  if (wanted[0]?.name() !== "file") return [];
  const takesAnyFile = ["check", "plan"].includes(command.name());
  const files = candidates
    .files()
    .flatMap(({ name, kind }) => (takesAnyFile || kind === "Matrix" ? name : []));
  return files.includes("matrix.yaml") && !takesAnyFile ? ["matrix.yaml"] : files;
}

/** How each command takes a version of Mesos. */
const versionOptions: Readonly<Record<string, string>> = {
  up: "--mesos ",
  lend: "--mesos ",
  upgrade: "--to ",
  run: "--only mesos=",
};

/** Explains a `--version` that is followed by a version of Mesos. It would print ours, and exit with 0. */
export function misusedVersion(given: readonly string[]): string | undefined {
  const own = given.includes("--") ? given.slice(0, given.indexOf("--")) : given;
  const version = own.includes("--version") ? own[own.indexOf("--version") + 1] : undefined;
  const [, option] = Object.entries(versionOptions).find(([verb]) => own.includes(verb)) ?? [];
  if (version === undefined || option === undefined || !/^v?\d[\w.-]*$/.test(version)) return undefined;
  return `error: --version prints our own version, and takes no value\nwrite ${option}${version} instead`;
}

/**
 * Explains a file that was given in place of a cluster's name.
 * @param fileOf returns the file from which a cluster was created
 */
export function fileForName(
  text: string,
  clusters: readonly string[],
  fileOf: (cluster: string) => string | undefined,
): { message: string; remedy: string } {
  const name = clusters.find((cluster) => fileOf(cluster) === path.resolve(text));
  return {
    message: `${show(text)} is a file, but this command takes the name of a cluster`,
    remedy: name === undefined ? `to see the names: ${advise("ls")}` : `write ${name}`,
  };
}
