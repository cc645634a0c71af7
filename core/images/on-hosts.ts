import type { ClusterSpec } from "../model/spec/spec";
import { machineDescription } from "../placement/gcp";
import type { ResolvedImage } from "../model/inputs";
import type { ClusterPlan, SshHostPlan } from "../model/plan";
import { onHosts } from "../inventory/all-engines";
import { located } from "../records/host-record";
import { buildPrefix } from "./build/docker-build";
import { type EngineImage, findImage } from "./engine-images";

type Pinned = Pick<ResolvedImage, "id" | "reference">;

/** Lists the hosts of a running cluster that can supply its images during an update, so not a machine that it replaces. */
export function hostsWithImages({ target }: ClusterSpec, deployed: ClusterPlan | undefined): SshHostPlan[] {
  if (deployed === undefined || target.kind === "local") return [];
  return located(deployed).hosts.flatMap((host, i) => {
    const machine = target.kind === "gcp" ? machineDescription(target, i + 1) : undefined;
    return host.kind === "ssh" && host.login.address !== "" && host.machine === machine ? [host] : [];
  });
}

/** Whether one of the hosts has an image. A host that does not answer counts, because a guess must not replace containers. */
export async function isOnHosts(image: Pinned, hosts: readonly SshHostPlan[]): Promise<boolean> {
  const { found, unreachable } = await onHosts(hosts, ({ engine }) => findPinned(image, engine), false);
  return unreachable.length > 0 || found.some((one) => one !== undefined);
}

/**
 * Finds a pinned image on a host. Its id differs there if the host has another kind of image store. The name of an image
 * that we built then identifies it, because it has a hash of the image's inputs.
 */
export async function findPinned(
  { id, reference }: Pinned,
  engine: string | undefined,
): Promise<EngineImage | undefined> {
  return (
    (await findImage(id, engine)) ??
    (reference.startsWith(buildPrefix) ? findImage(reference, engine) : undefined)
  );
}
