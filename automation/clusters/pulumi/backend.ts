// This module reads and deletes the files of Pulumi's file backend directly, which is faster than calling
// Pulumi. docs/contributing/outside-services.md lists what this saves.
import { existsSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import * as path from "node:path";
import { launchScript } from "../../system/launch";
import type { StackState } from "./state";
import { backendOf } from "./backend-choice";

/** The project name in Pulumi.yaml, shared by the stacks of `pulumi up` and of the CLI. */
export const project = "mesos-matrix";

/** Returns the backend's folder, or undefined if the backend is not a local folder. */
export function backendFolder(url: string): string | undefined {
  const folder = launchScript("backend").folderOf(url);
  return folder === undefined ? undefined : path.join(folder, ".pulumi");
}

function stateFile(folder: string, stack: string): string {
  return path.join(folder, "stacks", project, `${stack}.json`);
}

/** The folder that holds a stack's lock files. Source: pulumi/pkg/backend/diy/lock.go. */
export function lockFolder(stack: string): string | undefined {
  const folder = backendFolder(backendOf(stack));
  return folder === undefined ? undefined : path.join(folder, "locks", "organization", project, stack);
}

/**
 * Whether the stack exists. Undefined if the backend is not a local folder, in which case only Pulumi can
 * tell.
 */
export function isKnown(stack: string): boolean | undefined {
  const folder = backendFolder(backendOf(stack));
  return folder === undefined ? undefined : existsSync(stateFile(folder, stack));
}

/**
 * Whether a file backend has no state of the stack, also not compressed or in the layout that predates projects.
 * @throws if the backend's folder cannot be read
 */
export function isAbsent(stack: string, url = backendOf(stack)): boolean {
  const folder = backendFolder(url);
  if (folder === undefined) return false;
  return [stateFile(folder, stack), path.join(folder, "stacks", `${stack}.json`)]
    .flatMap((file) => [file, `${file}.gz`, `${file}.zst`])
    .every((file) => statSync(file, { throwIfNoEntry: false }) === undefined);
}

/**
 * Reads a stack's state without starting Pulumi. Undefined if the backend is not a folder or the file is
 * unreadable.
 */
export function readStateFile(stack: string, url = backendOf(stack)): StackState | undefined {
  const folder = backendFolder(url);
  const state = folder === undefined ? undefined : stateIn(stateFile(folder, stack));
  return state === "damaged" ? undefined : state;
}

/**
 * If a stack's state was cut off, as on a full disk, returns the newest intact copy that Pulumi has kept. Without such a
 * copy, no update has ever ended, and the result is an empty state.
 */
export function copyOfDamagedState(stack: string, url: string): StackState | undefined {
  const folder = backendFolder(url);
  if (folder === undefined || stateIn(stateFile(folder, stack)) !== "damaged") return undefined;
  const backups = path.join(folder, "backups", project, stack);
  const names = (existsSync(backups) ? readdirSync(backups) : []).filter((name) => name.endsWith(".json"));
  const older = names
    .sort()
    .reverse()
    .map((name) => path.join(backups, name));
  for (const file of [`${stateFile(folder, stack)}.bak`, ...older]) {
    const state = stateIn(file);
    if (typeof state === "object") return state;
  }
  return {};
}

function stateIn(file: string): StackState | "damaged" | undefined {
  try {
    const { checkpoint } = JSON.parse(readFileSync(file, "utf8")) as {
      readonly checkpoint: { readonly latest?: StackState };
    };
    return checkpoint.latest ?? {};
  } catch (error) {
    return error instanceof SyntaxError ? "damaged" : undefined;
  }
}

/** Deletes a removed stack's state, backups, history and locks from a file backend. */
export function removeTraces(stack: string): void {
  const folder = backendFolder(backendOf(stack));
  if (folder === undefined) return;
  for (const kind of ["backups", "history", path.join("locks", "organization")]) {
    rmSync(path.join(folder, kind, project, stack), { recursive: true, force: true });
  }
  for (const ending of ["json.attrs", "json.bak.attrs", "json", "json.bak"]) {
    rmSync(path.join(folder, "stacks", project, `${stack}.${ending}`), { force: true });
  }
}
