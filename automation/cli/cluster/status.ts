import { linkOf, withHosts } from "../../../core/connection/host-links";
import { alignedRows, count, list } from "../../../core/base/text";
import { connectCommandOf } from "../../../core/model/connect-command";
import { certificateNotes, taskNetworkNotes } from "../../../core/update/keep/notes";
import { mesosKind } from "../../../core/model/mesos-kind";
import { clientScheme } from "../../../core/model/scheme";
import { judge } from "../../../core/readiness/judge";
import { observe } from "../../../core/observation/observe";
import { proveReady } from "../../../core/readiness/prove";
import { failureLines, proveByTasks } from "../../../core/readiness/ready-task/prove";
import { deadHostLines, findDownNodes, downLines, downLinesNow } from "../../../core/checks/stopped-nodes";
import { containerEndpoints, findEndpoints } from "../../clusters/access/endpoints";
import { unboundServicePorts } from "../../../core/change/app-ports";
import { appStatuses, awaitApps } from "../../../core/change/app-readiness";
import { findOpenPorts } from "../../../core/hosts/open-ports";
import { reachablePart, visibleDeployment } from "../../../core/inventory/deployed";
import type { Interruption } from "../../terminal/interruption";
import { answer, rest, info, warn, working } from "../messages";
import { hostStatus } from "./host-status";
import { readyText } from "./ready-text";
import { localHost } from "../../../core/model/logical-names";
import { hasFinished, unmetUserConditions } from "../../../core/observation/judge-user";
import type { ReadinessNode, Role } from "../../../core/model/plan";
import type { NodeObservation } from "../../../core/observation/observation";
import { readableLine } from "../../report/text";
import { selectedMachine } from "../../../core/system/machine-selection";
import { isRouted } from "../../../core/system/routes";
import { lastExit, type LastExit } from "./last-exit";

export interface StatusCommandOptions {
  readonly task?: boolean;
  readonly json?: boolean;
}

/**
 * `mesos-matrix status NAME`: shows the current state of every node. Exits with 4 if the cluster is not
 * ready.
 */
export async function statusCommand(
  name: string,
  options: StatusCommandOptions,
  { signal }: Interruption,
): Promise<number> {
  const whole = await visibleDeployment(name);
  const deployment = { ...whole, plan: reachablePart(whole) };
  const { readiness, network } = deployment.plan;
  for (const note of [...taskNetworkNotes(whole.plan), ...certificateNotes(whole.plan)]) info(note);
  const mesos = mesosKind(whole.plan.containers);
  const { seen, exits, failures, ofApps } = await withHosts(readiness.hosts, async (links) => {
    const now = await observe(readiness, links);
    const ends = await Promise.all(
      now.map(async ({ node, container }) =>
        (container?.restarts ?? 0) > 0 ? lastExit(node, linkOf(links, node.host).engine) : undefined,
      ),
    );
    const found = { seen: now, exits: ends, ofApps: await appStatuses(deployment, now, links, signal) };
    if (options.task !== true || judge(now).missing.length > 0) return { ...found, failures: [] };
    const how = { timeoutSeconds: readiness.timeoutSeconds, onProgress: info, signal };
    return { ...found, failures: await proveByTasks(now, links, how) };
  });
  const { missing: ofMesos, leader } = judge(seen);
  const ofUser = unmetUserConditions(seen);
  const { containers: users = [] } = containerEndpoints(seen);
  // The ports that another machine publishes are on its own loopback.
  const isHere = selectedMachine() === undefined;
  const nodes = seen.map(({ node, container, healthy, version }, i) => ({
    node: node.key,
    container: node.container,
    status: container?.status ?? "missing",
    restarts: container?.restarts ?? 0,
    lastExit: exits[i],
    healthy,
    version: version ?? null,
    leads: node.key === leader?.key,
    published:
      (!isHere || (node.user && node.host !== localHost) ? undefined : container?.published[node.port]) ??
      null,
    ports: isHere ? users.find(({ key }) => key === node.key)?.ports : undefined,
  }));
  const { apps, explanations } = ofApps;
  const unbound = await unboundServicePorts(deployment.plan, { onProgress: info, signal, timeoutSeconds: 0 });
  const unmetForApps = [
    ...apps.filter(({ ready }) => !ready).map(({ id }) => `the app ${id} is healthy`),
    ...unbound.map(({ app, port }) => `the load balancer can bind port ${port} for ${app}`),
  ];
  const ofHosts = await hostStatus(whole, deployment.plan);
  const conditions = [
    ...ofHosts.conditions,
    ...[...ofMesos, ...ofUser, ...failures].map(({ condition }) => condition),
    ...unmetForApps,
  ];
  const finished = seen.filter(hasFinished).map(({ node }) => node.key);
  const rows = alignedRows(
    nodes.map(({ node, status, restarts, version, leads, published, ports }, i) => {
      const health = status === "running" ? seen[i]?.container?.health?.status : undefined;
      const url = published === null ? "" : `${clientScheme(readiness.nodes, node)}://127.0.0.1:${published}`;
      const own = ports?.flatMap((one) =>
        one.published === undefined ? [] : `${one.published} (its port ${one.port})`,
      );
      return [
        [node],
        [status],
        [finished.includes(node) ? "finished" : "", version, health],
        [own?.join(", ") ?? url, leads ? "leads" : "", restarts > 0 ? count(restarts, "restart") : ""],
      ].map((parts) => parts.filter(Boolean).join("  "));
    }),
  );
  const explained = seen.flatMap(({ node }, i) => [rows[i], ...exitLines(node, exits[i])]);
  const needsTunnels =
    leader !== undefined && (network === undefined || !(await isRouted(leader.address, network.gateway)));
  const wayIn = needsTunnels ? [`to browse: ${connectCommandOf(name)}`] : [];
  const open = await findOpenPorts(deployment.plan);
  const end =
    conditions.length === 0
      ? [`${name} is ready${options.task === true ? " for tasks" : ""}: ${mesos} Mesos ${versionsText(seen)}`]
      : [
          ...(conditions.length > ofUser.length ? ["missing:"] : []),
          ...ofHosts.conditions.map((condition) => `  - ${condition}`),
          ...ofMesos.map(({ condition }) => `  - ${condition}`),
          ...unmetForApps.map((condition) => `  - ${condition}`),
          ...failureLines(failures),
          ...explanations,
          ...ofUser.map(({ condition, problem }) => problem ?? condition),
          ...downLines(name, findDownNodes(seen)),
          ...deadHostLines(whole),
        ];
  const tasks = options.task === true ? { failedTasks: failures } : {};
  answer(
    options,
    {
      cluster: name,
      mesos,
      nodes: [...nodes, ...ofHosts.nodes],
      ...ofHosts.json,
      ...(apps.length === 0 ? {} : { apps }),
      ...(open.ports.length === 0 ? {} : { openPorts: open.ports }),
      missing: conditions,
      ...tasks,
    },
    `${[...explained, ...apps.map(({ text }) => `app ${text}`), ...ofHosts.lines, ...open.lines, ...wayIn, ...end].join("\n")}\n`,
  );
  return conditions.length === 0 ? 0 : 4;
}

/**
 * `mesos-matrix wait NAME`: waits until the cluster and its apps are ready again, and exits with 4 on timeout. `timeout` is
 * in seconds, and covers both. By default, each has its own timeout from the config.
 */
export async function waitCommand(
  name: string,
  { timeout, json }: { readonly timeout?: number; readonly json?: boolean },
  { signal }: Interruption,
): Promise<number> {
  const deployment = await visibleDeployment(name);
  const { plan } = deployment;
  const { readiness } = plan;
  const proof = await proveReady(
    // Skip the trial task that the readiness check normally launches, because a test may be running and must
    // not see an extra framework.
    { ...readiness, task: undefined, timeoutSeconds: timeout ?? readiness.timeoutSeconds },
    { signal, onProgress: working },
  ).finally(rest);
  if ("ready" in proof) {
    const timeoutSeconds = timeout === undefined ? undefined : Math.max(0, timeout - proof.seconds);
    const problem = await awaitApps(deployment, {
      signal,
      onProgress: info,
      working,
      timeoutSeconds,
    }).finally(rest);
    if (problem !== undefined) {
      warn(problem);
      return 4;
    }
    const endpoints = await findEndpoints(plan);
    const { key } = endpoints?.leader ?? proof.leader;
    const text =
      endpoints === undefined ? `${name} was ready, but has no leading master now\n` : readyText(endpoints);
    answer({ json }, { cluster: name, ready: true, leader: key }, text);
    return 0;
  }
  warn([`${name} is ${proof.message}`, ...(await downLinesNow(name, readiness))].join("\n"));
  return proof.kind === "not-ready" ? 4 : 1;
}

const longestLine = 200;

/** These exits are part of how the programs work. Any other message may be a crash, and is only quoted. */
const usualExits: Partial<Readonly<Record<Role, readonly [message: RegExp, text: string]>>> = {
  master: [/Lost leadership/, "a master exits by design if it loses the lead"],
  marathon: [
    /disconnected|abdicat|leadership/i,
    "Marathon exits by design if it loses the leading master or ZooKeeper",
  ],
  "mesos-dns": [/master detection timed out/, "Mesos-DNS exits by design if no master leads for a while"],
};

/** Names the version of Mesos. If the nodes differ, names each: `1.11.0 (3 masters) and 1.8.1 (2 agents)`. */
function versionsText(seen: readonly Pick<NodeObservation, "node" | "version">[]): string {
  const roles: readonly Role[] = ["master", "agent"];
  const nodes = seen.filter(({ node }) => roles.includes(node.role));
  const versions = [...new Set(nodes.flatMap(({ version }) => version ?? []))];
  if (versions.length <= 1) return versions.join();
  const runBy = (version: string): string[] =>
    roles.flatMap((role) => {
      const { length } = nodes.filter((one) => one.node.role === role && one.version === version);
      return length === 0 ? [] : count(length, role);
    });
  return list(versions.map((version) => `${version} (${runBy(version).join(", ")})`));
}

/** Explains a node's latest restart, below its row. */
function exitLines({ role }: ReadinessNode, exit: LastExit | undefined): string[] {
  if (exit === undefined) return [];
  if (exit.line === undefined) return [`  last exited at ${exit.at}, without a message in its log`];
  const usual = usualExits[role];
  return [
    `  last exited at ${exit.at}, after logging:`,
    `    ${readableLine(exit.line, longestLine)}`,
    ...(usual?.[0].test(exit.line) === true ? [`  ${usual[1]}`] : []),
  ];
}
