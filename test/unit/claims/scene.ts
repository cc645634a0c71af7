import { ConductReader } from "../../../automation/drills/claims/conduct";
import type { Facts } from "../../../automation/drills/claims/facts";
import {
  type History,
  noHistory,
  withObservation,
  withNoResponse,
} from "../../../automation/drills/claims/history";
import { judgeClaims } from "../../../automation/drills/claims/judge";
import { Ledger } from "../../../automation/drills/claims/ledger";
import type { Claim } from "../../../automation/report/run-report";
import type { DrillName } from "../../../core/model/spec/drill-spec";
import type { ReadinessNode } from "../../../core/model/plan";
import type {
  OperatorFramework,
  OperatorState,
  OperatorTask,
} from "../../../core/observation/operator-state";
import { exchangeOf, type Sent } from "./wire";

/** Converts seconds since the start of the fault to a timestamp in milliseconds. */
export const at = (seconds: number) => Date.UTC(2026, 0, 31, 12, 0, 10) + seconds * 1000;

export function framework(
  { id = "f1", name = "web", checkpoint = true, aware = true, failover = 60 } = {},
  more: Partial<OperatorFramework> = {},
): OperatorFramework {
  const capabilities = aware ? [{ type: "PARTITION_AWARE" }] : [];
  return {
    framework_info: { id: { value: id }, name, checkpoint, capabilities, failover_timeout: failover },
    connected: true,
    registered_time: { nanoseconds: 1 },
    ...more,
  };
}

/** Builds a task. The task's name is the part of `id` before the first dot. */
export function task(
  id: string,
  state = "RUNNING",
  agent = 1,
  more: Partial<OperatorTask> = {},
): OperatorTask {
  return {
    task_id: { value: id },
    name: id.split(".")[0] ?? "",
    framework_id: { value: "f1" },
    agent_id: { value: `S${agent}` },
    state: `TASK_${state}`,
    ...more,
  };
}

export interface Step {
  readonly second: number;
  readonly master?: string;
  /** If true, the master does not respond at this step of the simulated drill. */
  readonly silent?: true;
  readonly frameworks?: readonly OperatorFramework[];
  readonly removed?: readonly OperatorFramework[];
  readonly tasks?: readonly OperatorTask[];
  readonly unreachable?: readonly OperatorTask[];
  readonly completed?: readonly OperatorTask[];
  readonly executors?: NonNullable<OperatorState["get_executors"]>["executors"];
}

interface Options extends Partial<Pick<Facts, "earlier" | "waive">> {
  readonly effectiveSeconds?: number;
  readonly version?: string;
  readonly seconds?: number;
  readonly drivers?: readonly string[];
  /** The recorded messages, or why the record is incomplete. */
  readonly wire?: readonly Sent[];
  readonly missing?: string;
  /** When the test ended. */
  readonly until?: number;
  readonly after?: Partial<Facts["after"]>;
}

/**
 * Simulates a drill from a list of observed master states, and returns the input for the drill's checks. Steps with
 * a negative time describe the cluster before the fault. Each agent reports the tasks listed in the last step.
 */
export function scene(name: DrillName, steps: readonly Step[], options: Options = {}): Facts {
  const {
    version = "1.11.0",
    seconds = 5,
    drivers = [],
    earlier = { frameworks: [], tasks: [] },
    waive = [],
  } = options;
  const last = steps.at(-1);
  const on = (agent: number) => (last?.tasks ?? []).filter(({ agent_id }) => agent_id?.value === `S${agent}`);
  const node = (role: "master" | "agent", n: number): ReadinessNode => ({
    key: `${role}-${n}`,
    container: `${role}-${n}`,
    host: "local",
    role,
    version,
    reports: version,
    ...(role === "master" ? { address: `10.0.0.${n}`, port: 5050 } : { address: `10.0.1.${n}`, port: 5051 }),
  });
  const ledger = new Ledger();
  const conduct = new ConductReader();
  for (const message of exchangeOf(at(0), options.wire ?? []).messages)
    for (const reader of [ledger, conduct]) reader.add(message);
  const now = options.after?.at ?? at(Math.max(seconds, last?.second ?? 0) + 1);
  const { missing, until = now } = options;
  return {
    testimony:
      missing === undefined ? { ...ledger.duties(), conducts: conduct.conducts(), until } : { missing },
    drill: {
      name,
      targets: [name.startsWith("agent") ? "agent-1" : "master-1"],
      started: new Date(at(0)).toISOString(),
      ended: new Date(at(seconds)).toISOString(),
      effectiveSeconds: options.effectiveSeconds ?? seconds,
    },
    nodes: [node("master", 1), node("master", 2), node("agent", 1), node("agent", 2)],
    before: steps.filter(({ second }) => second < 0).reduce(play, noHistory),
    history: steps.reduce(play, noHistory),
    drivers: new Set(drivers),
    earlier,
    waive,
    after: {
      at: now,
      leader: last?.master ?? "master-1",
      missing: [],
      agentTasks: new Map([1, 2].map((n) => [`agent-${n}`, on(n)])),
      ...options.after,
    },
  };
}

/** Simulates a drill, evaluates one of its checks, and returns the result as `outcome: message`. */
export function verdict(id: Claim["id"], ...args: Parameters<typeof scene>) {
  const claim = judgeClaims(scene(...args)).find((one) => one.id === id);
  return `${claim?.outcome}: ${claim?.message}`;
}

function play(history: History, step: Step): History {
  const { master = "master-1" } = step;
  if (step.silent) return withNoResponse(history, master, at(step.second));
  return withObservation(history, {
    at: at(step.second),
    master,
    term: `id of ${master}`,
    state: stateIn(step),
  });
}

/** Returns the leader's answer to GET_STATE. */
export function stateIn(step: Omit<Step, "second">): OperatorState {
  const { frameworks = [], removed = [], tasks = [], unreachable = [], completed = [] } = step;
  const agents = [1, 2].map((n) => ({
    agent_info: { id: { value: `S${n}` } },
    pid: `slave(1)@10.0.1.${n}:5051`,
  }));
  return {
    get_frameworks: { frameworks, completed_frameworks: removed },
    get_tasks: { tasks, unreachable_tasks: unreachable, completed_tasks: completed },
    get_agents: { agents },
    get_executors: { executors: step.executors ?? [] },
  };
}
