// Finds the cluster's hosts among the listed machines, whatever their addresses have become.
import { listContainers } from "../engine/docker-queries";
import { expectedFailure } from "../connection/failure";
import { PreconditionError } from "../base/errors";
import { where } from "../ssh/login";
import { recordedHosts } from "../records/host-record";
import type { Deployed } from "../model/cluster-change";
import { hostName } from "../model/host-moves";
import { recognizeHosts, type SeenHost } from "./recognition";
import type { RemoteHost } from "../model/inputs";
import { hostId } from "../model/logical-names";
import type { SshHostPlan } from "../model/plan";
import { withLink } from "../connection/host-links";
import { cleanHostCommand } from "../model/host-remedies";
import { survey } from "./survey";

/**
 * Returns the id and the address of each machine that is certainly one of the cluster's hosts.
 * @throws PreconditionError if a machine may be one, or if two are the same one
 */
export async function identifyHosts(
  cluster: string,
  seen: readonly SeenHost[],
  deployed: Deployed | undefined,
): Promise<(Pick<RemoteHost, "id" | "ip"> | undefined)[]> {
  const found = recognizeHosts(seen, deployed ?? { plan: undefined }, recordedHosts(cluster));
  const problems = await Promise.all(
    seen.map(async (machine, i) => {
      const one = found[i];
      const { address } = machine.login;
      if (one?.kind === "unclear")
        return [
          `${address} has volumes of ${where(one.host)}, but none of its containers`,
          `  if it is the same machine, list it as { name: ${one.host.key}, address: ${address} }`,
          `  if it is a former host, clean it: ${cleanHostCommand(cluster, machine)}`,
        ];
      if (one?.kind !== "known" || machine.addresses.includes(one.host.ip)) return [];
      if (!(await isStillThere(one.host, machine))) return [];
      return [
        `${address} and ${hostName(one.host)} have the same containers, so one is a copy of the other`,
        "  switch one of them off, and list the other",
      ];
    }),
  );
  if (problems.flat().length > 0)
    throw new PreconditionError([`nothing changed in ${cluster}:`, ...problems.flat()].join("\n"));
  return found.map((one) => (one.kind === "known" ? { id: hostId(one.host), ip: one.ip } : undefined));
}

/** Whether a host's old login leads to a machine that has its old address, and the containers of another machine. */
async function isStillThere(old: SshHostPlan, { containerIds, addresses }: SeenHost): Promise<boolean> {
  // A machine that does not show its addresses may be the old one itself.
  if (addresses.length === 0) return false;
  return withLink(old, async (link) => {
    if (!(await survey(link)).addresses.includes(old.ip)) return false;
    return (await listContainers({}, { engine: link.engine })).some(({ id }) => containerIds.includes(id));
  }).catch((error: unknown) => {
    if (expectedFailure(error) === undefined) throw error;
    return false;
  });
}
