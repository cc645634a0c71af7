import assert from "node:assert/strict";
import { deployedPlan } from "../../../core/inventory/deployed";
import type { DrillResult } from "../../../automation/report/run-report";
import type { clusterDrills } from "../../../core/model/spec/drill-spec";
import { queryLeader } from "../../../core/observation/ask";
import { cli, clusterText, Scratch, start, succeeds } from "../harness";
import { until } from "../until";

type ClusterDrill = (typeof clusterDrills)[number];

/** Master timeouts that keep the drills quick but are still long enough for a busy machine. */
export const shortTimeouts = {
  zk_session_timeout: "6secs",
  agent_ping_timeout: "2secs",
  max_agent_ping_timeouts: 5,
};

/** Returns the settings of a cluster that supports every drill. */
export function drillCluster(version: string, zookeepers = 3): object {
  return {
    mesos: { version, image: "apache" },
    timings: "fast",
    flags: { zk_session_timeout: shortTimeouts.zk_session_timeout },
    zookeeper: { count: zookeepers },
    masters: { count: 3, flags: shortTimeouts },
    agents: [
      {
        count: 2,
        resources: "cpus:1;mem:256",
        flags: { executor_reregistration_timeout: "4secs" },
      },
    ],
  };
}

export async function bringUp(name: string, cluster: object): Promise<void> {
  using scratch = new Scratch();
  const document = clusterText(cluster, name);
  await succeeds(cli(["up", scratch.file("cluster.yaml", document)], { seconds: 600 }));
}

interface MasterState {
  readonly id: string;
  readonly pid: string;
  readonly elected_time: number;
  readonly slaves: readonly { readonly id: string; readonly reregistered_time?: number }[];
  readonly frameworks: readonly {
    readonly id: string;
    readonly registered_time: number;
    readonly reregistered_time?: number;
    readonly tasks: readonly { readonly id: string; readonly state: string }[];
  }[];
}

/**
 * The parts of the Mesos state that each drill must change. Checking them ensures that a drill cannot pass by
 * doing nothing.
 */
const traces: Readonly<Record<ClusterDrill, readonly (keyof ReturnType<typeof aspects>)[]>> = {
  "leader-dies": ["leader", "election", "subscription", "registrations"],
  "leader-freezes": ["leader", "election", "subscription", "registrations"],
  "agent-restarts": ["registrations"],
  "agent-lost": ["agents", "tasks", "givenUp"],
  "agent-partitioned": ["registrations", "givenUp"],
  "zookeeper-quorum-lost": ["election", "subscription", "registrations"],
  "connection-cut": ["subscription"],
};

/** The parts of the Mesos state that each drill is allowed, but not required, to change. */
const mayChange: Partial<typeof traces> = {
  // The leader may stay the same, because the same master can win the new election.
  "zookeeper-quorum-lost": ["leader", "givenUp"],
  // The metrics may change, because a new leader starts counting from zero.
  "leader-dies": ["givenUp"],
  "leader-freezes": ["givenUp"],
  // The tasks may change, because the framework can replace an unreachable task.
  "agent-partitioned": ["tasks"],
  "agent-lost": ["registrations"],
};

/**
 * Runs one drill against the sample framework. Asserts that the drill's checks pass and that the Mesos state
 * changed as expected.
 */
export async function passesDrill(cluster: string, name: ClusterDrill): Promise<void> {
  using out = new Scratch();
  const variables = [`MESOS_MATRIX_DRILL=${name}`, `MESOS_MATRIX_OUT=${out.path}`];
  const command = ["env", ...variables, "node", "examples/node-framework/main.js", "2"];
  const framework = start(["bin/mesos-matrix", "connect", cluster, "--", ...command], { seconds: 400 });
  try {
    const before = await withTwoTasks(cluster);
    const drill = await cli(["drill", cluster, name, "--json", "--yes"], { seconds: 300 });
    assert.equal(drill.code, 0, `${drill.stdout}\n${drill.stderr}`);
    const { claims } = (JSON.parse(drill.stdout) as { drill: DrillResult }).drill;
    assert.deepEqual(
      claims.filter(({ outcome }) => outcome !== "passed"),
      [],
    );
    const after = await withTwoTasks(cluster);
    const changed = (Object.keys(before) as (keyof typeof before)[]).filter(
      (key) => before[key] !== after[key] && mayChange[name]?.includes(key) !== true,
    );
    assert.deepEqual(changed.sort(), traces[name].toSorted(), JSON.stringify({ before, after }, null, 1));
    out.file("drilled", name);
    await succeeds(framework.ended);
  } finally {
    // Create the file that tells the framework to shut down, so that it does not affect the next drill.
    out.file("drilled", name);
    const timer = setTimeout(() => framework.child.kill("SIGTERM"), 10_000);
    await framework.ended;
    clearTimeout(timer);
  }
}

async function withTwoTasks(cluster: string): Promise<ReturnType<typeof aspects>> {
  const { readiness } = await deployedPlan(cluster);
  const state = await until("two tasks run", async () => {
    const now = (await queryLeader(readiness, "/state").catch(() => undefined)) as MasterState | undefined;
    const running = now?.frameworks
      .flatMap(({ tasks }) => tasks)
      .filter((task) => task.state === "TASK_RUNNING");
    return running?.length === 2 ? now : undefined;
  });
  return aspects(state, (await queryLeader(readiness, "/metrics/snapshot")) as Record<string, number>);
}

function aspects({ pid, elected_time, slaves, frameworks }: MasterState, metrics: Record<string, number>) {
  const list = (items: readonly unknown[]): string => items.map(String).sort().join(" ");
  return {
    leader: pid,
    election: elected_time,
    agents: list(slaves.map(({ id }) => id)),
    registrations: list(slaves.map((agent) => agent.reregistered_time)),
    givenUp: metrics["master/slave_unreachable_completed"],
    framework: list(frameworks.map(({ id }) => id)),
    subscription: list(frameworks.map((one) => one.reregistered_time ?? one.registered_time)),
    tasks: list(frameworks.flatMap(({ tasks }) => tasks.map(({ id }) => id))),
  };
}
