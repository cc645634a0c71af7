import type { DockerContainer } from "../../../core/engine/docker-types";
import type { ContainerStatus } from "./evidence";

export function containerStatusOf({
  State: state,
  RestartCount: restarts,
}: DockerContainer): ContainerStatus {
  return {
    status: state.Status,
    exitCode: state.ExitCode,
    restarts,
    outOfMemory: state.OOMKilled,
    error: state.Error,
    ...(state.Health ? { health: state.Health.Status } : {}),
    lived: livedSeconds(state),
  };
}

/**
 * Computes how long a container ran before it exited. Returns undefined for a running container, whose FinishedAt
 * refers to the previous run, and for a container that never started.
 */
function livedSeconds({ StartedAt, FinishedAt }: DockerContainer["State"]): number | undefined {
  if (StartedAt.startsWith("0001-")) return undefined;
  const seconds = (Date.parse(FinishedAt) - Date.parse(StartedAt)) / 1000;
  return seconds >= 0 ? seconds : undefined;
}
