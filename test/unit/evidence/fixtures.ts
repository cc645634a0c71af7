import type { Evidence, LogLine, NodeEvidence } from "../../../automation/observation/evidence/evidence";
import { planCluster } from "../../../core/plan/cluster";
import { exchangeOf, type Sent } from "../claims/wire";
import { agentGroup, clusterSpec, planInputs } from "../fixtures";

/** Returns the timestamp that is `seconds` after 2026-01-31 12:00 UTC. */
export function at(seconds: number): string {
  return new Date(Date.UTC(2026, 0, 31, 12) + seconds * 1000).toISOString();
}

/** Converts strings to log lines with timestamps one second apart. */
export function logLines(...texts: readonly string[]): LogLine[] {
  return texts.map((text, i) => ({ at: at(i), text }));
}

/**
 * Builds the logs and state that would be collected after a test failure. The cluster is healthy and has one
 * ZooKeeper server, one master and one agent. Tests override the fields that they need.
 */
export function evidence(
  change: Partial<Omit<Evidence, "nodes">> & {
    readonly nodes?: Readonly<Record<string, Partial<NodeEvidence>>>;
  } = {},
): Evidence {
  const spec = clusterSpec({ agents: [agentGroup({ count: 1 })] });
  const plan = planCluster(spec, planInputs());
  return {
    plan,
    up: { kind: "ready" },
    test: {
      started: at(10),
      ended: at(20),
      outcome: { code: 1, signal: undefined, timedOut: false },
      lines: [],
    },
    engine: [],
    tasks: [],
    ...change,
    nodes: plan.containers.map((container) => ({
      plan: container,
      version: container.role === "zookeeper" ? undefined : "1.11.0",
      finalState: { status: "running", exitCode: 0, restarts: 0, outOfMemory: false, error: "" },
      argv: container.argv,
      env: [],
      log: [],
      state: undefined,
      metrics: {},
      ...change.nodes?.[container.key],
    })),
  };
}

/** Builds the same with a complete record of these messages. The test runs from second 10 to 20. */
export function recorded(wire: readonly Sent[], change: Parameters<typeof evidence>[0] = {}): Evidence {
  return evidence({ exchange: exchangeOf(Date.parse(at(0)), wire), ...change });
}
