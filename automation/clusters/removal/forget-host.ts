// Pulumi can neither update nor destroy a stack that has resources on a dead host, and only the user knows that it is dead.
import { PreconditionError } from "../../../core/base/errors";
import { isMade, sshHostsOf } from "../../../core/model/host-moves";
import { hostTag } from "../../../core/model/identity";
import type { SshHostPlan } from "../../../core/model/plan";
import {
  findCluster,
  type FoundCluster,
  requireChangeable,
  usable,
} from "../../../core/inventory/find-cluster";
import { holdCluster } from "../../../core/records/holds/hold";
import { keepHosts, recordedHosts } from "../../../core/records/host-record";
import { dropDeletedMachines } from "./deleted-machines";
import { dropHosts } from "./drop-hosts";
import { hostCalled, planForgetting } from "./plan-forgetting";
import { removeEverywhere, undoHostSetup } from "./clean-hosts";
import { cutOffForgotten } from "../../../core/hosts/forgotten-hosts";
import { lookFor } from "../../../core/inventory/labelled-clusters";
import type { Loss } from "../../../core/model/losses";
import { dataOnFormerHost } from "./former-data";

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
  const seen = await lookFor(cluster, stored.ownIds, [host], false);
  const plan = planForgetting({ name, wanted, host, found, seen });
  if ("refusal" in plan) throw new PreconditionError(plan.refusal);
  if (plan.action === "drop") {
    await dropHosts({ name, state, program }, [host], cluster);
    keepHosts(cluster, plan.staying);
    const warnings = stored.plan === undefined ? [] : await cutOffForgotten(stored.plan, plan.staying);
    return { did: "forgotten", host, warnings };
  }
  const losses = await dataOnFormerHost(cluster, stored.plan, host, seen.objects);
  if (losses.length > 0 && !yes) return { did: "refused", host, losses };
  const left = seen.unreachable.map(({ why }) => why);
  if (left.length === 0) left.push(...(await removeEverywhere(cluster, stored.ownIds, [host], false)).left);
  if (left.length > 0)
    throw new PreconditionError(
      [`${wanted} is not in the stack of ${name}, but could not be cleaned:`, ...left].join("\n"),
    );
  await undoHostSetup(hostTag(cluster, stored.identity?.id), [host], warn);
  return { did: "cleaned", host, losses };
}

/** Only Google can say that one of its machines is gone. */
async function forgetMachine(
  { name, cluster, state = {}, program }: FoundCluster,
  { key }: SshHostPlan,
): Promise<"forgotten"> {
  if ((await dropDeletedMachines({ name, state, program }, cluster)).includes(key)) return "forgotten";
  throw new PreconditionError(`Google still has the machine ${key} of ${name}\nstart or delete it there`);
}
