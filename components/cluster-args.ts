import * as pulumi from "@pulumi/pulumi";
import { earlierCredentials } from "../legacy/data/credentials";
import type { PlannedCluster } from "./deployment";
import type { GcpHosts } from "./hosts/gcp-hosts";
import type { PreparedCluster } from "../core/plan/prepared-cluster";
import { gcpConnections } from "./hosts/gcp-connections";
import type { MachineOptions } from "./hosts/declare-machines";
import { registryOf } from "../core/images/registry/look-up";
import { linkInstallation } from "../core/system/installation";
import { readContents } from "../core/system/secrets";
import { connections, ownStack } from "./hosts/connections";
import { withKeyRemoval } from "./hosts/key-removal";
import { withRemoteCommands } from "../legacy/resources/remote-commands";
import { recordHosts, relyOnRecordedHosts } from "../core/inventory/host-record";
import { refuseProtectedRemoval } from "../core/inventory/resource-history";
import { contentsOf } from "../core/plan/contents";
import { portablePlan } from "../core/plan/hosts/logins";
import { usesTls } from "../core/plan/scheme";
import { generatedInProgram } from "../core/security/generated";

/** Marks a cluster of the user's own stack, which `pulumi destroy` removes instead of `down`. */
export interface InOwnStack {
  /** The component that the cluster's resources belong to, if it exists already. */
  readonly parent?: pulumi.Resource | undefined;
}

/**
 * Builds the arguments of `declareCluster` for a prepared cluster.
 * @param given the machines for the gcp target, if the caller has created them
 */
export async function clusterArgs(
  prepared: PreparedCluster,
  given?: GcpHosts,
  own?: InOwnStack,
): Promise<PlannedCluster> {
  const { spec, plan } = prepared;
  if (own !== undefined) await refuseProtectedRemoval(plan);
  const made = given ?? (await machinesOf(prepared));
  // Do not record the hosts of a gcp target here, because their addresses are unknown until they are created.
  if (pulumi.runtime.isDryRun()) relyOnRecordedHosts(spec.name);
  else if (spec.target.kind !== "gcp") recordHosts(plan);
  const { secrets, files } = readContents(contentsOf(spec));
  const generated = await generatedInProgram(prepared);
  const reached = made === undefined ? await connections(prepared) : gcpConnections(spec.name, made);
  const hosts = spec.target.kind === "local" ? reached : await withRemoteCommands(spec.name, reached);
  // Any other cluster leaves only its plan, which has no secret and makes no command wait for a host.
  const leavesFiles = spec.target.kind !== "local" || usesTls(plan);
  if (own !== undefined && !pulumi.runtime.isDryRun()) linkInstallation();
  return {
    plan: portablePlan(plan, ownStack()),
    files,
    secrets: { ...secrets, ...(await earlierCredentials(prepared, secrets)), ...generated?.secrets },
    generated: generated?.values,
    hosts: own !== undefined && leavesFiles ? withKeyRemoval(spec.name, hosts, own.parent) : hosts,
    delivery: {
      cluster: spec.name,
      registry: registryOf(spec.registry),
    },
  };
}

/**
 * Declares the machines that the stack creates for its cluster. Returns undefined if it uses existing hosts.
 */
export async function machinesOf(
  { spec, ownership, plan }: PreparedCluster,
  options: MachineOptions = {},
): Promise<GcpHosts | undefined> {
  if (spec.target.kind !== "gcp") return undefined;
  const { name, target } = spec;
  const cgroupV1 = plan.setups.some(({ needs }) => needs.cgroupV1);
  const { declareMachines } = await import("./hosts/declare-machines.js");
  return declareMachines(`${name}-hosts`, { name, target, ownership, cgroupV1 }, options);
}
