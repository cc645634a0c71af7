import type { Offer } from "./scheduler";

type Amounts = Readonly<Partial<Record<"cpus" | "mem", number>>>;

/** An agent in the master's /state. */
export interface ListedAgent {
  readonly id: string;
  /** The agent's libprocess PID, such as `slave(1)@10.0.0.1:5051`. */
  readonly pid: string;
  readonly resources: Amounts;
  readonly used_resources?: Amounts;
  readonly unreserved_resources?: Amounts;
  readonly reserved_resources?: Readonly<Record<string, Amounts>>;
}

/** A task that tests one containerizer of one agent. */
export interface ReadyTask {
  readonly id: string;
  /** The agent's name in the cluster, such as `agent-1`. `agentId` is the id that Mesos assigned to it. */
  readonly agent: string;
  readonly agentId: string;
  /** The image for a Docker task. Undefined for a Mesos containerizer task. */
  readonly image: string | undefined;
}

/**
 * The minimum and maximum resources that a readiness task requests. The minimum is the smallest amount that Mesos
 * offers (apache/mesos src/master/constants.hpp).
 */
const minimum = { cpus: 0.01, mem: 32 };
const maximum = { cpus: 0.1, mem: 64 };
const kinds = ["cpus", "mem"] as const;

/** Whether an agent has no room for a readiness task. Such an agent is already running tasks, so it needs no test. */
export function isFull({ resources, used_resources: used = {} }: ListedAgent): boolean {
  return kinds.some(
    (kind) => (used[kind] ?? 0) > 0 && (resources[kind] ?? 0) - (used[kind] ?? 0) < minimum[kind],
  );
}

/** Finds a role to which the agent offers both CPU and memory. */
export function roleFor({
  unreserved_resources: free = {},
  reserved_resources: reserved = {},
}: ListedAgent): string {
  const suffices = ([, own]: readonly [string, Amounts]): boolean =>
    kinds.every((kind) => Math.max(free[kind] ?? 0, own[kind] ?? 0) >= minimum[kind]);
  return [["*", {}] as const, ...Object.entries(reserved)].find(suffices)?.[0] ?? "*";
}

/** Builds the TaskInfo for launching a task with an offer's resources. Returns undefined if the offer is too small. */
export function taskInfo({ id, image }: ReadyTask, offer: Offer): object | undefined {
  const resources = kinds.flatMap((kind) => {
    const offered = offer.resources.find(
      ({ name, scalar }) => name === kind && (scalar?.value ?? 0) >= minimum[kind],
    );
    // Copy the offered resource, so that its role and reservation are preserved.
    return offered === undefined
      ? []
      : [{ ...offered, scalar: { value: Math.min(offered.scalar?.value ?? 0, maximum[kind]) } }];
  });
  if (resources.length < kinds.length) return undefined;
  return {
    name: id,
    task_id: { value: id },
    agent_id: offer.agent_id,
    resources,
    command: { value: "true" },
    ...(image === undefined ? {} : { container: { type: "DOCKER", docker: { image } } }),
  };
}
