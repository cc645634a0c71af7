import assert from "node:assert/strict";
import { cli, patient, type Running, start, succeeds } from "../harness";
import { until } from "../until";
import { marksOn } from "./marks";
import { drillCluster } from "./scenes";

/** For each drill, a pattern that matches the Docker or kernel state while its fault is active. */
export const faultMarks = {
  "leader-dies": /^master-\d exited$/,
  "leader-freezes": /^master-\d paused$/,
  "agent-restarts": /^agent-1 idle$/,
  "agent-lost": /^agent-1 exited$/,
  "agent-partitioned": /^agent-1 filtered$/,
  "connection-cut": /^master-\d filtered$/,
  "zookeeper-quorum-lost": /^zookeeper-2 exited,zookeeper-3 exited$/,
} as const;

type Drill = keyof typeof faultMarks;

/** Returns the settings of a cluster whose master does not remove an agent that is away for five minutes. */
export function patientCluster(zookeepers: number): object {
  const masters = { count: 3, flags: { ...patient, max_agent_ping_timeouts: 200 } };
  return { ...drillCluster("1.11.0", zookeepers), masters, agents: [{ resources: "cpus:1;mem:256" }] };
}

/** Starts a long drill, and resolves once its fault is visible. */
export async function inEffect(cluster: string, drill: Drill): Promise<Running> {
  const running = start([
    "bin/mesos-matrix",
    "drill",
    cluster,
    drill,
    "--when",
    "now",
    "--for",
    "5m",
    "--yes",
  ]);
  try {
    await running.sees(/until the fault is undone/);
    assert.match((await marksOn(cluster, drill === "connection-cut")).join(), faultMarks[drill]);
    return running;
  } catch (error) {
    running.child.kill("SIGINT");
    await running.ended;
    throw error;
  }
}

export async function assertRecovers(cluster: string, drill: Drill): Promise<void> {
  assert.deepEqual(await marksOn(cluster, drill === "connection-cut"), []);
  await succeeds(cli(["wait", cluster]));
}

/** Sends a signal to a drill in the middle of its fault, and asserts that the cluster recovers. */
export async function assertUndone(
  cluster: string,
  drill: Drill,
  signal: "SIGINT" | "SIGKILL",
): Promise<void> {
  const running = await inEffect(cluster, drill);
  running.child.kill(signal);
  if (signal === "SIGINT") assert.equal((await running.ended).code, 130);
  else
    await until(
      "the watchdog undoes the fault",
      async () => (await marksOn(cluster, drill === "connection-cut")).length === 0 || undefined,
      120,
      1000,
    );
  await assertRecovers(cluster, drill);
}
