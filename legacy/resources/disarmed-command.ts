import * as command from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";

/**
 * Keeps the remote command of an earlier release, but without any script, once its successor has taken over. Dropping
 * it would run its delete script, and the provider cannot turn it into a local command. Updating or deleting a command
 * without scripts does not connect to anything.
 */
export function disarmRemoteCommand(
  name: string,
  successor: pulumi.Resource,
  opts: pulumi.CustomResourceOptions,
): void {
  new command.remote.Command(
    name,
    { connection: { host: "unused.invalid" } },
    { ...opts, dependsOn: [successor] },
  );
}
