import { mkdirSync, readlinkSync, renameSync, rmSync, symlinkSync } from "node:fs";
import * as path from "node:path";
import { packageRoot, stateDir } from "./paths";
import { orUndefined } from "../base/errors";

/**
 * Links this package into the state folder, where a stack's commands look last (core/system/helper-command.ts). They need the
 * link if the Pulumi project does not have the package in its node_modules, as with an inline program or a dependency
 * of a dependency under pnpm.
 */
export function linkInstallation(): void {
  const link = path.join(stateDir(), "installation");
  if (orUndefined(() => readlinkSync(link)) === packageRoot) return;
  // Replace the link atomically, because another stack's commands may be using it.
  const draft = `${link}.${process.pid}`;
  mkdirSync(stateDir(), { recursive: true, mode: 0o700 });
  rmSync(draft, { force: true });
  symlinkSync(packageRoot, draft);
  renameSync(draft, link);
}
