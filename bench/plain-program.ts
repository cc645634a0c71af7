// The baseline of full-stack.ts: a Pulumi program that declares given Docker resources, and loads nothing of ours.
import { readFileSync } from "node:fs";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";

/** A resource as `pulumi stack export` prints it, which is after its dependencies. */
interface Exported {
  readonly urn: string;
  readonly type: string;
  readonly id: string;
  readonly inputs: docker.ContainerArgs & { readonly name: string; readonly networkMode?: string };
  readonly dependencies?: readonly string[];
}

const state = readFileSync(new pulumi.Config().require("state"), "utf8");
const { deployment } = JSON.parse(state, (key, value: unknown) =>
  key.startsWith("__") ? undefined : value,
) as { deployment: { resources: Exported[] } };

const byUrn = new Map<string, pulumi.Resource>();
/** A container that joins another's network names it by its id, which is new in this stack. */
const networkModes = new Map<string | undefined, pulumi.Output<string>>();

for (const { urn, type, id, inputs, dependencies = [] } of deployment.resources) {
  const options = { dependsOn: dependencies.flatMap((other) => byUrn.get(other) ?? []) };
  if (type === "docker:index/network:Network")
    byUrn.set(urn, new docker.Network(inputs.name, inputs, options));
  if (type === "docker:index/volume:Volume") byUrn.set(urn, new docker.Volume(inputs.name, inputs, options));
  if (type === "docker:index/container:Container") {
    const networkMode = networkModes.get(inputs.networkMode);
    const container = new docker.Container(
      inputs.name,
      { ...inputs, ...(networkMode && { networkMode }) },
      options,
    );
    byUrn.set(urn, container);
    networkModes.set(`container:${id}`, pulumi.interpolate`container:${container.id}`);
  }
}
