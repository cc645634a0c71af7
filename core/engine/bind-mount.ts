import type { MountSpec } from "../config/spec";
import { DockerError } from "./docker";

/**
 * Builds the docker arguments for a bind mount. If `shared` is set, submounts propagate between the container and the
 * host.
 */
export function bindMountArgs({
  source,
  target,
  readOnly,
  shared,
}: MountSpec & { readonly shared?: true }): string[] {
  const fields = ["type=bind", `source=${source}`, `target=${target}`, ...(readOnly ? ["readonly"] : [])];
  if (shared === true) fields.push("bind-propagation=rshared");
  // Quote the fields, because the docker client parses the `--mount` value as a line of CSV.
  const quoted = fields.map((field) => (/[",\n]/.test(field) ? `"${field.replaceAll('"', '""')}"` : field));
  return ["--mount", quoted.join(",")];
}

/**
 * Whether a container failed because the engine cannot see a path on this machine. The second message comes
 * from Docker Desktop, for a folder that is not shared with its virtual machine.
 */
export function isMissingBindSource(error: unknown): boolean {
  return error instanceof DockerError && /bind source path does not exist|mounts denied/i.test(error.message);
}
