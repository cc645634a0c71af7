// A user's Pulumi program leaves the place of its stack, and a copy of each cluster's plan for when that cannot be read.
// A copy can outlive its cluster (see components/removal-commands.ts), so it does not prove that the cluster still exists.
import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import * as path from "node:path";
import { nameRule } from "../validation/name";
import type { ClusterPlan } from "../model/plan";
import { stackFolder } from "../pulumi/stack-folder";
import { stateDir } from "../system/paths";
import { replaceFile } from "../system/replace-file";
import { namesIn, tryReadJson } from "../system/try-read";

/** Records the plan that a Pulumi program is about to apply. */
export function recordProgramPlan(plan: ClusterPlan): void {
  write(plan.cluster, "plan.json", JSON.stringify(plan));
}

/** The last known location of a cluster's stack. */
export interface ProgramPlace {
  /** The project's folder, or one inside it. */
  readonly folder: string;
  /** In Pulumi Cloud, the full name. */
  readonly stack: string;
  /** From `pointerTo`. Undefined if Pulumi chose it by the project or the login, and did not tell us. */
  readonly backend: string | undefined;
  /** Whether the clone's `bin/pulumi` ran the program. The stack may need its plugins and its passphrase. */
  readonly usesLauncher?: boolean;
}

export function recordProgramPlace(name: string, place: ProgramPlace): void {
  write(name, "stack.json", JSON.stringify(place));
}

export function programPlace(name: string): ProgramPlace | undefined {
  return tryReadJson(path.join(programFolder(name), "stack.json")) as ProgramPlace | undefined;
}

export function deleteProgramPlan(name: string): void {
  if (nameRule(name) === undefined) rmSync(programFolder(name), { recursive: true, force: true });
}

/** Lists the clusters that programs on this machine have created, including those that were destroyed since. */
export function programClusterNames(): string[] {
  return namesIn(programFolder(""));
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
  const plan = tryReadJson(path.join(programFolder(name), "plan.json")) as ClusterPlan | undefined;
  return (plan?.schema as number) === 1 ? plan : undefined;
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

function write(name: string, file: string, text: string): void {
  mkdirSync(programFolder(name), { recursive: true });
  replaceFile(path.join(programFolder(name), file), text);
}
