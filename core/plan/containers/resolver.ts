// Mesos-DNS cannot simply be the first nameserver of tasks: on a shared host its port is not 53, and every other name
// would wait for it while it is down. So dnsmasq forwards the cluster's domain to it, and the rest to the nameservers that
// Docker gives any container.
import type { ClusterSpec } from "../../model/spec/spec";
import { nodeKey } from "../../placement/addresses-and-ports";
import { imageOf, type PlanInputs } from "../../model/inputs";
import { Addresses, resolverNetwork } from "../../model/subnet";
import type { ContainerPlan } from "../../model/plan";
import { common, type Planned } from "./container";
import type { Labels } from "../../model/labels";

/** Returns the nameserver of tasks, which has the same address on every host. Undefined if the cluster has none. */
export function resolverAddress(
  { name, mesosDns }: ClusterSpec,
  { images, subnet }: PlanInputs,
): string | undefined {
  if (mesosDns === undefined || images.resolver === undefined) return undefined;
  return subnet === undefined ? resolverNetwork(name).gateway : new Addresses(subnet).resolver();
}

/** Plans a resolver for each host that has an agent. The user's containers are on one of those. */
export function planResolvers(
  spec: ClusterSpec,
  nodes: readonly ContainerPlan[],
  inputs: PlanInputs,
  labels: Labels,
): Planned[] {
  const address = resolverAddress(spec, inputs);
  const dns = nodes.find(({ role }) => role === "mesos-dns");
  if (address === undefined || dns === undefined || spec.mesosDns === undefined) return [];
  const { domain } = spec.mesosDns;
  const argv = [
    ...["--keep-in-foreground", "--log-facility=-", "--pid-file=", "--conf-file=/dev/null", "--no-hosts"],
    ...["--bind-interfaces", `--listen-address=${address}`, "--cache-size=0", "--strict-order"],
    `--server=/${domain}/${dns.address}#${dns.listen[1] ?? 53}`,
    // Mesos-DNS knows only what the masters report.
    ...nodes
      .filter(({ role }) => role === "zookeeper" || role === "load-balancer")
      .map((node) => `--host-record=${node.key}.${domain},${node.address}`),
  ];
  const hosts = new Set(nodes.filter(({ role }) => role === "agent").map(({ host }) => host));
  return [...hosts].map((host) => {
    const place = { host, network: dns.network, address, ports: [] };
    const image = imageOf(inputs.images, "resolver");
    return {
      volume: undefined,
      version: undefined,
      container: {
        ...common(spec, nodeKey.resolver(host), "resolver", image, place, labels),
        entrypoint: ["dnsmasq"],
        argv,
        env: {},
        publish: [],
        mounts: [],
        uploads: [],
        // dnsmasq exits with 0 when the engine shuts down, and no name would resolve without it.
        restart: "unless-stopped",
      },
    };
  });
}

/** Makes the resolver the nameserver of a container that runs tasks or the user's code, unless it names its own. */
export function usingResolver(container: ContainerPlan, resolver: string | undefined): ContainerPlan {
  const { role, networkOf, settings } = container;
  // An agent behind a Docker proxy shares the proxy's resolv.conf.
  const uses = ["agent", "docker-proxy", "user"].includes(role) && networkOf === undefined;
  return resolver !== undefined && uses && settings?.dns === undefined
    ? { ...container, resolver }
    : container;
}
