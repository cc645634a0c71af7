import type { DockerContainer } from "../../engine/docker-types";
import type { SecretFilter } from "../../plan/hidden/filter";
import { hideInArgument } from "../../plan/hidden/in-cluster";
import type { ContainerPlan } from "../../plan/types";
import type { ContainerFate } from "./evidence";

export function containerStatusOf({ State: state, RestartCount: restarts }: DockerContainer): ContainerFate {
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

/**
 * Hides the values of a container's variables, and those in its arguments.
 * @param planned the variables in its plan. Most are our own settings, so the filter does not learn them here.
 */
export function withoutSecretValues(
  container: DockerContainer,
  filter: SecretFilter,
  planned: ContainerPlan["env"] = {},
): DockerContainer {
  const Env = (container.Config.Env ?? []).map((variable) => {
    const [, name = "", value] = /^([^=]*)=([^]*)$/.exec(variable) ?? [];
    if (value === undefined || filter.shows(name, value)) return variable;
    return `${name}=${planned[name] === value ? filter.mark(value) : filter.hide(value)}`;
  });
  // Docker repeats the arguments in several fields.
  const text = JSON.stringify({ ...container, Config: { ...container.Config, Env } }, (_, value: unknown) =>
    typeof value === "string" ? hideInArgument(value, filter) : value,
  );
  return JSON.parse(text) as DockerContainer;
}
