import { mkdirSync } from "node:fs";
import * as path from "node:path";
import { runChild, shellCode } from "../../system/child-process";
import { testEnvironment, urlOf, type Endpoints } from "../../cluster/endpoints";
import { withoutLeader } from "../../cluster/stopped-nodes";
import { testAccess } from "../../cluster/test-access";
import { visiblePlan } from "../../inventory/deployed";
import { workFolder } from "../../inventory/program-record";
import { aborted } from "../../../engine/aborted";
import { PreconditionError } from "../../../engine/precondition";
import { reachCluster } from "../../cluster/connect";
import type { Interruption } from "../interruption";
import { print } from "../messages";
import { libmesosOfRunning } from "./libmesos";
import { rowFormat } from "./ready-text";
import { containerRows } from "../../cluster/container-endpoints";

/**
 * `mesos-matrix connect NAME [-- CMD...]`: opens tunnels to every node of a cluster and a SOCKS proxy into
 * it, until Ctrl-C or until CMD exits. Returns CMD's exit code.
 */
export async function connectCommand(
  name: string,
  command: readonly string[],
  interruption: Interruption,
): Promise<number> {
  const { signal } = interruption;
  const plan = await visiblePlan(name);
  return reachCluster(
    plan,
    async ({ endpoints, lost }) => {
      if (endpoints === undefined) {
        throw await withoutLeader(plan);
      }
      const broken = lost.then((connection) => {
        throw new PreconditionError(
          `the connection to ${connection} was lost\nrun connect again when it is back`,
        );
      });
      if (command.length === 0) {
        print(describe(endpoints));
        // Start a timer to keep the process alive, because an abort listener alone would let it exit.
        using _alive = setInterval(() => undefined, 60_000);
        await Promise.race([aborted(signal), broken]);
        return 0;
      }
      const tag = plan.readiness.nodes.find((node) => node.role === "master")?.version ?? "";
      const out = path.join(workFolder(name), "out");
      mkdirSync(out, { recursive: true });
      const libmesos = await libmesosOfRunning(plan, endpoints, signal);
      using access = await testAccess(plan, endpoints);
      const env = { ...testEnvironment(endpoints, { cell: name, tag, out, libmesos }), ...access.variables };
      const ended = runChild({ argv: command, env, timeout: undefined, signal, log: undefined });
      const code = shellCode(await Promise.race([ended, broken]));
      return signal.aborted ? 130 : code;
    },
    signal,
  );
}

function describe(endpoints: Endpoints): string {
  const { cluster, masters, agents, marathon, dns, loadBalancer, zookeeper, socks, leader } = endpoints;
  const services = [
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
