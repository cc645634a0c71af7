// Tracks the clusters that a program declares, to notice two of one name, and one that the stack has but the program lacks.
import * as pulumi from "@pulumi/pulumi";
import { PreconditionError } from "../../core/base/errors";
import { readComponents } from "../../core/inventory/deployed";
import type { ClusterPlan } from "../../core/model/plan";
import { settled } from "../known-value";

interface Declared {
  /** The resource names of the components that have been constructed. */
  readonly components: Set<string>;
  /** The names of the clusters whose planning has begun. */
  readonly clusters: Set<string>;
  /** The same, with those that `prepareCluster` plans without a component, which it may do more than once. */
  readonly planned: Set<string>;
}

/** A cluster that the stack has, and that the program may yet declare. */
export interface Displaced {
  /** The resource name of its component. */
  readonly name: string;
  readonly plan: ClusterPlan;
  /** Resolves only at the end of the program, which may be waiting for a cluster. */
  readonly isDeleted: () => Promise<boolean>;
}

/** Separate for each connection to Pulumi's engine, because one process may run the programs of several stacks. */
const byMonitor = new WeakMap<object, Declared>();

export function noteComponent(name: string): void {
  declared().components.add(name);
}

export function noteCluster(name: string): void {
  declared().planned.add(name);
}

/** @throws PreconditionError if another cluster of the stack has that name */
export function declareName(name: string): void {
  const { clusters } = declared();
  if (clusters.has(name))
    throw new PreconditionError(
      `two clusters of this stack are named ${name}\nGive each its own name, or leave name out.`,
    );
  clusters.add(name);
}

/**
 * Returns the stack's clusters that the program may leave out: the earlier cluster of this component, if that had another
 * name, and those whose components the program has not constructed so far.
 * @param component the resource name of a cluster's component
 */
export async function displacedClusters(component: string): Promise<Displaced[]> {
  const { components, clusters, planned } = declared();
  const isLeftOut = (name: string, { cluster }: ClusterPlan): boolean =>
    !clusters.has(cluster) && !planned.has(cluster) && (name === component || !components.has(name));
  return (await readComponents())
    .filter(({ name, plan }) => isLeftOut(name, plan))
    .map(({ name, plan }) => ({
      name,
      plan,
      isDeleted: () => programEnd().then(() => isLeftOut(name, plan)),
    }));
}

/** Resolves when the program's function has returned, which the stack's outputs wait for. */
async function programEnd(): Promise<void> {
  const stack = pulumi.runtime.getStackResource();
  // Pulumi reports the failure of a program itself.
  if (stack !== undefined) await settled(stack.outputs).catch(() => undefined);
}

function declared(): Declared {
  const monitor = (pulumi.runtime.getMonitor() as object | undefined) ?? {};
  const found = byMonitor.get(monitor) ?? { components: new Set(), clusters: new Set(), planned: new Set() };
  byMonitor.set(monitor, found);
  return found;
}
