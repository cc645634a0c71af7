// The one definition of trouble in a user's container, for the readiness check, the verdict and the likely cause.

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
