// This module reads and deletes the files of Pulumi's file backend directly, which is faster than calling
// Pulumi. docs/contributing/outside-services.md lists what this saves.
import { existsSync, readFileSync, rmSync } from "node:fs";
import * as path from "node:path";
import { launchScript } from "../../system/launch";
import type { StackState } from "./state";

/** The project name in Pulumi.yaml, shared by the stacks of `pulumi up` and of the CLI. */
export const project = "mesos-matrix";

/** Returns the backend's folder, or undefined if the backend is not a local folder. */
function backendFolder(): string | undefined {
  const folder = launchScript("backend").folderOf(process.env.PULUMI_BACKEND_URL ?? "");
  return folder === undefined ? undefined : path.join(folder, ".pulumi");
}

function stateFile(folder: string, stack: string): string {
  return path.join(folder, "stacks", project, `${stack}.json`);
}

/** The folder that holds a stack's lock files. Source: pulumi/pkg/backend/diy/lock.go. */
export function lockFolder(stack: string): string | undefined {
  const folder = backendFolder();
  return folder === undefined ? undefined : path.join(folder, "locks", "organization", project, stack);
}

/**
 * Whether the stack exists. Undefined if the backend is not a local folder, in which case only Pulumi can
 * tell.
 */
export function isKnown(stack: string): boolean | undefined {
  const folder = backendFolder();
  return folder === undefined ? undefined : existsSync(stateFile(folder, stack));
}

/** Whether a file backend has no state of the stack, also not compressed or in the layout that predates projects. */
export function isAbsent(stack: string): boolean {
  const folder = backendFolder();
  if (folder === undefined) return false;
  const files = [stateFile(folder, stack), path.join(folder, "stacks", `${stack}.json`)];
  return files.every((file) => ["", ".gz", ".zst"].every((ending) => !existsSync(`${file}${ending}`)));
}

/**
 * Reads a stack's state without starting Pulumi. Undefined if the backend is not a folder or the file is
 * unreadable.
 */
export function readStateFile(stack: string): StackState | undefined {
  const folder = backendFolder();
  if (folder === undefined) return undefined;
  try {
    const { checkpoint } = JSON.parse(readFileSync(stateFile(folder, stack), "utf8")) as {
      readonly checkpoint: { readonly latest?: StackState };
    };
    return checkpoint.latest ?? {};
  } catch {
    return undefined;
  }
}

/** Deletes a removed stack's state, backups, history and locks from a file backend. */
export function removeTraces(stack: string): void {
  const folder = backendFolder();
  if (folder === undefined) return;
  for (const kind of ["backups", "history", path.join("locks", "organization")]) {
    rmSync(path.join(folder, kind, project, stack), { recursive: true, force: true });
  }
  for (const ending of ["json.attrs", "json.bak.attrs", "json", "json.bak"]) {
    rmSync(path.join(folder, "stacks", project, `${stack}.${ending}`), { force: true });
  }
}
