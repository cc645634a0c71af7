import { setTimeout as pause } from "node:timers/promises";
import { removeLeftovers } from "../core/inventory/engine-labels";
import { parseCluster } from "../core/config/cluster/cluster-file";
import type { ContainerPlan } from "../core/model/plan";
import { docker } from "../core/engine/docker";
import { reportFailure } from "./common";
import { bringUpByDocker, floorPlan } from "./docker-baseline";

/**
 * The failover benchmark kills the leading master, and measures the time until all agents have registered
 * with a new leader. It uses a simulated cluster on local Docker with `timings: fast`, three ZooKeeper servers, three
 * masters and three agents. It exits with 1 if a failover takes {@link MAX_SECONDS} or more. It needs Linux, where
 * containers are reachable by address.
 */
const MAX_SECONDS = 3;
const AGENTS = 3;
const runs = Number(process.argv[2] ?? 5);

async function main(): Promise<void> {
  const cluster = {
    mesos: { version: "1.11.0", image: "simulator" },
    timings: "fast",
    zookeeper: { count: 3 },
    masters: { count: 3 },
    agents: [{ count: AGENTS, resources: "cpus:1;mem:512" }],
  };
  const name = `bench-failover-${process.pid}`;
  const text = JSON.stringify({ apiVersion: "mesos-matrix/v1", kind: "Cluster", name, cluster });
  const spec = parseCluster(text, "bench", { defaultName: name });
  const took: number[] = [];
  try {
    const plan = await floorPlan(spec);
    await bringUpByDocker(plan);
    const masters = plan.containers.filter(({ role }) => role === "master");
    for (let i = 0; i < runs; i += 1) {
      const leader = await leading(masters);
      const killed = performance.now();
      await docker(["kill", leader.name]);
      await leading(masters.filter((master) => master !== leader));
      took.push((performance.now() - killed) / 1_000);
      await docker(["start", leader.name]);
      await leading(masters);
    }
  } finally {
    await removeLeftovers(spec.name);
  }
  took.sort((a, b) => a - b);
  const [fastest = 0, middle = 0, slowest = 0] = [0, Math.floor(took.length / 2), -1].map((at) =>
    took.at(at),
  );
  process.stdout.write(
    `a leading master with all ${AGENTS} agents after the death of the first, ${runs} times: ` +
      `median ${middle.toFixed(2)} s, from ${fastest.toFixed(2)} to ${slowest.toFixed(2)} s\n`,
  );
  if (slowest >= MAX_SECONDS) process.exitCode = 1;
}

/** Waits until one master is the leader and all agents have registered with it. */
async function leading(masters: readonly ContainerPlan[]): Promise<ContainerPlan> {
  for (const deadline = performance.now() + 60_000; performance.now() < deadline;) {
    const metrics = await Promise.all(masters.map(metricsOf));
    const found = masters.find(
      (_, i) => metrics[i]?.["master/elected"] === 1 && metrics[i]["master/slaves_active"] === AGENTS,
    );
    if (found !== undefined) return found;
    await pause(20);
  }
  throw new Error("timed out after 60 s waiting for a leading master with all agents");
}

async function metricsOf({ address }: ContainerPlan): Promise<Readonly<Record<string, number>> | undefined> {
  try {
    const response = await fetch(`http://${address}:5050/metrics/snapshot`, {
      signal: AbortSignal.timeout(1_000),
    });
    return (await response.json()) as Record<string, number>;
  } catch {
    return undefined;
  }
}

void main().catch(reportFailure);
