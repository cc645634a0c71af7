import { advise } from "../../../core/base/advice";
import { advisedCluster } from "../../../core/inventory/advised-cluster";
import { containerRows, urlOf, type Endpoints } from "../../clusters/access/endpoints";

/** Returns a function that indents a labelled row, with room for the longest of these nodes' names. */
export function rowFormat(
  nodes: readonly { readonly key: string }[],
  leastWidth: number,
): (key: string, text: string) => string {
  const width = Math.max(leastWidth, ...nodes.map(({ key }) => key.length));
  return (key, text) => `  ${key.padEnd(width)}  ${text}`;
}

/** Formats the message shown when a cluster is ready, which lists its endpoints and suggests next steps. */
export function readyText(endpoints: Endpoints): string {
  const { cluster, kind, mesos, leader, leaderAddress, masters, agents, marathon } = endpoints;
  const { dns, loadBalancer, zookeeper, containers, unrouted } = endpoints;
  const nodes = [...(leaderAddress ? [leaderAddress] : []), ...masters, ...agents, ...(marathon?.all ?? [])];
  const row = rowFormat([...nodes, ...(containers ?? [])], 10);
  const rows = [
    `${cluster} is ready: ${kind} Mesos ${mesos}, leading master ${leader.key}`,
    // The simulator has no web page.
    ...(kind === "simulated" ? [] : [row("web page", urlOf(leader))]),
    ...nodes.map((node) => row(node.key, urlOf(node))),
    ...(dns === undefined ? [] : [row("mesos-dns", urlOf(dns.http))]),
    ...(loadBalancer === undefined
      ? []
      : [row("lb", `${urlOf(loadBalancer)}, health ${urlOf(loadBalancer.page)}`)]),
    ...containerRows(containers).map(([key, text]) => row(key, text)),
    row("zookeeper", zookeeper),
    "",
    ...connectLines(endpoints),
    ...(leader.published === undefined
      ? []
      : [
          `for a test:  eval "$(${advise("env", cluster)})"   # MESOS_MATRIX_MASTER is ${unrouted === true ? leader.published : leader.address}`,
        ]),
    `to remove:   ${advise("down", advisedCluster(cluster))}`,
  ];
  return `${rows.join("\n")}\n`;
}

/** Explains how to open the addresses that were just printed, if this machine is outside the cluster's network. */
export function connectLines({ cluster, leader, connectCommand }: Endpoints): string[] {
  if (connectCommand === undefined) return [];
  const browse = `to browse:   ${connectCommand}`;
  const run = advise("connect", cluster, "--", "CMD");
  return leader.published === undefined
    ? [
        "these addresses are inside the cluster's network, so connect to it first",
        browse,
        `for a test:  ${run}`,
      ]
    : [`ZooKeeper needs a tunnel from here: ${run}`, browse];
}
