// Pulumi can neither update nor destroy a stack that has resources on a dead host, and only the user knows that it is dead.
import { PreconditionError } from "../../../core/base/errors";
import { isMade, sshHostsOf } from "../../../core/plan/hosts/moves";
import { hostId, hostOfResource } from "../../../core/plan/logical-names";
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
import { dropHosts } from "./drop-hosts";
import { hostCalled } from "./plan-forgetting";
import { cleanFormerHost } from "./without-state";
import { dataOnFormerHost } from "../../../core/checks/former-data";
import { cutOffForgotten } from "../../../core/hosts/forgotten-hosts";
import type { Loss } from "../../../core/plan/changes/losses/types";

export type Forgetting = { readonly host: SshHostPlan } & (
  | { readonly did: "forgotten"; readonly warnings: readonly string[] }
  /** With `refused`, nothing has changed, because the user has not accepted the losses. */
  | { readonly did: "cleaned" | "refused"; readonly losses: readonly Loss[] }
);

interface Options {
  /** Whether the user accepts that data on a former host is deleted. */
  readonly yes: boolean;
  readonly warn: (line: string) => void;
}

/**
 * Drops a host that does not answer, or has lost the cluster, from the stack, and cuts it off. If the stack no longer
 * has the host, this removes what the cluster left there.
 * @param wanted the host's name or address
 * @throws PreconditionError if the host is in use, or neither can be done
 */
export async function forgetHost(name: string, wanted: string, { yes, warn }: Options): Promise<Forgetting> {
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
  if (isMade(host)) return { did: await forgetMachine(found, host), host, warnings: [] };
  const { hosts: inStack, containerHosts = {} } = hostsWithResources(cluster, state.resources);
  // Without a state that shows the other hosts, this one may well be in use.
  if (inStack === undefined || found.copy !== undefined)
    throw new PreconditionError(
      `nothing changed: the state of ${name} is damaged, or shows no host\nto remove the whole cluster: ${withoutStateCommand(name, true)}`,
    );
  const { own, objects, unreachable } = await lookFor(cluster, stored.proof, [host], false);
  // The user may have given a host that is in use by another of its names, and its address may have passed to another host.
  const isAnother = objects.some(({ id }) => (containerHosts[id] ?? hostId(host)) !== hostId(host));
  const isInStack = inStack.includes(hostId(host));
  const isInUse = isInStack
    ? own !== undefined && !isAnother
    : objects.some(({ kind, id }) => kind === "container" && dockerIdsIn(state).includes(id));
  if (isInUse)
    throw new PreconditionError(
      `nothing changed: ${wanted} answers, and ${name} still uses it\nif it has a new address, update the cluster\nto give it up, remove it from target.hosts, and update the cluster`,
    );
  if (!isInStack) {
    const losses = await dataOnFormerHost(cluster, stored.plan, host, objects);
    if (losses.length > 0 && !yes) return { did: "refused", host, losses };
    const left =
      unreachable.length > 0 ? unreachable.map(({ why }) => why) : await cleanFormerHost(found, host, warn);
    if (left.length > 0)
      throw new PreconditionError(
        [`${wanted} is not in the stack of ${name}, but could not be cleaned:`, ...left].join("\n"),
      );
    return { did: "cleaned", host, losses };
  }
  const guard = guardsIn(state.resources?.filter(({ urn }) => hostOfResource(urn) === hostId(host))).find(
    ({ option }) => option === "protect",
  );
  if (guard !== undefined)
    throw new PreconditionError(
      `nothing changed: the ${guard.name} is protected\nfirst run pulumi state unprotect`,
    );
  await dropHosts({ name, state, program }, [host], cluster);
  const staying = inStack.filter((id) => id !== hostId(host));
  keepHosts(cluster, staying);
  const warnings = stored.plan === undefined ? [] : await cutOffForgotten(stored.plan, staying);
  return { did: "forgotten", host, warnings };
}

/** Only Google can say that one of its machines is gone. */
async function forgetMachine(
  { name, cluster, state = {}, program }: FoundCluster,
  { key }: SshHostPlan,
): Promise<"forgotten"> {
  if ((await forgetDeletedMachines({ name, state, program }, cluster)).includes(key)) return "forgotten";
  throw new PreconditionError(`Google still has the machine ${key} of ${name}\nstart or delete it there`);
}
