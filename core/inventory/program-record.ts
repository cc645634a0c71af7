// A user's Pulumi program leaves the place of its stack, and a copy of each cluster's plan for when that cannot be read.
// A copy can outlive its cluster (see hosts/key-removal.ts), so it does not prove that the cluster still exists.
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import * as path from "node:path";
import { nameRule } from "../config/fields/name";
import type { ClusterPlan } from "../plan/types";
import { stackFolder } from "../pulumi/stack-folder";
import { stateDir } from "../system/paths";
import { replaceFile } from "../system/replace-file";

/** Records the plan that a Pulumi program is about to apply. */
export function recordProgramPlan(plan: ClusterPlan): void {
  mkdirSync(programFolder(plan.cluster), { recursive: true });
  replaceFile(fileOf(plan.cluster), JSON.stringify(plan));
}

/** The last known location of a cluster's stack. */
export interface ProgramPlace {
  /** The project's folder, or one inside it. */
  readonly folder: string;
  /** In Pulumi Cloud, the full name. */
  readonly stack: string;
  /** From `pointerTo`. Undefined if Pulumi chose it by the project or the login, and did not tell us. */
  readonly backend: string | undefined;
}

export function recordProgramPlace(name: string, place: ProgramPlace): void {
  mkdirSync(programFolder(name), { recursive: true });
  replaceFile(path.join(programFolder(name), "stack.json"), JSON.stringify(place));
}

export function programPlace(name: string): ProgramPlace | undefined {
  try {
    return JSON.parse(readFileSync(path.join(programFolder(name), "stack.json"), "utf8")) as ProgramPlace;
  } catch {
    return undefined;
  }
}

export function forgetProgramPlan(name: string): void {
  if (nameRule(name) === undefined) rmSync(programFolder(name), { recursive: true, force: true });
}

/** Lists the clusters that programs on this machine have created, including those that were destroyed since. */
export function programClusterNames(): string[] {
  const folder = programFolder("");
  return existsSync(folder) ? readdirSync(folder).sort() : [];
}

/**
 * The folder for a command's temporary files about a cluster. A program's cluster must not get one among the CLI's
 * stacks, or `gc` would take it for the remains of one.
 */
export function workFolder(name: string): string {
  const isProgram = !existsSync(stackFolder(name)) && existsSync(programFolder(name));
  return isProgram ? programFolder(name) : stackFolder(name);
}

/** The folder for the certificates and the key that `env` gives to a shell. */
export function accessFolder(name: string): string {
  return path.join(workFolder(name), "access");
}

function programFolder(name: string): string {
  return path.join(stateDir(), "programs", name);
}

export function programPlan(name: string): ClusterPlan | undefined {
  if (nameRule(name) !== undefined) return undefined;
  try {
    const plan = JSON.parse(readFileSync(fileOf(name), "utf8")) as ClusterPlan;
    return (plan.schema as number) === 1 ? plan : undefined;
  } catch {
    return undefined;
  }
}

function fileOf(name: string): string {
  return path.join(programFolder(name), "plan.json");
}

/** Records the registry of a program's cluster, from which a drill pulls the base of its tools. A login stays in the stack. */
export function recordProgramRegistry(name: string, address: string | undefined): void {
  const file = path.join(programFolder(name), "registry");
  mkdirSync(programFolder(name), { recursive: true });
  if (address === undefined) rmSync(file, { force: true });
  else replaceFile(file, address);
}

export function programRegistry(name: string): string | undefined {
  const file = path.join(programFolder(name), "registry");
  return existsSync(file) ? readFileSync(file, "utf8") : undefined;
}
