import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { registryOf } from "../core/images/registry/look-up";
import { adoptsRemoteCommands } from "../core/inventory/declarations";
import { readSnapshot } from "../core/inventory/deployed";
import { recordHosts, relyOnRecordedHosts } from "../core/records/host-record";
import { refuseProtectedRemoval } from "../core/inventory/resource-history";
import { contentsOf } from "../core/plan/contents";
import { portablePlan } from "../core/model/logins";
import { earlierCredentials } from "../core/security/earlier-credentials";
import type { PreparedCluster } from "../core/model/cluster-change";
import { usesTls } from "../core/model/scheme";
import { generatedInProgram } from "../core/security/generated";
import { linkInstallation } from "../core/system/installation";
import { readContents } from "../core/system/secrets";
import type { HostConnection } from "./hosts/connection";
import { ownStack } from "../core/pulumi/program-state";
import { existingConnections } from "./hosts/existing-connections";
import type { MachineOptions } from "./hosts/declare-machines";
import { gcpConnections } from "./hosts/gcp-connections";
import type { GcpHosts } from "./hosts/gcp-hosts";
import { unknownOutput } from "./known-value";
import { type MasterTurns, masterTurns } from "./nodes/master-turns";
import { guardCluster } from "../core/hosts/restore-firewalls";
import { isMocked } from "./program/mocked-cluster";
import { withKeyRemoval } from "./removal-commands";
import type { ClusterInfrastructureArgs } from "./infrastructure";
import type { ProgramUpdate } from "./update-start";

/** A planned cluster, as `prepareCluster` returns it. The arguments of a `Cluster` are `ClusterArgs`. */
export type MesosClusterArgs = ClusterInfrastructureArgs;

/** Everything that it takes to declare a cluster's resources. */
export interface ResourceArgs extends ClusterInfrastructureArgs {
  /** Whether to use a Docker provider from `opts`, which a cluster that exists with its own cannot. Default: false. */
  readonly acceptsProvider?: boolean;
  /** Decides whether an update has applied the plan. Without it, every update that succeeds stores the plan. */
  readonly update?: ProgramUpdate;
  /** Whether a diff shows only a digest of the readiness check. Default: false. */
  readonly shortDiff?: boolean;
  /** Set if this update replaces the masters one at a time. */
  readonly masterTurns?: MasterTurns | undefined;
  /** The machines that were declared for `target: gcp`. */
  readonly machines?: GcpHosts | undefined;
  /** Warns of what the update of a user's program does not repair. `ready` resolves after the readiness check. */
  readonly warnOfDrift?: (
    containers: Readonly<Record<string, docker.Container>>,
    ready: pulumi.Output<unknown>,
  ) => Promise<void>;
}

/**
 * Adds secrets, files and connections to a planned cluster, and declares the machines of a `gcp` target.
 * @param own set for a cluster of the user's own stack, which `pulumi destroy` removes instead of `down`. It has the
 * parent of the machines, and of the command that removes the keys.
 */
export async function resourceArgs(prepared: PreparedCluster, own?: MachineOptions): Promise<ResourceArgs> {
  const { spec, plan } = prepared;
  const machines = await machinesFor(prepared, own);
  if (own !== undefined) await refuseProtectedRemoval(plan);
  // Do not record the hosts of a gcp target here, because their addresses are unknown until they are created.
  if (pulumi.runtime.isDryRun()) relyOnRecordedHosts(spec.name);
  else if (spec.target.kind !== "gcp") recordHosts(plan);
  const { secrets, files } = await contentsFor(prepared);
  const generated = await generatedInProgram(prepared);
  // The update generates other values than its preview, so a saved plan must not contain them.
  const unknown = pulumi.runtime.isDryRun() ? (generated?.fresh ?? []) : [];
  const reached =
    machines === undefined ? await existingConnections(prepared) : gcpConnections(spec.name, machines);
  const hosts =
    spec.target.kind === "local" ? reached : adopting(reached, await adoptsRemoteCommands(spec.name));
  // Any other cluster leaves only its plan, which has no secret and makes no command wait for a host.
  const leavesFiles = spec.target.kind !== "local" || usesTls(plan);
  if (own !== undefined && !pulumi.runtime.isDryRun()) linkInstallation();
  return {
    plan: portablePlan(plan, ownStack()),
    files,
    secrets: {
      ...secrets,
      ...generated?.secrets,
      ...Object.fromEntries(unknown.map((name) => [name, unknownOutput<string>()])),
    },
    generated: unknown.length > 0 ? unknownOutput() : generated?.values,
    hosts: own !== undefined && leavesFiles ? withKeyRemoval(spec.name, hosts, own.parent) : hosts,
    delivery: { cluster: spec.name, registry: registryOf(spec.registry) },
    guard: pulumi.runtime.isDryRun() || isMocked() ? undefined : () => guardCluster(plan),
    machines,
    masterTurns: masterTurns(prepared),
  };
}

/** Reads the user's secrets and files, in the form that the cluster's containers get them. */
async function contentsFor(prepared: PreparedCluster): Promise<ReturnType<typeof readContents>> {
  const { secrets, files } = readContents(contentsOf(prepared.spec));
  // A cell without secrets need not wait for its state.
  const snapshot = Object.keys(secrets).length === 0 ? undefined : await readSnapshot(prepared.spec.name);
  return { files, secrets: { ...secrets, ...earlierCredentials(prepared, secrets, snapshot) } };
}

/** Declares the machines that the stack creates for its cluster. Returns undefined if it uses existing hosts. */
async function machinesFor(
  { spec, ownership, plan }: PreparedCluster,
  options: MachineOptions = {},
): Promise<GcpHosts | undefined> {
  if (spec.target.kind !== "gcp") return undefined;
  const { name, target } = spec;
  const cgroupV1 = plan.setups.some(({ needs }) => needs.cgroupV1);
  const { declareMachines } = await import("./hosts/declare-machines.js");
  return declareMachines(`${name}-hosts`, { name, target, ownership, cgroupV1 }, options);
}

function adopting(
  hosts: Readonly<Record<string, HostConnection>>,
  adoptRemoteCommands: boolean,
): Record<string, HostConnection> {
  return Object.fromEntries(
    Object.entries(hosts).map(([key, host]) => [key, { ...host, adoptRemoteCommands }]),
  );
}
