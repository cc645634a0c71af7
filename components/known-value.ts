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
