import { hostname } from "node:os";
import { advise } from "../../../core/base/advice";
import { aborted } from "../../../core/base/wait";
import { PreconditionError } from "../../../core/base/errors";
import { usesTls } from "../../../core/model/scheme";
import type { ClusterPlan } from "../../../core/model/plan";
import { localCommand, withAccess } from "../../clusters/access/access";
import { reachCluster } from "../../clusters/access/connect";
import { containerRows, urlOf, webServices, type Endpoints } from "../../clusters/access/endpoints";
import { runChild, shellCode } from "../../../core/system/child-process";
import type { Interruption } from "../../terminal/interruption";
import { print, info, warn } from "../messages";
import { rowFormat } from "./ready-text";
import { startPage } from "./start-page";
import { manualTest } from "../../operations/manual-test";
import { deadHostLines } from "../../../core/checks/stopped-nodes";
import { reachablePart, visibleDeployment } from "../../../core/inventory/deployed";
import { type Gateway, openGateway } from "../browser/gateway";
import { findBrowser, runBrowser } from "../browser/launch";
import { planRoutes } from "../browser/routes";
import { findTlsSites, findVirtualHosts } from "../browser/sites";

/**
 * `mesos-matrix connect NAME [--open | -- CMD...]`: opens tunnels to every node of a cluster and a SOCKS proxy into
 * it, until Ctrl-C or until the browser or CMD exits. Returns CMD's exit code.
 */
export async function connectCommand(
  name: string,
  { command, open }: { readonly command: readonly string[]; readonly open: boolean },
  interruption: Interruption,
): Promise<number> {
  const browser = open ? findBrowser(name, process.env) : undefined;
  const whole = await visibleDeployment(name);
  const plan = reachablePart(whole);
  if (plan !== whole.plan) warn(deadHostLines(whole).join("\n"));
  const lost = new AbortController();
  const signal = AbortSignal.any([interruption.signal, lost.signal]);
  const onLost = (text: string): void =>
    lost.abort(new PreconditionError(`${text}\nrun connect again when it is back`));
  if (command.length === 0) {
    await reachCluster(plan, { signal, onLost }, ({ endpoints }) => serve(plan, endpoints, browser, signal));
    if (!interruption.signal.aborted) lost.signal.throwIfAborted();
    return 0;
  }
  const end = await withAccess(
    plan,
    { ...manualTest(plan, { onProgress: info, warn, signal }), onLost },
    (access) => runChild({ ...localCommand(command, access), timeout: undefined, signal, log: undefined }),
  );
  if (interruption.signal.aborted) return 130;
  lost.signal.throwIfAborted();
  return shellCode(end);
}

/** Keeps the way into the cluster open, until `signal` aborts or the user closes the browser. */
async function serve(
  plan: ClusterPlan,
  endpoints: Endpoints,
  browser: string | undefined,
  signal: AbortSignal,
): Promise<void> {
  const virtualHosts = await findVirtualHosts(plan, warn);
  const routes = planRoutes(
    plan,
    endpoints,
    virtualHosts.map(({ host }) => host),
  );
  using gateway = await openGateway(routes, (script) => startPage(plan, endpoints, virtualHosts, script));
  if (browser === undefined) {
    print(`${describe(endpoints)}\n${browserSteps(plan, gateway)}\n\nCtrl-C closes this.\n`);
    await aborted(signal);
    return;
  }
  const trusted = await findTlsSites(plan, endpoints);
  print(
    `${describe(endpoints)}\nOpening ${gateway.pageUrl} in ${browser}.\nCtrl-C closes this, and the browser too.\n`,
  );
  await runBrowser(browser, plan.cluster, { ...gateway, trusted }, signal);
}

function browserSteps(plan: ClusterPlan, { port, pageUrl, proxyScriptUrl }: Gateway): string {
  const { cluster } = plan;
  return [
    `To browse the cluster: ${advise("connect", cluster, "--open")}`,
    "Or set up a browser yourself:",
    "  1. if it is on another machine, run this there:",
    `       ssh -NL ${port}:127.0.0.1:${port} ${hostname()}`,
    `  2. set its automatic proxy configuration to ${proxyScriptUrl}`,
    `  3. open ${pageUrl}`,
    ...(usesTls(plan) ? [`  4. let it trust the MESOS_MATRIX_CA_FILE from: ${advise("env", cluster)}`] : []),
  ].join("\n");
}

function describe(endpoints: Endpoints): string {
  const { cluster, zookeeper, socks, leader } = endpoints;
  const nodes = webServices(endpoints);
  const row = rowFormat([...nodes, ...(endpoints.containers ?? [])], 12);
  const rows = [
    `${cluster}: leading master ${leader.key}`,
    ...nodes.map((node) => row(node.key, `${urlOf(node)}  (in the cluster: ${node.address})`)),
    ...containerRows(endpoints.containers).map(([key, text]) => row(key, text)),
    row("zookeeper", zookeeper),
    ...(socks === undefined
      ? []
      : [
          row("proxy", `socks5h://${socks}`),
          "",
          "The proxy reaches the addresses in the cluster, for example:",
          `  curl --proxy socks5h://${socks} ${urlOf({ ...leader, published: undefined })}/state`,
        ]),
  ];
  return `${rows.join("\n")}\n`;
}
