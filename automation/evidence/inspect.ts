import type { DockerContainer } from "../../engine/docker-types";
import type { ContainerFate } from "./evidence";

export function containerStatusOf({ State: state, RestartCount: restarts }: DockerContainer): ContainerFate {
  return {
    status: state.Status,
    exitCode: state.ExitCode,
    restarts,
    outOfMemory: state.OOMKilled,
    error: state.Error,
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

/** Variable names that suggest a secret. */
const secretName = /secret|passw|token|credential|private|api_?key|access_?key/i;

/**
 * Redacts the values of variables whose names suggest a secret. mesos-matrix never puts secrets in a
 * container's environment, but an image might.
 */
export function withoutSecretValues(container: DockerContainer): DockerContainer {
  const hidden = (container.Config.Env ?? []).map((variable) => {
    const name = variable.split("=", 1)[0] ?? "";
    return secretName.test(name) ? `${name}=[hidden]` : variable;
  });
  return { ...container, Config: { ...container.Config, Env: hidden } };
}
