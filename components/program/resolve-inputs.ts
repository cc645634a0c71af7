import * as pulumi from "@pulumi/pulumi";
import { knownValue } from "../known-value";
import type { Path } from "../../core/validation/fault";
import { isInState } from "../../core/inventory/deployed";
import { isMocked } from "./mocked-cluster";

/** A value whose Pulumi inputs have all been resolved. */
export interface Resolved {
  readonly value: unknown;
  /** The paths of the scalar values that were marked as secret or were nested inside a secret. */
  readonly secrets: readonly Path[];
}

/**
 * Resolves every Pulumi input in a value, and records which parts were secret (`pulumi.output` would mark the
 * whole value as secret).
 * @param standIn gives the value of an input that has not resolved before it. Without it, all inputs must be known.
 */
export async function resolveInputs(
  input: unknown,
  standIn: (path: Path) => Promise<unknown> = () => new Promise(() => undefined),
): Promise<Resolved> {
  const secrets: Path[] = [];
  const resolve = async (part: unknown, path: Path, secret: boolean): Promise<unknown> => {
    if (part instanceof Promise || pulumi.Output.isInstance<unknown>(part)) {
      const { value, isSecret } = await Promise.race([
        opened(part),
        standIn(path).then((other) => ({ value: other, isSecret: false })),
      ]);
      return resolve(value, path, secret || isSecret);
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

async function opened(
  input: Promise<unknown> | pulumi.Output<unknown>,
): Promise<{ readonly value: unknown; readonly isSecret: boolean }> {
  if (input instanceof Promise) return { value: await input, isSecret: false };
  return {
    value: await new Promise((done) => void input.apply(done)),
    isSecret: await pulumi.isSecret(input),
  };
}

/**
 * Returns the ids of the custom resources in `dependsOn`. In a preview, the result is unknown if any resource there
 * does not exist yet. Only the state shows that, because a provider may announce a new resource's id, as a Command's does.
 */
export function idsOf(dependsOn: pulumi.ResourceOptions["dependsOn"]): pulumi.Output<unknown[]> {
  const idOf = (resource: pulumi.Resource): pulumi.Output<unknown> =>
    resource.urn.apply(async (urn) => {
      const isPreview = pulumi.runtime.isDryRun() && !isMocked();
      if (isPreview && !(await isInState(urn))) return pulumi.unknown;
      return pulumi.CustomResource.isInstance(resource) ? resource.id : undefined;
    });
  return pulumi.output(dependsOn ?? []).apply((resources) => pulumi.all([resources].flat().map(idOf)));
}

/** Leaves out the outputs that are undefined, about which Pulumi would warn, and those that are an empty object. */
export async function withoutEmpty(outputs: Record<string, pulumi.OutputInstance<unknown>>): Promise<object> {
  const entries = Object.entries(outputs).map(async ([key, output]) => {
    const isEmpty = await knownValue(output.apply((value) => JSON.stringify(value ?? {}) === "{}"));
    return isEmpty === true ? [] : [[key, output] as const];
  });
  return Object.fromEntries((await Promise.all(entries)).flat());
}
