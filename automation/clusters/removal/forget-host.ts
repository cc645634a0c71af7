// Pulumi can neither update nor destroy a stack that has resources on a dead host, and only the user knows that it is dead.
import { PreconditionError } from "../../../core/engine/precondition";
import { isMade, sshHostsOf } from "../../../core/plan/hosts/moves";
import { hostOfResource } from "../../../core/plan/logical-names";
import type { SshHostPlan } from "../../../core/plan/types";
import {
  findCluster,
  type FoundCluster,
  requireChangeable,
  usable,
} from "../../../core/inventory/find-cluster";
import { holdCluster } from "../../../core/inventory/holds/hold";
import { keepHosts, recordedHosts } from "../../../core/inventory/host-record";
import { hostsWithResources } from "../../../core/inventory/reconcile";
import { lookFor, withoutStateCommand } from "../../../core/inventory/sighting";
import { dockerIdsIn, guardsIn } from "../../../core/pulumi/state";
import { forgetDeletedMachines } from "./deleted-machines";
import { dropHosts } from "./destroy-stack";
import { hostCalled } from "./host-lookup";
import { cleanFormerHost } from "./without-state";

/**
 * Drops a host that does not answer, or has lost the cluster, from the stack. If the stack no longer has the host, this
 * removes what the cluster left there.
 * @param wanted the host's name or address
 * @throws PreconditionError if the host is in use, or neither can be done
 */
export async function forgetHost(
  name: string,
  wanted: string,
  warn: (line: string) => void,
): Promise<{ did: "forgotten" | "cleaned"; host: SshHostPlan }> {
  using _hold = holdCluster(name, "removal");
  const answer = await findCluster(name, { skipHosts: true });
  if (answer.kind === "unknown") throw new PreconditionError(answer.why);
  const found = await usable(answer);
  if (!found.isOfProgram) requireChangeable(found);
  const { cluster, state = {}, program, stored } = found;
  const host = hostCalled(wanted, {
    name,
    recorded: recordedHosts(cluster),
    planned: sshHostsOf(stored.plan),
  });
  if (isMade(host)) return { did: await forgetMachine(found, host), host };
  const { hosts: inStack } = hostsWithResources(cluster, state.resources);
  // Without a state that shows the other hosts, this one may well be in use.
  if (inStack === undefined || found.copy !== undefined)
    throw new PreconditionError(
      `nothing changed: the state of ${name} is damaged, or shows no host\nto remove the whole cluster: ${withoutStateCommand(name, true)}`,
    );
  const { own, objects, unreachable } = await lookFor(cluster, stored.proof, [host], false);
  // The user may have given a host that is in use by another of its names.
  const isInUse = inStack.includes(host.ip)
    ? own !== undefined
    : objects.some(({ kind, id }) => kind === "container" && dockerIdsIn(state).includes(id));
  if (isInUse)
    throw new PreconditionError(
      `nothing changed: ${wanted} answers, and ${name} still uses it\nto give it up, remove it from target.hosts, and update the cluster`,
    );
  if (!inStack.includes(host.ip)) {
    const left =
      unreachable.length > 0 ? unreachable.map(({ why }) => why) : await cleanFormerHost(found, host, warn);
    if (left.length > 0)
      throw new PreconditionError(
        [`${wanted} is not in the stack of ${name}, but could not be cleaned:`, ...left].join("\n"),
      );
    return { did: "cleaned", host };
  }
  const guard = guardsIn(state.resources?.filter(({ urn }) => hostOfResource(urn) === host.ip)).find(
    ({ option }) => option === "protect",
  );
  if (guard !== undefined)
    throw new PreconditionError(
      `nothing changed: the ${guard.name} is protected\nfirst run pulumi state unprotect`,
    );
  await dropHosts({ name, state, program }, [host], cluster);
  keepHosts(
    cluster,
    inStack.filter((ip) => ip !== host.ip),
  );
  return { did: "forgotten", host };
}

/** Only Google can say that one of its machines is gone. */
async function forgetMachine(
  { name, cluster, state = {}, program }: FoundCluster,
  { key }: SshHostPlan,
): Promise<"forgotten"> {
  if ((await forgetDeletedMachines({ name, state, program }, cluster)).includes(key)) return "forgotten";
  throw new PreconditionError(`Google still has the machine ${key} of ${name}\nstart or delete it there`);
}
