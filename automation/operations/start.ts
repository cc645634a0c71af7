import { docker, DockerError } from "../../core/engine/docker";
import { linkOf, withHosts } from "../../core/connection/host-links";
import { PreconditionError } from "../../core/base/errors";
import { hasFinished } from "../../core/observation/judge-user";
import { proveReady } from "../../core/readiness/prove";
import { observeContainers } from "../../core/observation/observe";
import { downLines, findDownNodes, recreateRemedy } from "../../core/checks/stopped-nodes";
import { awaitApps } from "../../core/change/app-readiness";
import type { VisibleDeployment } from "../../core/inventory/deployed";
import { restoreFirewalls } from "../../core/hosts/restore-firewalls";
import { clearDrills } from "../drills/clear";
import { holdCluster } from "../../core/records/holds/hold";
import type { Caller } from "./caller";
import { testNodeIn } from "../../core/model/user-dependencies";
import { readmitAgents } from "../../core/change/resume";

export interface StartOutcome {
  readonly started: readonly string[];
  /** Whether the wanted node is a job that has finished. */
  readonly isDone: boolean;
  /** Describes the other nodes that are down. If there are any, readiness was not awaited. */
  readonly stillDown: readonly string[];
  /** Why the cluster did not become ready. */
  readonly problem?: string;
}

/**
 * Starts one node, or all that are down. Once every node is running, waits for the cluster and its apps to become ready.
 * @throws PreconditionError if a node is unknown, or cannot be started
 */
export async function startNodes(
  deployment: VisibleDeployment,
  wanted: string | undefined,
  { signal, onProgress, working, rest }: Caller,
): Promise<StartOutcome> {
  const { plan } = deployment;
  const { cluster: name, readiness, containers } = plan;
  using hold = holdCluster(name, "fault", { work: "start" });
  const keys = readiness.nodes.map(({ key }) => key);
  if (wanted !== undefined && !keys.includes(wanted))
    throw new PreconditionError(
      `${name} has no node ${wanted}\nwrite one of ${keys.join(", ")}, or none for all`,
    );
  if (wanted !== undefined && wanted === testNodeIn(readiness.nodes)?.key)
    throw new PreconditionError(
      `${wanted} is the test, which only a run starts\nto repeat it by hand: docker start --attach ${name}-${wanted}`,
    );
  // Start an agent's Docker proxy too, because the agent shares the proxy's network. The proxy starts first,
  // because it comes before the agent in the plan.
  const chosen =
    wanted === undefined ? keys : [wanted, containers.find(({ key }) => key === wanted)?.networkOf];

  for (const line of await clearDrills(name)) onProgress(`after a drill was killed, ${line}`);
  await restoreFirewalls(plan, plan, onProgress);
  const { started, others, isDone } = await withHosts(readiness.hosts, async (links) => {
    const seen = await observeContainers(readiness, links);
    // A container that exited with 0 may have been stopped, so it is started unless it is known to be a job.
    const unawaited = seen.filter((one) => hasFinished(one) && one.node.user?.finishes !== true);
    const stopped = unawaited.filter(({ node }) => chosen.includes(node.key));
    const down = [
      ...findDownNodes(seen),
      ...stopped.map(({ node }) => ({ node, state: "stopped" as const })),
    ];
    const own = down.filter(({ node }) => chosen.includes(node.key));
    const missing = own.filter(({ state }) => state === "missing");
    if (missing.length > 0) throw new PreconditionError(downLines(name, missing).join("\n"));
    for (const { node, state } of own) {
      onProgress(`starting ${node.key}`);
      // The readiness check starts the user's containers in the right order.
      if (node.user !== undefined && state === "stopped" && own.length === down.length) continue;
      const { engine } = linkOf(links, node.host);
      await docker([state === "paused" ? "unpause" : "start", node.container], { engine }).catch(
        (error: unknown) => {
          if (!(error instanceof DockerError)) throw error;
          throw new PreconditionError(
            `${node.key} failed to start: ${error.message}\nto recreate it, ${recreateRemedy(name)}`,
          );
        },
      );
    }
    if (own.length === down.length)
      await readmitAgents(
        plan,
        own.map(({ node }) => node),
        links,
        { signal, onProgress },
      );
    return {
      started: own.map(({ node }) => node.key),
      others: down.filter((one) => !own.includes(one)),
      isDone: seen.some((one) => one.node.key === wanted && hasFinished(one)),
    };
  });

  // Waiting for readiness changes nothing, so other commands may proceed.
  hold.release();

  if (others.length > 0) return { started, isDone, stillDown: downLines(name, others) };
  const proof = await proveReady(
    { ...readiness, task: undefined },
    { signal, onProgress: working, starts: "all" },
  ).finally(rest);
  const problem =
    "ready" in proof
      ? await awaitApps(deployment, { signal, onProgress, working }).finally(rest)
      : `${name} is ${proof.message}`;
  return { started, isDone, stillDown: [], ...(problem === undefined ? {} : { problem }) };
}
