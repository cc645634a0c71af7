import * as pulumi from "@pulumi/pulumi";
import type { ClientAccess } from "../../../components/client-access";
import { MesosCluster, type MesosClusterArgs } from "../../../components/mesos-cluster";
import type { GcpHosts, PoolHost } from "../../../components/hosts/gcp-hosts";
import { clusterInputs } from "../../../plan/cluster-inputs";
import type { PreparedCluster } from "../../../plan/prepared-cluster";
import { gcpConnections } from "../hosts/gcp/connections";
import { declareMachines, type MachineOptions } from "../hosts/gcp/machines";
import { registryOf } from "../images/registry/look-up";
import { linkInstallation } from "../../system/installation";
import { readContents } from "../../system/secrets";
import { connections, ownStack } from "../hosts/connections";
import { withKeyRemoval } from "../hosts/key-removal";
import { withRemoteCommands } from "../hosts/remote-commands";
import { recordHosts, relyOnRecordedHosts } from "../inventory/host-record";
import { refuseProtectedRemoval } from "../inventory/resource-history";
import { contentsOf } from "../../../plan/contents";
import { portablePlan } from "../../../plan/hosts/logins";
import { usesTls } from "../../../plan/scheme";
import type { ProgramCluster } from "./change-in-program";
import { earlierCredentials, generatedInProgram } from "../security/generated";
import { storePlan } from "./store-plan";

/** A stack's outputs once its cluster is ready. Only a user's own stack has those of `ClientAccess`. */
export interface ClusterOutputs extends Partial<ClientAccess> {
  readonly mesos: string;
  readonly leader: pulumi.Output<string>;
  readonly zookeeper: string;
  readonly masters: Readonly<Record<string, pulumi.Output<string>>>;
  readonly agents: Readonly<Record<string, pulumi.Output<string>>>;
  /** Absent if the cluster has no Marathon. */
  readonly marathons?: Readonly<Record<string, pulumi.Output<string>>>;
  /** The Mesos-DNS HTTP API, if the cluster has one. */
  readonly mesosDns?: pulumi.Output<string>;
  /** The load balancer's health page, if the cluster has one. */
  readonly loadBalancer?: pulumi.Output<string>;
  /** The machines that the stack created, which another cluster can use through `hostsFrom`. */
  readonly hosts?: pulumi.Output<PoolHost[]>;
}

/** Marks a cluster of the user's own stack, which `pulumi destroy` removes instead of `down`. */
export interface InOwnStack {
  /** The component that the cluster's resources belong to, if it exists already. */
  readonly parent?: pulumi.Resource | undefined;
}

/**
 * Builds the arguments of `new MesosCluster(name, ...)` for a prepared cluster.
 * @param given the machines for the gcp target, if the caller has created them
 */
export async function clusterArgs(
  prepared: PreparedCluster,
  given?: GcpHosts,
  own?: InOwnStack,
): Promise<MesosClusterArgs> {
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
 * Declares the cluster's resources. Call this from a Pulumi program.
 * @param isNew true if none of the resources exists yet; the flag is passed to helper programs in `newClusterVariable`
 */
export async function declareCluster(
  prepared: PreparedCluster | ProgramCluster,
  isNew = false,
  own?: InOwnStack,
): Promise<ClusterOutputs> {
  const { spec } = prepared;
  const made = await machinesOf(prepared);
  const args = await clusterArgs(prepared, made, own);
  const update = "update" in prepared ? prepared.update : undefined;
  const inProgram: Partial<MesosClusterArgs> | undefined = update && {
    inputs: clusterInputs(spec),
    update,
    store: (parent, declared) =>
      storePlan(parent, spec.name, Promise.resolve({ ...declared, plan: args.plan, update })),
  };
  const cluster = new MesosCluster(spec.name, { ...args, ...inProgram, isNew });
  return {
    mesos: spec.masters.version,
    leader: cluster.leader,
    zookeeper: cluster.zookeeper,
    masters: cluster.masterUrls,
    agents: cluster.agentUrls,
    ...(spec.marathon === undefined ? {} : { marathons: cluster.marathonUrls }),
    ...(cluster.mesosDns === undefined ? {} : { mesosDns: cluster.mesosDns }),
    ...(cluster.loadBalancer === undefined ? {} : { loadBalancer: cluster.loadBalancer }),
    ...(made === undefined ? {} : { hosts: made.pool }),
    ...(own === undefined ? {} : accessOutputs(cluster)),
  };
}

/** Leaves out what a cluster lacks, because Pulumi warns about a stack output that is undefined. */
function accessOutputs(access: ClientAccess): Partial<ClientAccess> {
  const { scheme, caCertificate, clientCertificate, login, containerAddresses } = access;
  return {
    scheme,
    ...(caCertificate && { caCertificate }),
    ...(clientCertificate && { clientCertificate }),
    ...(login && { login }),
    ...(Object.keys(containerAddresses).length === 0 ? {} : { containerAddresses }),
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
  return declareMachines(`${name}-hosts`, { name, target, ownership, cgroupV1 }, options);
}
