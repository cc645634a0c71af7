import { docker, DockerError } from "../../../engine/docker";
import { linkOf, withHosts } from "../../../engine/hosts";
import { PreconditionError } from "../../../engine/precondition";
import { hasFinished } from "../../../readiness/judge-user";
import { proveReady } from "../../../readiness/prove";
import { observeContainers } from "../../../readiness/observe";
import { downLines, findDownNodes } from "../../clusters/access/stopped-nodes";
import { clearDrills } from "../../drills/clear";
import { deployedPlan } from "../../clusters/inventory/deployed";
import { holdCluster } from "../../clusters/inventory/holds/hold";
import { requireOwnEngine } from "../../clusters/inventory/own-engine";
import type { Interruption } from "../interruption";
import { answer, rest, say, warn, working } from "../messages";

/**
 * `mesos-matrix start NAME [NODE]`: starts the given node, or all nodes that are down. Once every node is
 * running, the command waits for the cluster to become ready, and exits with 4 if that fails.
 */
export async function startCommand(
  name: string,
  wanted: string | undefined,
  options: { readonly json?: boolean },
  { signal }: Interruption,
): Promise<number> {
  using hold = holdCluster(name, "fault", { work: "start" });
  await requireOwnEngine(name);
  const { readiness, containers } = await deployedPlan(name);
  const keys = readiness.nodes.map(({ key }) => key);
  if (wanted !== undefined && !keys.includes(wanted))
    throw new PreconditionError(
      `${name} has no node ${wanted}\nwrite one of ${keys.join(", ")}, or none for all`,
    );
  // Start an agent's Docker proxy too, because the agent shares the proxy's network. The proxy starts first,
  // because it comes before the agent in the plan.
  const chosen =
    wanted === undefined ? keys : [wanted, containers.find(({ key }) => key === wanted)?.networkOf];

  for (const line of await clearDrills(name)) say(`after a drill was killed, ${line}`);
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
      say(`starting ${node.key}`);
      // The readiness check starts the user's containers in the right order.
      if (node.user !== undefined && state === "stopped" && own.length === down.length) continue;
      const { engine } = linkOf(links, node.host);
      await docker([state === "paused" ? "unpause" : "start", node.container], { engine }).catch(
        (error: unknown) => {
          if (!(error instanceof DockerError)) throw error;
          throw new PreconditionError(
            `${node.key} failed to start: ${error.message}\nrun mesos-matrix up to recreate it`,
          );
        },
      );
    }
    return {
      started: own.map(({ node }) => node.key),
      others: down.filter((one) => !own.includes(one)),
      isDone: seen.some((one) => one.node.key === wanted && hasFinished(one)),
    };
  });

  // Waiting for readiness changes nothing, so other commands may proceed.
  hold.release();

  const already = `${wanted ?? "every node"} ${isDone ? "has finished" : "runs"} already`;
  const did = started.length === 0 ? already : `started ${started.join(", ")}`;
  if (others.length > 0) {
    answer(
      options,
      { cluster: name, started, ready: false },
      [did, ...downLines(name, others), ""].join("\n"),
    );
    return 0;
  }
  const proof = await proveReady(
    { ...readiness, task: undefined },
    { signal, onProgress: working, starts: "all" },
  ).finally(rest);
  const ready = "ready" in proof;
  answer(options, { cluster: name, started, ready }, `${did}${ready ? `; ${name} is ready` : ""}\n`);
  if (!ready) warn(`${name} is ${proof.message}`);
  return ready ? 0 : 4;
}
