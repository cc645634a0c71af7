import { execFileSync } from "node:child_process";
import { mkdirSync } from "node:fs";
import * as path from "node:path";
import { backendUrl } from "../../core/launch/backend";
import { type Folder, root } from "./harness";
import { withEnv } from "./with-env";

/** Unpacks a released commit into the scratch folder, with its own packages, and returns its path. */
export function checkOut(commit: string, scratch: Folder): string {
  const tree = scratch.at("old");
  mkdirSync(tree);
  execFileSync("tar", ["-x", "-C", tree], {
    input: execFileSync("git", ["archive", commit], { cwd: root, maxBuffer: 2 ** 28 }),
  });
  const flags = ["--include=dev", "--ignore-scripts", "--prefer-offline", "--loglevel=error"];
  execFileSync("npm", ["ci", ...flags], { cwd: tree, timeout: 600_000 });
  return tree;
}

/**
 * Gives a test its own state folder. Releases before e4756e95 do not reserve a pinned host key while they plan, so
 * another test's `down` could delete its file as unused.
 */
export function withOwnState(scratch: Folder): Disposable {
  const state = scratch.at("state");
  const backend = path.join(state, "mesos-matrix", "pulumi");
  mkdirSync(backend, { recursive: true });
  return withEnv({ XDG_STATE_HOME: state, PULUMI_BACKEND_URL: backendUrl(backend) });
}
