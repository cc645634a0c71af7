// The mesos-matrix clusters that a host has, whichever machine or release has created them.
import { inspectContainers, listContainers } from "../engine/docker-queries";
import { type ExistingNode, type HeldPorts, portsOfExisting } from "../placement/port-claims";
import { LABEL } from "../model/labels";
import { portsFrom } from "../placement/ports";

/** A mesos-matrix container on a host. */
export interface HostedNode extends ExistingNode {
  readonly id: string;
  readonly cluster: string;
  readonly key: string;
  readonly run: string | undefined;
  /** The process that is to remove the cluster. Undefined for a lasting cluster. */
  readonly owner: string | undefined;
}

/** Lists the containers that take ports on a host. Only those of other clusters get their arguments. */
export async function hostedNodes(engine: string, ownCluster: string): Promise<HostedNode[]> {
  const listed = await listContainers({ label: [LABEL.ports] }, { engine });
  const nodes = listed.flatMap(({ id, labels }) => {
    const { [LABEL.cluster]: cluster = "", [LABEL.node]: key = "", [LABEL.role]: role = "" } = labels;
    const ports = portsFrom(labels[LABEL.ports] ?? "");
    const { [LABEL.run]: run, [LABEL.owner]: owner } = labels;
    return ports === undefined ? [] : [{ id, cluster, key, role, ports, run, owner }];
  });
  const withClaims = nodes.filter(
    ({ cluster, role }) => cluster !== ownCluster && (role === "agent" || role === "marathon"),
  );
  const ids = withClaims.map(({ id }) => id);
  const inspected = ids.length === 0 ? [] : await inspectContainers(ids, { engine });
  return nodes.flatMap((node) => {
    const { Config } = inspected.find(({ Id }) => Id === node.id) ?? {};
    // The container has been removed since it was listed.
    if (Config === undefined && ids.includes(node.id)) return [];
    const variables = (Config?.Env ?? []).map((line) => line.split(/=(.*)/s, 2) as [string, string]);
    return { ...node, argv: Config?.Cmd ?? [], env: Object.fromEntries(variables) };
  });
}

/** @param everywhere the nodes of all inspected hosts, because a load balancer's Marathon may run on another one */
export function portsHeldBy(nodes: readonly HostedNode[], everywhere: readonly HostedNode[]): HeldPorts[] {
  return nodes.flatMap((node) => {
    const marathon = everywhere.find(({ cluster, role }) => cluster === node.cluster && role === "marathon");
    return portsOfExisting(node, marathon).map((range) => ({ range, holder: node.cluster }));
  });
}
