import { quoteLines } from "../../../core/engine/container-log";
import { inspectContainers } from "../../../core/engine/docker-queries";
import { errorMessage } from "../../../core/base/errors";
import { linkOf, withHosts } from "../../../core/connection/host-links";
import type { ClusterPlan, ReadinessNode } from "../../../core/model/plan";
import { troubleOf } from "../../../core/observation/judge-user";
import { crashOutput } from "../../../core/observation/stack-traces";
import { stopUserContainers } from "../../../core/readiness/stop-user-containers";
import { containerStatusOf, type EngineEvent } from "../../observation/evidence/evidence";
import { intendedFaults, type IntendedFault } from "../../../core/records/fault-log";
import { located } from "../../../core/records/host-record";
import type { ContainersAfterTest, TroubledContainer } from "../../observation/evidence/facts";

/** Go prints the stack of every goroutine after its error. */
const linesRead = 5000;

export function hasUserContainers({ containers }: ClusterPlan): boolean {
  return containers.some(({ role }) => role === "user");
}

/** Stops the user's containers gracefully. Never rejects. */
export function stopContainersOf(plan: ClusterPlan): Promise<void> {
  return onTheirHost(plan, stopUserContainers).catch(() => undefined);
}

/**
 * Inspects the user's containers once, and quotes the logs of those that are in trouble. Never rejects.
 * @param events the engine's events since the containers were first started, as far as they are known
 */
export async function observeAfterTest(
  plan: ClusterPlan,
  faults: readonly IntendedFault[],
  events: readonly EngineEvent[] = [],
): Promise<{ readonly containers: ContainersAfterTest; readonly restarts: readonly string[] }> {
  const faultsAt = ({ key }: ReadinessNode): number =>
    faults.filter(({ nodes }) => nodes.includes(key)).length;
  try {
    return await onTheirHost(plan, async (nodes, engine) => {
      const inspected = await inspectContainers(
        nodes.map(({ container }) => container),
        { engine },
      );
      const seen = nodes
        .filter(({ user }) => user?.isTest !== true)
        .map((node) => ({
          node,
          found: inspected.find(({ Name }) => Name === `/${node.container}`),
        }));
      const troubled = seen.map(async ({ node, found }): Promise<TroubledContainer[]> => {
        const circumstances = { isJob: node.user?.finishes === true, faulted: faultsAt(node) > 0 };
        const trouble = troubleOf(found && containerStatusOf(found), circumstances);
        if (trouble === undefined) return [];
        const lastLines =
          found === undefined ? [] : crashOutput(await quoteLines(node, linesRead, engine)).lines;
        return [{ key: node.key, trouble, lastLines }];
      });
      const restarts = seen.flatMap(({ node, found }) => {
        if (plan.containers.find(({ key }) => key === node.key)?.restart === "no") return [];
        // Docker counts from zero again when a drill starts the container.
        const starts = events.filter((event) => event.node === node.key && event.action === "start").length;
        const times = Math.max(found?.RestartCount ?? 0, starts - 1 - faultsAt(node));
        return times > 0
          ? `your container ${node.key} exited and was restarted ${times === 1 ? "once" : `${times} times`}`
          : [];
      });
      const finished = seen.flatMap(({ node, found }) =>
        found?.State.Status === "exited" && found.State.ExitCode === 0 ? node.key : [],
      );
      return { containers: { troubled: (await Promise.all(troubled)).flat(), finished }, restarts };
    });
  } catch (error) {
    return { containers: { gap: errorMessage(error) }, restarts: [] };
  }
}

/** Describes what happened to the user's containers during a command whose exit code is the only verdict. */
export async function containerWarnings(plan: ClusterPlan, since: string): Promise<string[]> {
  if (!hasUserContainers(plan)) return [];
  const { containers, restarts } = await observeAfterTest(plan, intendedFaults(plan.cluster, since));
  const troubled = "gap" in containers ? [] : containers.troubled;
  return [...troubled.map(({ key, trouble }) => `your container ${key} ${trouble}`), ...restarts];
}

/** All of the user's containers are on one host. */
export async function onTheirHost<T>(
  plan: ClusterPlan,
  work: (nodes: readonly ReadinessNode[], engine: string | undefined) => Promise<T>,
): Promise<T> {
  const { readiness } = located(plan);
  const nodes = readiness.nodes.filter(({ role }) => role === "user");
  const host = nodes[0]?.host ?? "";
  const hosts = readiness.hosts.filter(({ key }) => key === host);
  return withHosts(hosts, (links) => work(nodes, linkOf(links, host).engine));
}
