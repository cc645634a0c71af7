import { existsSync } from "node:fs";
import * as path from "node:path";
import { shellWord } from "../base/shell";
import { packageRoot } from "./paths";

const script = path.join("packages", "toolchain", "setup.js");

/** The npm package does not contain the set-up. */
export function hasSetUp(): boolean {
  return existsSync(path.join(packageRoot, script));
}

/**
 * The command that runs the set-up from a folder, which is usually the user's project and not our clone. It is
 * empty if there is no set-up.
 */
export function setUpCommand(from = process.cwd()): string {
  if (!hasSetUp()) return "";
  return `node ${from === packageRoot ? script : shellWord(path.join(packageRoot, script))}`;
}
