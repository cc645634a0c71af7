import type { EnvValue } from "../../config/spec";
import type { UploadPlan } from "../types";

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
    const path = `/etc/mesos-matrix/${name}`;
    env[name] = `file://${path}`;
    uploads.push({ path, secret: secretName(owner, name) });
  }
  return { env, uploads };
}

/** Returns the name by which the plan refers to the secret at `<owner>.env.<name>` in the spec. */
export function secretName(owner: string, name: string): string {
  return `${owner}.env.${name}`;
}
