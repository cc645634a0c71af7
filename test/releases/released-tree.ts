import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import * as path from "node:path";
import { root, type Scratch } from "../e2e/harness";

/** Unpacks a released commit into the scratch folder, with this checkout's packages, and returns its path. */
export function checkOut(commit: string, scratch: Scratch): string {
  const tree = path.join(scratch.path, "old");
  mkdirSync(tree);
  execFileSync("tar", ["-x", "-C", tree], {
    input: execFileSync("git", ["archive", commit], { cwd: root, maxBuffer: 2 ** 28 }),
  });
  execFileSync("cp", ["-a", path.join(root, "node_modules"), tree]);
  return tree;
}
