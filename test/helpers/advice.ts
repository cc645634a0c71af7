// Tries the commands that our messages recommend. harness.ts does so for everything that a test's programs print.
import { existsSync } from "node:fs";
import * as path from "node:path";
import { CommanderError } from "commander";
import { verbs } from "../../core/base/advice";

/** Parses a command line without running it, and returns the CLI's complaint if it is rejected. */
export async function usageError(args: readonly string[]): Promise<CommanderError | undefined> {
  const { program } = await import("../../automation/cli/program.js");
  const root = program(() => Promise.resolve());
  const silent = { writeOut: () => undefined, writeErr: () => undefined, outputError: () => undefined };
  for (const command of [root, ...root.commands]) command.configureOutput(silent);
  try {
    await root.parseAsync(args, { from: "user" });
    return undefined;
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    return error.exitCode === 0 ? undefined : error;
  }
}

const word = /(?:'[^'\n]*'|\\'|[^\s'"`;,)]|,(?=\S))+/g;
const command = new RegExp(
  `(?<before>: +)?\\S*mesos-matrix (?:--backend \\S+ )?(?<line>(?:${verbs.join("|")})(?: ${word.source})*)`,
  "gm",
);

/**
 * Describes each command in a program's output that does not parse, or that its cluster refuses.
 * @param state the state folder of that program
 */
export async function badCommands(output: string, state: string): Promise<string[]> {
  const bad: string[] = [];
  for (const { 0: text, index, groups = {} } of output.matchAll(command)) {
    const args = (groups.line?.match(word) ?? []).map((one) => one.replaceAll(/'([^']*)'|\\(')/g, "$1$2"));
    // Only a line that ends with its command shows which words are arguments. commands.test.ts parses the others.
    const isWhole = groups.before !== undefined && /^$|^\n/.test(output.slice(index + text.length));
    const why = refusalOf(args, state) ?? (isWhole ? (await usageError(args))?.message : undefined);
    if (why !== undefined) bad.push(`mesos-matrix ${groups.line}: ${why}`);
  }
  return bad;
}

/** Reads the folders itself, so that it does not share a mistake with `advisedCluster`. */
function refusalOf([verb = "", name = "", ...options]: readonly string[], state: string): string | undefined {
  if (!["down", "upgrade"].includes(verb) || name === "" || options.includes("--without-state"))
    return undefined;
  const isIn = (folder: string): boolean => existsSync(path.join(state, folder, name));
  return isIn("programs") && !isIn("stacks") ? "the cluster belongs to a Pulumi program" : undefined;
}
