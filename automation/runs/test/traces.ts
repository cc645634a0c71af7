// Finds out from Mesos itself whether a test reached it. This needs no capture, but misses some kinds of request.
import { linkOf, withHosts } from "../../../core/connection/host-links";
import { timedLines } from "../../../core/engine/docker";
import { engineInfo } from "../../../core/engine/docker-queries";
import { ownUserAgent } from "../../../core/model/own-requests";
import type { ClusterPlan } from "../../../core/model/plan";
import { isAgentOrTask } from "../../../core/model/subnet";
import { testNodeIn } from "../../../core/model/user-dependencies";
import { observe } from "../../../core/observation/observe";

/** Mesos logs a request for its state or its APIs, but none for /health or /version. Source: apache/mesos src/common/http.cpp. */
const request = /\] HTTP \w+ for \S+ from ([\d.]+):\d+(?:$| with )/;
const fromUsOrNode = new RegExp(`User-Agent='(?:${ownUserAgent}'|libprocess/|mesos-dns)`, "i");
/** The libmesos driver does not subscribe over HTTP. Source: apache/mesos src/master/master.cpp. */
const driverSubscription = /\] Received SUBSCRIBE call for framework .* at \S+@([\d.]+):\d+$/;
/** Matches the calls that Marathon, its apps and executors send even without the test. */
const frameworkTraffic = /\/api\/v1\/(?:scheduler|executor) |Received SUBSCRIBE/;

const mostLines = 100_000;

/** Whether a master or an agent has logged a request of the test in the last `seconds`. */
export function hasLoggedRequest(plan: ClusterPlan, seconds: number, signal: AbortSignal): Promise<boolean> {
  const began = performance.now() - seconds * 1000;
  const nodes = plan.readiness.nodes.filter(({ role }) => role === "master" || role === "agent");
  return withHosts(
    plan.hosts,
    async (links) => {
      for (const [host, onHost] of Map.groupBy(nodes, (node) => node.host)) {
        const { engine } = linkOf(links, host);
        // The log has the engine's times, and that clock may differ from ours.
        const { SystemTime = "" } = await engineInfo({ engine, signal });
        const since = new Date(Date.parse(SystemTime) - (performance.now() - began)).toISOString();
        for (const { container } of onHost) {
          const lines = await timedLines(container, mostLines, engine, since);
          if (lines.some((line) => isRequestOfTest(line, plan))) return true;
        }
      }
      return false;
    },
    signal,
  );
}

/** Whether a line in a node's log shows a request that only the test can have sent. */
function isRequestOfTest(line: string, { containers, network, readiness }: ClusterPlan): boolean {
  const [, client] = request.exec(line) ?? driverSubscription.exec(line) ?? [];
  if (client === undefined || fromUsOrNode.test(line)) return false;
  const service = testNodeIn(readiness.nodes)?.key;
  const others = containers.filter(({ key }) => key !== service);
  const hasUserContainers = others.some(({ role }) => role === "user");
  // On ssh hosts, the test's tunnels and the containers send from the same addresses.
  if (network === undefined) return !hasUserContainers && !frameworkTraffic.test(line);
  const sender = others.find(({ address }) => address === client);
  if (sender === undefined) return client !== "127.0.0.1" && !isAgentOrTask(network.gateway, client);
  return sender.role === "leader-proxy" && !hasUserContainers && !frameworkTraffic.test(line);
}

/**
 * Counts the launches and kills that each master has been asked for. A test causes them through a scheduler that was
 * running before it, such as Marathon. The count is NaN for a master that does not answer.
 */
export async function countTaskCalls({ readiness }: ClusterPlan, signal: AbortSignal): Promise<number[]> {
  const nodes = readiness.nodes.filter(({ role }) => role === "master");
  const masters = await withHosts(
    readiness.hosts,
    (links) => observe({ ...readiness, nodes }, links),
    signal,
  );
  return masters.map(
    ({ metrics }) =>
      (metrics["master/messages_launch_tasks"] ?? NaN) + (metrics["master/messages_kill_task"] ?? NaN),
  );
}
