import * as pulumi from "@pulumi/pulumi";
import { knownValue } from "../../components/known-value";
import type { Path } from "../../config/problems/fault";

/** A value whose Pulumi inputs have all been resolved. */
export interface Resolved {
  readonly value: unknown;
  /** The paths of the scalar values that were marked as secret or were nested inside a secret. */
  readonly secrets: readonly Path[];
}

/**
 * Resolves every Pulumi input in a value, and records which parts were secret (`pulumi.output` would mark the
 * whole value as secret). All inputs must be known.
 */
export async function resolveInputs(input: unknown): Promise<Resolved> {
  const secrets: Path[] = [];
  const resolve = async (part: unknown, path: Path, secret: boolean): Promise<unknown> => {
    if (part instanceof Promise) return resolve(await part, path, secret);
    if (pulumi.Output.isInstance<unknown>(part)) {
      const value = await new Promise((done) => void part.apply(done));
      return resolve(value, path, secret || (await pulumi.isSecret(part)));
    }
    if (Array.isArray(part)) return Promise.all(part.map((item, i) => resolve(item, [...path, i], secret)));
    if (typeof part !== "object" || part === null) {
      if (secret && part !== undefined) secrets.push(path);
      return part;
    }
    const entries = Object.entries(part).map(
      async ([key, item]) => [key, await resolve(item, [...path, key], secret)] as const,
    );
    return Object.fromEntries((await Promise.all(entries)).filter(([, item]) => item !== undefined));
  };
  return { value: await resolve(input, [], false), secrets };
}

/** Resolves once an output's callbacks have run, or once a preview has skipped them because a value is unknown. */
export async function settled(output: pulumi.Output<unknown>): Promise<void> {
  await pulumi.isSecret(output);
}

/**
 * Returns the ids of the custom resources in `dependsOn`. In a preview, the ids of resources that do not
 * exist yet are unknown.
 */
export function idsOf(dependsOn: pulumi.ResourceOptions["dependsOn"]): pulumi.Output<string[]> {
  return pulumi
    .output(dependsOn ?? [])
    .apply((resources) =>
      pulumi.all(
        [resources].flat().flatMap((one) => (pulumi.CustomResource.isInstance(one) ? [one.id] : [])),
      ),
    );
}

/** Leaves out the outputs that are undefined, about which Pulumi would warn, and those that are an empty object. */
export async function withoutEmpty(outputs: Record<string, pulumi.OutputInstance<unknown>>): Promise<object> {
  const entries = Object.entries(outputs).map(async ([key, output]) => {
    const isEmpty = await knownValue(output.apply((value) => JSON.stringify(value ?? {}) === "{}"));
    return isEmpty === true ? [] : [[key, output] as const];
  });
  return Object.fromEntries((await Promise.all(entries)).flat());
}
