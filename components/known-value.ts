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

/** Creates an output whose value a preview does not know, and that depends on nothing. */
export function unknownOutput<T>(): pulumi.Output<T> {
  // The callback is skipped. Without it, the marker would be the output's value, and could end up inside another value.
  return pulumi.output(pulumi.unknown).apply(() => undefined as T);
}

/**
 * Copies an output without its dependencies. `pulumi up --plan` requires a resource to have the same dependencies as in
 * the preview, even if only the update knows its inputs.
 */
export function withoutResources<T>(output: pulumi.Output<T>): pulumi.Output<T> {
  let copy = unknownOutput<unknown>();
  const secrecy = pulumi.isSecret(output.apply((value) => void (copy = pulumi.output(value))));
  return pulumi.output(
    secrecy.then((isSecret) => (isSecret ? pulumi.secret(copy) : copy)),
  ) as pulumi.Output<T>;
}

/**
 * Makes an output depend on one resource alone, without waiting for that resource as its own outputs do. Only the private
 * constructor of `Output` can do that. If the SDK has changed it, the output keeps its own dependencies.
 */
export async function dependingOnlyOn<T>(
  resource: pulumi.Resource,
  output: pulumi.Output<T>,
): Promise<pulumi.Output<T>> {
  const dependency = await dependencyOn(resource).catch(() => undefined);
  return dependency?.apply(() => withoutResources(output)) ?? output;
}

/** Creates an output that only carries a dependency. Undefined if the constructor's result is not such an output. */
async function dependencyOn(resource: pulumi.Resource): Promise<pulumi.Output<unknown> | undefined> {
  const parts = { value: "carrier", isKnown: true, isSecret: false, allResources: [resource] };
  const promises = Object.values(parts).map((part) => Promise.resolve(part));
  const output: unknown = Reflect.construct(pulumi.Output as unknown as new () => unknown, [
    [resource],
    ...promises,
  ]);
  const works =
    pulumi.Output.isInstance(output) &&
    (await knownValue(output)) === parts.value &&
    !(await pulumi.isSecret(output)) &&
    (await pulumi.getAllResources(output)).has(resource);
  return works ? output : undefined;
}
