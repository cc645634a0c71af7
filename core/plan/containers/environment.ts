import type { EnvValue, MastersSpec } from "../../model/spec/spec";
import type { MesosRole } from "../../mesos/flags/flags";
import { successorOf } from "../../mesos/flags/variables";
import type { UploadPlan } from "../../model/plan";

/** A container's environment, and the files that hold its secret values. */
export interface ContainerEnvironment {
  readonly env: Readonly<Record<string, string>>;
  readonly uploads: readonly UploadPlan[];
}

/**
 * Keeps secret values out of the environment, where `docker inspect` would show them. Each secret is written to a file
 * and its variable is set to `file://...`. Mesos accepts such a value for any flag from 0.22 on (stout fetch.hpp).
 * @param owner a unique prefix for the names of the secrets, such as `masters`
 */
export function containerEnvironment(
  values: Readonly<Record<string, EnvValue>>,
  owner: string,
): ContainerEnvironment {
  const env: Record<string, string> = {};
  const uploads: UploadPlan[] = [];
  for (const [name, value] of Object.entries(values)) {
    if (typeof value === "string") {
      env[name] = value;
      continue;
    }
    const path = variableFilePath(name);
    env[name] = `file://${path}`;
    uploads.push({ path, secret: secretName(owner, name) });
  }
  return { env, uploads };
}

/** Returns the variables that masters or agents get. Of a renamed flag's two names, only the current one is kept. */
export function nodeVariables(
  role: MesosRole,
  { version, env }: Pick<MastersSpec, "version" | "env">,
): Record<string, EnvValue> {
  const names = Object.keys(env);
  return Object.fromEntries(
    Object.entries(env).filter(([name]) => successorOf(role, version, name, names) === undefined),
  );
}

/** The container path of the file that holds a secret variable's value. */
export function variableFilePath(name: string): string {
  return `/etc/mesos-matrix/${name}`;
}

/** Returns the name by which the plan refers to the secret at `<owner>.env.<name>` in the spec. */
export function secretName(owner: string, name: string): string {
  return `${owner}.env.${name}`;
}
