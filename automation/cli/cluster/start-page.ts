import { advise } from "../../../core/base/advice";
import { LABEL } from "../../../core/model/labels";
import { kindOfImage } from "../../../core/model/mesos-kind";
import type { ClusterPlan } from "../../../core/model/plan";
import { type Endpoints, type NodeEndpoint, urlOf } from "../../clusters/access/endpoints";
import { hasGeneratedLogins } from "../../../core/security/passwords";
import { type Markup, markup } from "../../../core/base/markup";
import type { VirtualHost } from "../browser/sites";

type Link = readonly [label: string, url: string, note: string];

/** Builds the page that `connect --open` shows first. It links everything at its address inside the cluster. */
export function startPage(
  plan: ClusterPlan,
  endpoints: Endpoints,
  virtualHosts: readonly VirtualHost[],
  proxyScriptUrl: string,
): string {
  const { cluster, kind, mesos, leader, masters, agents, containers = [] } = endpoints;
  // Neither agents nor simulated masters have a web page.
  const home = kind === "simulated" ? "/state" : "/";
  const sections = Object.entries<readonly Link[]>({
    Masters: masters.map((one) =>
      link(one, home, one.key === leader.key ? "leader when you connected" : "standby"),
    ),
    Apps: virtualHosts.map(({ app, host, path }) => [
      app,
      `http://${host}${path}`,
      "through the load balancer",
    ]),
    Services: serviceLinks(plan, endpoints),
    "Your containers": containers.flatMap(({ key, ports }) =>
      ports.map(({ address, port }) => link({ key, address }, "/", `its port ${port}`)),
    ),
    Agents: agents.map((one) => link(one, "/state", "JSON")),
  }).filter(([, links]) => links.length > 0);
  return markup`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>${cluster} · mesos-matrix</title>
<style>
:root { color-scheme: light dark }
body { font: 1rem/1.5 system-ui, sans-serif; margin: 2rem auto; max-width: 56rem; padding: 0 1rem }
h1 { font-size: 1.4rem } h2 { font-size: 1.1rem; margin-bottom: .3rem }
table { border-collapse: collapse; table-layout: fixed; width: 100% }
td { border-top: 1px solid #8885; overflow-wrap: anywhere; padding: .3rem .8rem .3rem 0 }
td:first-child { width: 20% } td:last-child { width: 30% }
</style>
<h1>${cluster}: ${kind} Mesos ${mesos}</h1>
${notes(plan, endpoints)}
${sections.map(([title, links]) => markup`<h2>${title}</h2>\n<table>${links.map(row)}</table>\n`)}
<p>These links work while <code>${advise("connect", cluster)}</code> runs. In a browser that it did not start, set the automatic
proxy configuration to <code>${proxyScriptUrl}</code>.</p>
</html>
`.text;
}

function serviceLinks({ containers }: ClusterPlan, { marathon, loadBalancer, dns }: Endpoints): Link[] {
  const image = containers.find(({ role }) => role === "marathon")?.labels[LABEL.image] ?? "";
  return [
    ...(marathon?.all.map((one) => link(one, "/", `${kindOfImage(image)} Marathon ${marathon.version}`)) ??
      []),
    ...(loadBalancer ? [link({ key: "load balancer", ...loadBalancer.page }, "/", "health and routes")] : []),
    ...(dns ? [link({ key: "mesos-dns", ...dns.http }, "/v1/config", "JSON")] : []),
  ];
}

function notes({ containers, readiness }: ClusterPlan, { cluster, kind }: Endpoints): Markup[] {
  return [
    kind === "real" && markup`<p>Each master's page lists the tasks, and links to their sandboxes.</p>`,
    containers.some(hasGeneratedLogins) &&
      markup`<p>Log in as <code>test</code>, with MESOS_MATRIX_SECRET from <code>${advise("env", cluster)}</code>.</p>`,
    readiness.nodes.some(({ tls }) => tls?.key !== undefined) &&
      markup`<p>The nodes require a client certificate. Import the one that <code>${advise("env", cluster)}</code> names.</p>`,
  ].filter((note) => note !== false);
}

function link(node: Omit<NodeEndpoint, "published">, path: string, note: string): Link {
  return [node.key, urlOf({ ...node, published: undefined }) + path, note];
}

function row([label, url, note]: Link): Markup {
  return markup`<tr><td><a href="${url}">${label}</a></td><td>${url}</td><td>${note}</td></tr>\n`;
}
