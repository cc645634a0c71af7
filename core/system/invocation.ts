// Finds out how the user starts our programs, so that the commands in our messages can be pasted.
import { existsSync, realpathSync } from "node:fs";
import * as path from "node:path";
import { advisedCli, asTyped } from "../base/advice";
import { shellWord } from "../base/shell";
import { packageRoot } from "./paths";

let backend: string | undefined;

/** Makes the commands in our messages repeat the `--backend` of this one. */
export function repeatBackend(url: string): void {
  backend = url;
}

/** Rewrites the commands in a message for the user's shell. Call it only for text that is printed, and not stored. */
export function forThisShell(message: string): string {
  return message.includes(advisedCli) ? asTyped(message, { cli: typedCli(), backend }) : message;
}

/** Throws an error on to a user's script, which will print its message or its stack. */
export function rethrowForThisShell(error: unknown): never {
  if (error instanceof Error && forThisShell(error.message) !== error.message)
    Object.assign(error, { stack: forThisShell(error.stack ?? ""), message: forThisShell(error.message) });
  throw error;
}

/** The shell text that starts the clone's `bin/pulumi`. The npm package has none. */
export function typedPulumi(): string | undefined {
  return existsSync(path.join(packageRoot, "bin", "pulumi")) ? typedLauncher("pulumi") : undefined;
}

function typedCli(): string {
  // A clone's bin/mesos-matrix sets this. A script or a Pulumi program has to search.
  const { MESOS_MATRIX_TYPED: typed } = process.env;
  if (typed !== undefined) return shellWord(typed);
  const [project = "", installed] = packageRoot.split(`${path.sep}node_modules${path.sep}`);
  const hasNpx = installed !== undefined && !path.relative(project, process.cwd()).startsWith("..");
  return hasNpx && !isOnPath("mesos-matrix") ? "npx mesos-matrix" : typedLauncher("mesos-matrix");
}

function typedLauncher(name: string): string {
  if (isOnPath(name)) return name;
  return shellWord(path.join(process.cwd() === packageRoot ? "" : packageRoot, "bin", name));
}

function isOnPath(name: string): boolean {
  // npm adds the folders in node_modules only for the program that it starts.
  const folders = (process.env.PATH ?? "")
    .split(path.delimiter)
    .filter((one) => !one.includes("node_modules"));
  const first = folders.map((folder) => path.join(folder, name)).find(existsSync);
  return first !== undefined && realpathSync(first) === path.join(packageRoot, "bin", name);
}
