import type { Output } from "@pulumi/pulumi";
import { plannedCluster } from "../../../components/cluster";
import type { PreparedCluster } from "../../../core/model/cluster-change";
import { masterTurns } from "../../../components/nodes/master-turns";
import type { NotReady } from "../../../core/readiness/prove";
import { resourceArgs, type ResourceArgs } from "../../../components/cluster-args";

interface ProgramOptions extends Pick<ResourceArgs, "isNew" | "keepsRetirement"> {
  /** Gets the reason if the program itself stops the update, because a master does not come back. */
  readonly onNotReady?: (failure: NotReady) => void;
}

/** The Pulumi program of the CLI's stacks and a matrix's cells. Returns the stack's outputs. */
export async function clusterProgram(
  prepared: PreparedCluster,
  { onNotReady, ...options }: ProgramOptions = {},
): Promise<StackOutputs> {
  const { spec } = prepared;
  const args = await resourceArgs(prepared);
  const cluster = plannedCluster(spec.name, {
    ...args,
    ...options,
    masterTurns: masterTurns(prepared, onNotReady),
  });
  return {
    mesos: cluster.mesosVersion,
    leader: cluster.leader,
    zookeeper: cluster.zookeeper,
    masters: cluster.masterUrls,
    agents: cluster.agentUrls,
    ...(spec.marathon && { marathons: cluster.marathonUrls }),
    ...(spec.mesosDns && { mesosDns: cluster.mesosDns }),
    ...(spec.loadBalancer && { loadBalancer: cluster.loadBalancer }),
    connect: cluster.connectCommand,
    ...(args.machines && { hosts: cluster.hosts }),
  };
}

export interface StackOutputs extends Readonly<Record<string, Output<unknown>>> {
  readonly leader: Output<string>;
}
