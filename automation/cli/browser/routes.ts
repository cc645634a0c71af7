// Mesos' UI calls the leader and the agents at their advertised addresses, and a standby redirects there too. Forwarded
// ports cannot serve such pages, so a browser keeps those addresses and reaches them through a proxy.
// Source: agentURLPrefix and leadingMasterURLPrefix in apache/mesos src/webui/app/controllers.js.
import type { ClusterPlan } from "../../../core/model/plan";
import { type Endpoints, webServices } from "../../clusters/access/endpoints";

/** The part of the network that a browser reaches through the gateway. */
export interface Routes {
  /** The cluster's addresses and virtual hosts. */
  readonly hosts: readonly string[];
  /** Returns the next hop to a destination, or undefined if the gateway refuses it. */
  readonly to: (host: string, port: number) => Hop | undefined;
}

export interface Hop {
  /** The `host:port` to connect to. */
  readonly address: string;
  /** Whether that is a SOCKS proxy instead of the destination itself. */
  readonly isProxy: boolean;
}

export function planRoutes(plan: ClusterPlan, endpoints: Endpoints, virtualHosts: readonly string[]): Routes {
  const { socks, unrouted, loadBalancer } = endpoints;
  const addresses = new Set(plan.containers.map(({ address }) => address));
  const published = new Map(webServices(endpoints).map((one) => [one.address, one.published]));
  const hopTo = (address: string): Hop | undefined => {
    if (socks === undefined && unrouted !== true) return { address, isProxy: false };
    const near = published.get(address);
    if (near !== undefined) return { address: near, isProxy: false };
    return socks === undefined ? undefined : { address: socks, isProxy: true };
  };
  return {
    hosts: [...addresses, ...virtualHosts],
    to: (host, port) => {
      if (addresses.has(host)) return hopTo(`${host}:${port}`);
      return loadBalancer && port === 80 && virtualHosts.includes(host)
        ? hopTo(loadBalancer.address)
        : undefined;
    },
  };
}

/** Builds the proxy auto-configuration file, which keeps a browser's other traffic out of the cluster. */
export function proxyScript({ hosts }: Routes, gateway: string): string {
  return `function FindProxyForURL(url, host) {
  return ${JSON.stringify(hosts)}.indexOf(host) < 0 ? "DIRECT" : "SOCKS5 ${gateway}";
}
`;
}
