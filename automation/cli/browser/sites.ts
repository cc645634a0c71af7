// Looks up what a browser needs to know about a running cluster, beyond its endpoints.
import { X509Certificate } from "node:crypto";
import { fileText } from "../../../core/engine/container-log";
import { linkOf } from "../../../core/connection/host-links";
import type { ClusterPlan } from "../../../core/model/plan";
import { askEach, askNode } from "../../../core/observation/ask";
import type { Endpoints } from "../../clusters/access/endpoints";

/** A host name under which the load balancer serves an app. */
export interface VirtualHost {
  readonly app: string;
  readonly host: string;
  readonly path: string;
}

/** A `host:port` that speaks TLS, and the certificate that it presents. */
export interface TlsSite {
  readonly address: string;
  readonly certificate: X509Certificate;
}

interface App {
  readonly id: string;
  readonly labels?: Readonly<Record<string, string>>;
}

/** Queries Marathon instead of the plan, which lacks the apps that were deployed by hand. */
export async function findVirtualHosts(
  { readiness }: ClusterPlan,
  warn: (text: string) => void,
): Promise<VirtualHost[]> {
  if (!readiness.nodes.some(({ role }) => role === "load-balancer")) return [];
  const marathons = readiness.nodes.filter(({ role }) => role === "marathon");
  const answers = await askEach(readiness, marathons, (seen, links) =>
    askNode<{ apps?: App[] }>(seen, "/v2/apps", links),
  );
  const { value, failure } = answers.find((one) => one.failure === undefined) ?? answers[0] ?? {};
  if (failure !== undefined) warn(`the start page lists no apps, because ${failure}`);
  return (value?.apps ?? []).flatMap(virtualHostsOf);
}

function virtualHostsOf({ id, labels = {} }: App): VirtualHost[] {
  return Object.entries(labels)
    .filter(([label]) => /^HAPROXY_\d+_VHOST$/.test(label))
    .flatMap(([label, hosts]) => {
      const path = labels[label.replace("VHOST", "PATH")] ?? "/";
      return hosts.split(",").map((host) => ({ app: id, host: host.trim().toLowerCase(), path }));
    })
    .filter(({ host, path }) => /^[\w.-]+$/.test(host) && path.startsWith("/"));
}

/** Reads the nodes' certificates. A page's calls to another node fail without a prompt unless the browser trusts it. */
export async function findTlsSites({ readiness }: ClusterPlan, endpoints: Endpoints): Promise<TlsSite[]> {
  const nodes = readiness.nodes.filter(({ tls }) => tls !== undefined);
  const answers = await askEach(readiness, nodes, ({ node }, links) =>
    fileText(node.container, node.tls?.certificate ?? "", linkOf(links, node.host).engine).then(
      (text) => ({ value: new X509Certificate(text) }),
      () => ({ failure: "its container is missing" }),
    ),
  );
  return answers.flatMap(({ node, value: certificate }) => {
    const alias = node.key === endpoints.leader.key ? endpoints.leaderAddress?.address : undefined;
    const addresses = [`${node.address}:${node.port}`, ...(alias === undefined ? [] : [alias])];
    return certificate === undefined ? [] : addresses.map((address) => ({ address, certificate }));
  });
}
