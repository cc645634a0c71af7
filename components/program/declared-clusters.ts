// Tracks the names of the clusters that a program declares, to notice two of one name.
import * as pulumi from "@pulumi/pulumi";
import { PreconditionError } from "../../core/base/errors";

/** Separate for each connection to Pulumi's engine, because one process may run the programs of several stacks. */
const byMonitor = new WeakMap<object, Set<string>>();

/** @throws PreconditionError if another cluster of the stack has that name */
export function declareName(name: string): void {
  if (isNameDeclared(name))
    throw new PreconditionError(
      `two clusters of this stack are named ${name}\nGive each its own name, or leave name out.`,
    );
  names().add(name);
}

export function isNameDeclared(name: string): boolean {
  return names().has(name);
}

function names(): Set<string> {
  return byMonitor.getOrInsertComputed(pulumi.runtime.getMonitor() ?? {}, () => new Set());
}
