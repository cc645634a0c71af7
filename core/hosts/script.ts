import { readFileSync } from "node:fs";
import * as path from "node:path";
import { shellVariables } from "../base/shell";

/** The name of a script in core/hosts/scripts. */
export type ScriptName =
  | "check"
  | "firewall"
  | "prepare"
  | "reachable"
  | "reboot"
  | "rebooted"
  | "started"
  | "startup";

/** The build does not copy the scripts to dist/, so they are read from the source tree. */
const folder = path.join(__dirname, "..", "..", "..", "core", "hosts", "scripts");

/** Builds a shell script that consists of the variable assignments followed by the named scripts. */
export function script(
  names: readonly [ScriptName, ...ScriptName[]],
  variables: Readonly<Record<string, string>>,
): string {
  const texts = names.map((name) => readFileSync(path.join(folder, `${name}.sh`), "utf8"));
  return shellVariables(variables) + texts.join("");
}

/** Returns a command that runs the script on stdin as the login user, with `words` as its arguments. */
export function asUser(...words: string[]): string {
  return ["sh", "-s", ...words].join(" ");
}

/** Returns a command that runs the script on stdin as root, using sudo if necessary. */
export function asRoot(...words: string[]): string {
  const shell = asUser(...words);
  return `if [ "$(id -u)" = 0 ]; then ${shell}; else sudo -n ${shell}; fi`;
}

/** A shell argument that expands on the host to the port that sshd listens on, taken from `SSH_CONNECTION`. */
export const sshPort = '"${SSH_CONNECTION##* }"';
