import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { inspectNetworks } from "../../core/engine/docker-queries";
import { errorMessage, PreconditionError } from "../../core/base/errors";
import { localHost } from "../../core/model/logical-names";
import { isMocked } from "./mocked-cluster";
import type { ResourceArgs } from "../cluster-args";

/**
 * Applies the Docker provider that was passed to the cluster or inherited from its parent. Logs a warning if
 * that provider cannot be used.
 * @throws PreconditionError if the provider connects to the wrong engine
 */
export async function withDockerProvider(
  args: ResourceArgs,
  cluster: pulumi.Resource,
): Promise<ResourceArgs> {
  const provider = cluster.getProvider("docker:index/container:Container") as docker.Provider | undefined;
  if (provider === undefined || args.hosts[localHost]?.provider !== undefined) return args;
  const isLocal = args.plan.hosts.every(({ kind }) => kind === "local");
  if (!isLocal || args.acceptsProvider !== true) {
    const why = isLocal
      ? "switching providers would replace its containers and volumes\nTo use yours, destroy the cluster and create it again."
      : "each ssh host needs a provider of its own";
    void pulumi.log.warn(
      `${args.plan.cluster} does not use the Docker provider in its options: ${why}`,
      cluster,
    );
    return args;
  }
  if (!isMocked()) await requireSameEngine(provider);
  return { ...args, hosts: { [localHost]: { ...args.hosts[localHost], engine: undefined, provider } } };
}

/**
 * Checks that the provider uses the same engine as the docker client, because the client builds the images and
 * checks readiness. Engine addresses cannot be compared reliably, so this function compares the random id of each
 * engine's built-in `none` network. Podman has only `bridge`, whose id tells it from Docker, but not from another Podman.
 */
async function requireSameEngine(provider: docker.Provider): Promise<void> {
  const [ours] = await inspectNetworks(["none", "bridge"]);
  const name = ours?.Name === "none" ? "none" : "bridge";
  const theirs = await docker.getNetwork({ name }, { provider }).catch((error: unknown) => {
    const why = errorMessage(error).trim();
    throw new PreconditionError(`the Docker provider in the cluster's options reaches no engine: ${why}`, {
      cause: error,
    });
  });
  // In a preview, a provider whose settings are still unknown returns no id.
  const { id } = (theirs as Partial<docker.GetNetworkResult> | undefined) ?? {};
  if (id === undefined || id === ours?.Id) return;
  throw new PreconditionError(
    "the Docker provider in the cluster's options uses a different engine than the docker client\n" +
      'For an engine on this machine, set DOCKER_HOST to its address. For another machine, use target: { kind: "ssh", hosts }.',
  );
}
