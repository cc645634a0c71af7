import { createHash } from "node:crypto";
import { existsSync, readdirSync, realpathSync, rmSync, statSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import type { Stack } from "@pulumi/pulumi/automation";
import { nameRule } from "../../../config/fields/name";
import { stateDir } from "../../system/paths";
import { isKnown, project, removeTraces } from "./backend";
import { backendOf, useBackend } from "./backend-choice";
import { runOn } from "./encrypted-state";

const records = ["cluster.json", "warm.json"];

/** The folder for a stack's settings and its cluster's record. It is removed with the stack. */
export function stackFolder(name: string): string {
  if (nameRule(name) !== undefined) throw new Error(`${name} is not a valid cluster name`);
  return path.join(stateDir(), "stacks", name);
}

export function hasProject(folder: string): boolean {
  return (statSync(path.join(folder, "Pulumi.yaml"), { throwIfNoEntry: false })?.size ?? 0) > 0;
}

/** Names of the stacks that the CLI created on this machine. */
export function stackNames(): string[] {
  const folder = path.join(stateDir(), "stacks");
  return existsSync(folder) ? readdirSync(folder).sort() : [];
}

/** Deletes an empty stack and its folder, even if Pulumi cannot read the stack's state. */
export async function forgetStack(name: string, stack: Stack | undefined): Promise<void> {
  // Only a state that is not a plain file needs Pulumi to delete it.
  if (stack !== undefined && isKnown(name) !== true) await removeStack(stack);
  removeTraces(name);
  removeStackFolder(name);
}

/** Deletes this machine's folder for a stack, with its cluster's record. */
export function removeStackFolder(name: string): void {
  useBackend(name, undefined);
  const folder = stackFolder(name);
  forgetSelection(folder);
  // Delete the cluster's records last. If this process is killed, they tell `gc` to finish the removal.
  const rest = (existsSync(folder) ? readdirSync(folder) : []).filter((file) => !records.includes(file));
  for (const file of rest) rmSync(path.join(folder, file), { recursive: true, force: true });
  rmSync(folder, { recursive: true, force: true });
}

async function removeStack(stack: Stack): Promise<void> {
  const backups = /^https?:/.test(backendOf(stack.name)) ? [] : ["--remove-backups"];
  await runOn(stack, ["stack", "rm", "--yes", "--force", ...backups]).catch((error: unknown) => {
    if (!(error instanceof Error) || error.name !== "StackNotFoundError") throw error;
  });
}

/** Whether this machine has created or updated the stack. Pulumi then keeps the stack's settings in its folder. */
export function wasOpened(name: string): boolean {
  return existsSync(path.join(stackFolder(name), `Pulumi.${name}.yaml`));
}

/**
 * Deletes the file in Pulumi's home that records which stack is selected in this project folder. Source:
 * pulumi/pulumi pkg/workspace/workspace.go.
 */
function forgetSelection(folder: string): void {
  if (!existsSync(folder)) return;
  const { PULUMI_HOME = "" } = process.env;
  const home = PULUMI_HOME === "" ? path.join(os.homedir(), ".pulumi") : PULUMI_HOME;
  const hash = createHash("sha1")
    .update(path.join(realpathSync(folder), "Pulumi.yaml"))
    .digest("hex");
  rmSync(path.join(home, "workspaces", `${project}-${hash}-workspace.json`), { force: true });
}
