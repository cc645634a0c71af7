import { existsSync, readdirSync, realpathSync, rmSync, statfsSync, statSync } from "node:fs";
import { rm } from "node:fs/promises";
import { basename, dirname, join, sep } from "node:path";
import type { FoundSandbox } from "../garbage";
import type { OldSandbox } from "../model";
import { removeEmpty, sandboxPath } from "./sandbox";

/** The sandboxes of executors that have ended, on the disk. */
export class OldSandboxes {
  private last: Promise<unknown> = Promise.resolve();

  constructor(private readonly workDir: string) {}

  /** Every sandbox that there is. */
  find(): FoundSandbox[] {
    const slaves = join(this.workDir, "slaves");
    return foldersIn(slaves).flatMap((agentId) => {
      const frameworks = join(slaves, agentId, "frameworks");
      return foldersIn(frameworks).flatMap((frameworkId) => {
        const executors = join(frameworks, frameworkId, "executors");
        return foldersIn(executors).flatMap((id) => {
          const runs = join(executors, id, "runs");
          return foldersIn(runs).map((containerId) => {
            const modifiedAt = statSync(join(runs, containerId)).mtimeMs;
            return { agentId, frameworkId, id, containerId, modifiedAt };
          });
        });
      });
    });
  }

  /**
   * Removes a sandbox once those before it are gone, and the folders of its executor and framework with the last one in them.
   * Resolves to how many of the three went. What is linked into it, such as a persistent volume, stays.
   */
  remove(sandbox: OldSandbox): Promise<number> {
    const removed = this.last.then(() => this.removeNow(sandbox));
    this.last = removed.catch(() => undefined);
    return removed;
  }

  /** How much of the disk is taken, from 0 to 1; undefined where that cannot be told. Source: fs::usage in 3rdparty/stout. */
  diskShare(): number | undefined {
    try {
      const { blocks, bfree } = statfsSync(this.workDir);
      return (blocks - bfree) / blocks;
    } catch {
      return undefined;
    }
  }

  private async removeNow(sandbox: OldSandbox): Promise<number> {
    const asked = sandboxPath(this.workDir, sandbox.agentId, sandbox);
    if (!existsSync(asked)) return 0;
    const frameworks = realpathSync(join(this.workDir, "slaves", sandbox.agentId, "frameworks"));
    const path = join(realpathSync(dirname(asked)), basename(asked));
    if (!path.startsWith(`${frameworks}${sep}`)) throw new Error(`'${path}' is not below '${frameworks}'`);
    await rm(path, { recursive: true });
    const runs = dirname(path);
    if (readdirSync(runs).every((name) => name === "latest")) rmSync(join(runs, "latest"), { force: true });
    return 1 + Math.floor(removeEmpty(runs, frameworks) / 2);
  }
}

/** Names of the folders in a folder, without links to any. */
function foldersIn(path: string): string[] {
  if (!existsSync(path)) return [];
  return readdirSync(path, { withFileTypes: true }).flatMap((one) => (one.isDirectory() ? [one.name] : []));
}
