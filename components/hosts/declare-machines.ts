import { Config, rootStackResource, type Output, type Resource } from "@pulumi/pulumi";
import type { GcpHosts, PoolHost } from "./gcp-hosts";
import { PreconditionError } from "../../core/base/errors";
import { after, extendedExpiry } from "../../core/model/identity";
import type { Ownership } from "../../core/model/inputs";
import { type GcpMachinePlan, planGcp } from "../../core/placement/gcp";
import { sshRanges } from "../../core/gcp/ssh-rule";
import { checkProject } from "./project/check";
import { projectOfEnvironment } from "../../core/gcp/refusals";
import type { GcpTargetSpec } from "../../core/model/spec/spec";

/** The settings in which a pool's machines may differ from their target, by the machines' keys. */
export type Placements = Readonly<Record<string, Pick<GcpMachinePlan, "zone" | "ttl">>>;

/** A request for machines. */
export interface HostsOrder {
  /** The name of the stack. */
  readonly name: string;
  readonly target: GcpTargetSpec;
  readonly ownership: Ownership;
  /** Whether a cluster on these machines needs cgroup v1. Defaults to true. */
  readonly cgroupV1?: boolean;
  /** Default: the target's zones in turn, and its `ttl`. */
  readonly placements?: Placements | undefined;
}

/** Declares the resources of a hosts stack, and returns its outputs. Called from a Pulumi program. */
export type MakeHosts = (order: HostsOrder) => Promise<{ readonly hosts: Output<PoolHost[]> }>;

export const makeHosts: MakeHosts = async (order) => ({
  hosts: (await declareMachines(order.name, order)).pool,
});

/** Options for declaring the machines inside a user's Pulumi program. */
export interface MachineOptions {
  readonly parent?: Resource | undefined;
  /** Whether to adopt resources that an earlier release created without a name prefix. */
  readonly adoptUnprefixed?: boolean;
}

/**
 * Declares Google Cloud machines.
 * @param resource the name of the Pulumi component that contains the machines
 */
export async function declareMachines(
  resource: string,
  { name, target, ownership, cgroupV1, placements }: HostsOrder,
  { parent, adoptUnprefixed = true }: MachineOptions = {},
): Promise<GcpHosts> {
  if (target.project === undefined && parent?.getProvider("gcp:compute/instance:Instance") === undefined)
    requireProject();
  // Import Google's SDK lazily, because it is slow to load and most clusters do not need it.
  const { GcpHosts: Hosts } = await import("./gcp-hosts.js");
  const usual = planGcp(name, target, await sshRanges(target), ownership, cgroupV1);
  const plan = {
    ...usual,
    ownership: untilMachinesEnd(ownership, target.ttl),
    machines: usual.machines.map((one) => ({ ...one, ...placements?.[one.key] })),
  };
  await checkProject(plan, target, parent);
  // `prepareCluster` declares the machines without a parent, so add an alias for that URN. Otherwise, Pulumi would
  // replace the machines when a program switches from `prepareCluster` to passing settings directly.
  const options = parent === undefined ? {} : { parent, aliases: [{ parent: rootStackResource }] };
  return new Hosts(resource, { plan, adoptUnprefixed }, options);
}

/** A temporary cluster can be extended for as long as its machines live, which a `gc` elsewhere would not see. */
function untilMachinesEnd(ownership: Ownership, ttl: number): Ownership {
  if (ownership.owner === undefined) return ownership;
  return { ...ownership, expires: extendedExpiry(ownership.expires, after(new Date(), ttl)) };
}

/** @throws PreconditionError if no project is configured */
function requireProject(): void {
  if ((new Config("gcp").get("project") ?? "") !== "" || projectOfEnvironment() !== undefined) return;
  throw new PreconditionError(
    "target gcp: no Google Cloud project is given, and gcloud's setting is not used\nwrite project: in the target, or export GOOGLE_PROJECT=ID",
  );
}
