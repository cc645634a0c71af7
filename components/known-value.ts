import * as pulumi from "@pulumi/pulumi";

/** Resolves to an output's value, or to undefined if that is unknown or empty. */
export async function knownValue<T>(output: pulumi.Output<T>): Promise<T | undefined> {
  let value: T | undefined;
  // This waits for the callback, or for the decision to skip it.
  await pulumi.isSecret(output.apply((known) => void (value = known)));
  return value === "" ? undefined : value;
}

/** Resolves to the stdin that the state has for a command, which is the old one if the update leaves the command out. */
export async function storedInput(command: {
  readonly id: pulumi.Output<string>;
  readonly stdin: pulumi.Output<string | undefined>;
}): Promise<string | undefined> {
  // A command whose creation was skipped has no id, but reports its inputs as outputs.
  return (await knownValue(command.id)) === undefined ? undefined : knownValue(command.stdin);
}

/** Resolves once an output's callbacks have run, or once a preview has skipped them because a value is unknown. */
export async function settled(output: pulumi.Output<unknown>): Promise<void> {
  await pulumi.isSecret(output);
}

/**
 * Creates an output that depends only on these resources. `pulumi up --plan` requires a resource to have the same
 * dependencies as in the preview, even if only the update knows its inputs.
 * @param known undefined if a preview does not know the value
 */
export function outputOf<T>(
  known: { readonly value: T } | undefined,
  { isSecret = false, dependsOn = [] }: { isSecret?: boolean; dependsOn?: pulumi.Resource[] } = {},
): pulumi.Output<T> {
  const parts = [known?.value, known !== undefined, isSecret, dependsOn].map((part) => Promise.resolve(part));
  return Reflect.construct(pulumi.Output as unknown as new () => unknown, [
    dependsOn,
    ...parts,
  ]) as pulumi.Output<T>;
}

/** Replaces an output's dependencies. */
export async function dependingOn<T>(
  dependsOn: pulumi.Resource[],
  output: pulumi.Output<T>,
): Promise<pulumi.Output<T>> {
  let known: { readonly value: T } | undefined;
  const isSecret = await pulumi.isSecret(output.apply((value) => void (known = { value })));
  return outputOf(known, { isSecret, dependsOn });
}
