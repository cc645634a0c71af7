import { same } from "../../base/same";
import { asCreated } from "../living-containers";
import type { ClusterPlan, ContainerPlan, HostMountPlan } from "../types";
import { mastersVersion } from "../cluster";

/** The path of the libmesos folder inside a container. */
export const libmesosMountPoint = "/libmesos";

/**
 * Lets the user's containers keep the libmesos that they were created with, if they would otherwise be replaced only to
 * mount another. We cannot tell a scheduler from a database, so all of them have the library, and an old driver works
 * with new masters. A container that is replaced for another reason gets the current library.
 * @param plan a plan whose library follows the masters' version
 * @param isAvailable whether an earlier library's folder can still be mounted
 */
export function withEarlierLibmesos(
  plan: ClusterPlan,
  before: ClusterPlan,
  isAvailable: (folder: string) => boolean,
): ClusterPlan {
  // A new library without new masters means that the user has stopped naming a release.
  if (plan.libmesos !== before.libmesos && mastersVersion(plan) === mastersVersion(before)) return plan;
  const containers = plan.containers.map((now) => {
    const old = before.containers.find(({ key }) => key === now.key);
    const library = libraryOf(now);
    const earlier = old && libraryOf(old);
    if (old === undefined || library === undefined || earlier === undefined) return now;
    // Take only the path from the stored plan. Its keys are in another order, which would change a label's hash.
    const { source } = earlier;
    const kept = {
      ...now,
      hostMounts: now.hostMounts.map((one) => (one === library ? { ...one, source } : one)),
    };
    return same(asCreated(kept), asCreated(old)) && isAvailable(source) ? kept : now;
  });
  return { ...plan, containers };
}

function libraryOf({ role, hostMounts }: ContainerPlan): HostMountPlan | undefined {
  const isLibrary = ({ path }: HostMountPlan): boolean => path === libmesosMountPoint;
  return role === "user" ? hostMounts.find(isLibrary) : undefined;
}
