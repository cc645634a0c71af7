import { posix } from "node:path";
import type { PlanInputs } from "../model/inputs";
import type { HostMountPlan } from "../model/plan";

// In most images, /var/run is a link to /run. Current Docker engines cannot upload files to a container that has a
// mount under that link (moby/moby#52653). Earlier mesos-matrix releases mounted the Docker socket under /var/run.

/** Moves a container's mount targets from /var/run to /run, unless the container is listed in `keepVarRun`. */
export function avoidingVarRun(
  mounts: readonly HostMountPlan[],
  key: string,
  { keepVarRun = [] }: Pick<PlanInputs, "keepVarRun">,
): readonly HostMountPlan[] {
  if (keepVarRun.includes(key)) return mounts;
  return mounts.map((mount) =>
    passesVarRun(mount) ? { ...mount, path: posix.normalize(mount.path).slice("/var".length) } : mount,
  );
}

export function passesVarRun({ path }: HostMountPlan): boolean {
  return posix.normalize(`${path}/`).startsWith("/var/run/");
}
