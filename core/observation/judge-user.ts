// Judges a user's container: whether it is ready, and whether it is in trouble. The readiness check, the verdict and
// the likely cause all use these definitions.
import type { Condition } from "../model/spec/container-spec";
import type { ContainerState } from "../engine/container-state";
import type { ReadinessNode } from "../model/plan";
import { withDependencies } from "../model/user-dependencies";
import { type CommandFault, commandFaultMilliseconds } from "./command-fault";
import type { Missing, NodeObservation } from "./observation";

/** Whether one of the user's containers is ready. Without a health check, it only has to run. */
export function isUserReady({ user }: ReadinessNode, container: ContainerState | undefined): boolean {
  if (user?.isTest === true) return true;
  // One that offers a port has more likely been stopped than finished.
  if (container?.status === "exited")
    return container.exitCode === 0 && (user?.finishes ?? user?.ports.length === 0);
  return (
    user?.finishes !== true &&
    container?.status === "running" &&
    (container.health?.status ?? "healthy") === "healthy"
  );
}

/** Whether a job, such as a migration, has done its work. */
export function hasFinished({ node, container }: Pick<NodeObservation, "node" | "container">): boolean {
  return container?.status === "exited" && isUserReady(node, container);
}

/** Whether waiting for one of the user's containers is pointless. */
export function isUserFailure({ node, container }: NodeObservation): boolean {
  // It may be waiting for a database in this way, as it would under Compose.
  if (container?.status === "restarting") return false;
  if (container?.status === "exited" && node.user?.finishes === false) return true;
  const vitals = container && { ...container, health: container.health?.status };
  const isJob = node.user?.finishes === true;
  return troubleOf(vitals, { isJob, faulted: false }) !== undefined;
}

/** The latest exits of a container that its restart policy starts again. */
export interface ExitStreak {
  /** When its latest run started, on its engine's clock. */
  readonly started: number | undefined;
  /** Since when every exit has shown that its command cannot run, in monotonic milliseconds. */
  readonly since: number | undefined;
  /** Whether that has gone on for so long that waiting is pointless. */
  readonly isCertain: boolean;
}

/** Adds an exit that was not seen before. */
export function withExit(
  before: ExitStreak | undefined,
  started: number | undefined,
  fault: CommandFault | undefined,
  now: number,
): ExitStreak {
  const since = fault === undefined ? undefined : (before?.since ?? now);
  return { started, since, isCertain: since !== undefined && now - since >= commandFaultMilliseconds };
}

/** Lists what the user's containers lack. Those that only wait for another come last. */
export function unmetUserConditions(seen: readonly NodeObservation[]): Missing[] {
  const waits = ({ container }: NodeObservation): number => Number(container?.status === "created");
  return seen
    .filter(({ node, container }) => node.user !== undefined && !isUserReady(node, container))
    .toSorted((a, b) => waits(a) - waits(b))
    .map(({ node, container }) => {
      const isJob = node.user?.finishes === true;
      const goal = `${node.key} ${isJob ? "has finished" : "is healthy"}`;
      const state = stateText(container);
      const problem = `${node.key} ${isJob ? "has not finished" : "is not ready"}: ${state}`;
      return { node, goal, condition: `${goal} (${state})`, problem };
    });
}

/**
 * Decides what it means if a container that nothing waits for has exited with 0. It may be a job, or it may have been
 * stopped, so it is started again if it can be, as Compose does. Otherwise it has finished, unless another still
 * waits for its health check.
 */
export function withUnawaitedJobs(
  seen: readonly NodeObservation[],
  mayStart: (key: string) => boolean,
): NodeObservation[] {
  return seen.map((one) => {
    const { node, container } = one;
    if (node.user === undefined || node.user.finishes === true) return one;
    if (container?.status !== "exited" || container.exitCode !== 0) return one;
    if (mayStart(node.key)) return { ...one, healthy: false, container: { ...container, status: "created" } };
    const waitsForHealth = (other: NodeObservation): boolean =>
      other.container?.status === "created" && other.node.user?.after[node.key] === "service_healthy";
    const finishes = container.health === undefined || !seen.some(waitsForHealth);
    return { ...one, healthy: finishes, node: { ...node, user: { ...node.user, finishes } } };
  });
}

/**
 * Treats a finished container, such as a migration, as never started if one that it depends on, directly or not, was
 * created after it ran.
 */
export function withOutdatedJobs(seen: readonly NodeObservation[]): NodeObservation[] {
  const nodes = seen.map(({ node }) => node);
  return seen.map((one) => {
    const { container } = one;
    if (container?.times === undefined || !hasFinished(one)) return one;
    const needed = withDependencies(one.node.key, nodes);
    const { started } = container.times;
    const isOutdated = seen.some(
      (other) => needed.has(other.node.key) && (other.container?.times?.created ?? 0) > started,
    );
    return isOutdated ? { ...one, healthy: false, container: { ...container, status: "created" } } : one;
  });
}

/**
 * Lists the containers that are down, and whose dependencies allow them to start.
 * @param restarts whether that includes those that have exited
 */
export function startableNodes(
  seen: readonly NodeObservation[],
  started: ReadonlySet<string>,
  restarts: boolean,
): ReadinessNode[] {
  const holds = ([key, condition]: readonly [string, Condition]): boolean =>
    seen.some(
      ({ node, container }) =>
        node.key === key &&
        (isUserReady(node, container) ||
          (condition === "service_started" && container?.status === "running")),
    );
  return seen
    .filter(({ node, container }) => !started.has(node.key) && !isUserReady(node, container))
    .filter(
      ({ container }) => container?.status === "created" || (restarts && container?.status === "exited"),
    )
    .map(({ node }) => node)
    .filter(({ user }) => user !== undefined && Object.entries(user.after).every(holds));
}

/** The part of a container's state that shows whether it is well. */
export interface Vitals {
  readonly status: string;
  readonly exitCode: number;
  readonly outOfMemory?: boolean | undefined;
  /** Why the engine could not start it; usually empty. */
  readonly error?: string | undefined;
  readonly health?: string | undefined;
  readonly restarts?: number | undefined;
}

export interface ContainerSituation {
  /** Whether it is a job, such as a migration, that something waits for. */
  readonly isJob: boolean;
  /** Whether a drill or `kill` was aimed at it. */
  readonly faulted: boolean;
}

/** The exit code of a process that got SIGKILL. */
const killed = 137;

/** Some schedulers exit by design when they lose the master, and rely on their restart policy. */
const restartLoop = 3;

/**
 * Returns what is wrong with a container, to continue a sentence that begins with its name. Undefined if it is well.
 * @param vitals undefined if the container does not exist
 */
export function troubleOf(vitals: Vitals | undefined, circumstances: ContainerSituation): string | undefined {
  if (vitals === undefined) return "no longer exists";
  const { status, exitCode, outOfMemory = false, error = "", health, restarts = 0 } = vitals;
  const { isJob, faulted } = circumstances;
  if (error !== "" && status !== "running") return `cannot start (${error})`;
  if (outOfMemory) return "ran out of memory";
  // A fault kills a container or makes it unhealthy. Any other end is the container's own.
  if (status === "exited" || status === "dead") {
    const isExpected = exitCode === 0 || (exitCode === killed && faulted);
    return isExpected ? undefined : `exited with code ${exitCode}`;
  }
  if (status === "restarting" && restarts >= restartLoop) return `keeps exiting with code ${exitCode}`;
  return health === "unhealthy" && !isJob && !faulted ? failsHealthCheck : undefined;
}

export const failsHealthCheck = "fails its health check";

function stateText(container: ContainerState | undefined): string {
  if (container === undefined) return "it does not exist";
  const { status, exitCode, health } = container;
  if (status === "created") return "it has not been started";
  if (status === "exited") return `it exited with code ${exitCode}`;
  if (status === "restarting") return `it exited with code ${exitCode}, and is being restarted`;
  if (status !== "running" || health === undefined) return `it is ${status}`;
  return health.status === "starting" ? "its health check has not passed yet" : `it is ${health.status}`;
}
