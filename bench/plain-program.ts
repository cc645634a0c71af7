// The baseline of full-stack.ts: a Pulumi program that declares given Docker resources and waits for Mesos. It
// loads nothing of ours.
import { readFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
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

const state = readFileSync("state.json", "utf8");
const { deployment } = JSON.parse(state, (key, value: unknown) =>
  key.startsWith("__") ? undefined : value,
) as { deployment: { resources: Exported[] } };

const byUrn = new Map<string, pulumi.Resource>();
/** A container that joins another's network names it by its id, which is new in this stack. */
const networkModes = new Map<string | undefined, pulumi.Output<string>>();
const masterPorts: pulumi.Output<number | undefined>[] = [];
let agents = 0;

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
    if (/:MesosAgent\$.*\/agent-\d+$/.test(urn)) agents++;
    if (urn.includes(":MesosMaster$"))
      masterPorts.push(container.ports.apply((ports) => ports?.[0]?.external));
  }
}

/** The port of the leading master, once all agents have registered with it. */
export const leader = pulumi.all(masterPorts).apply(async (ports) => {
  if (pulumi.runtime.isDryRun()) return undefined;
  for (let tries = 0; tries < 600; tries++) {
    const ready = await Promise.all(ports.map(isReady));
    if (ready.includes(true)) return ports[ready.indexOf(true)];
    await setTimeout(250);
  }
  throw new Error(`no master leads ${agents} agents`);
});

async function isReady(port: number | undefined): Promise<boolean> {
  try {
    const answer = await fetch(`http://127.0.0.1:${port}/metrics/snapshot`, {
      signal: AbortSignal.timeout(3000),
    });
    const metrics = (await answer.json()) as Record<string, number>;
    return metrics["master/elected"] === 1 && metrics["master/slaves_active"] === agents;
  } catch {
    return false; // The master does not listen yet.
  }
}
