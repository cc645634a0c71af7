import { aborted } from "../../../engine/aborted";
import { PreconditionError } from "../../../engine/precondition";
import { localCommand, withAccess } from "../../clusters/access/access";
import { reachCluster } from "../../clusters/access/connect";
import { containerRows } from "../../clusters/access/container-endpoints";
import { urlOf, type Endpoints } from "../../clusters/access/endpoints";
import { runChild, shellCode } from "../../system/child-process";
import type { Interruption } from "../interruption";
import { print } from "../messages";
import { rowFormat } from "./ready-text";
import { manualTest } from "./running";
import { visiblePlan } from "../../clusters/inventory/deployed";

/**
 * `mesos-matrix connect NAME [-- CMD...]`: opens tunnels to every node of a cluster and a SOCKS proxy into
 * it, until Ctrl-C or until CMD exits. Returns CMD's exit code.
 */
export async function connectCommand(
  name: string,
  command: readonly string[],
  interruption: Interruption,
): Promise<number> {
  const plan = await visiblePlan(name);
  const lost = new AbortController();
  const signal = AbortSignal.any([interruption.signal, lost.signal]);
  const onLost = (text: string): void =>
    lost.abort(new PreconditionError(`${text}\nrun connect again when it is back`));
  if (command.length === 0) {
    await reachCluster(plan, { signal, onLost }, async ({ endpoints }) => {
      print(describe(endpoints));
      // Start a timer to keep the process alive, because an abort listener alone would let it exit.
      using _alive = setInterval(() => undefined, 60_000);
      await aborted(signal);
    });
    if (!interruption.signal.aborted) lost.signal.throwIfAborted();
    return 0;
  }
  const end = await withAccess(plan, { ...manualTest(plan, signal), onLost }, (access) =>
    runChild({ ...localCommand(command, access), timeout: undefined, signal, log: undefined }),
  );
  if (interruption.signal.aborted) return 130;
  lost.signal.throwIfAborted();
  return shellCode(end);
}

function describe(endpoints: Endpoints): string {
  const { cluster, masters, agents, marathon, dns, loadBalancer, zookeeper, socks, leader } = endpoints;
  const services = [
    ...(endpoints.leaderAddress ? [endpoints.leaderAddress] : []),
    ...(marathon?.all ?? []),
    ...(dns === undefined ? [] : [{ key: "mesos-dns", ...dns.http }]),
    ...(loadBalancer === undefined
      ? []
      : [
          { key: "lb", ...loadBalancer },
          { key: "lb's page", ...loadBalancer.page },
        ]),
  ];
  const nodes = [...masters, ...agents, ...services];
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
          "The proxy runs in the cluster: with it the addresses in Mesos' own pages work,",
          `for example  curl --proxy socks5h://${socks} ${urlOf({ ...leader, published: undefined })}/state`,
        ]),
    "",
    "Ctrl-C closes this.",
  ];
  return `${rows.join("\n")}\n`;
}
