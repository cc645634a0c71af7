import { posix } from "node:path";
import type { HostMountPlan } from "../model/plan";

/**
 * Moves a container's mount targets from /var/run to /run. In most images the first is a link to the second, and current
 * Docker engines cannot upload files to a container that has a mount under that link (moby/moby#52653).
 */
export function avoidingVarRun(mounts: readonly HostMountPlan[]): HostMountPlan[] {
  return mounts.map((mount) =>
    posix.normalize(`${mount.path}/`).startsWith("/var/run/")
      ? { ...mount, path: posix.normalize(mount.path).slice("/var".length) }
      : mount,
  );
}
