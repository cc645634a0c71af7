import * as pulumi from "@pulumi/pulumi";
import { clusterType, declareNodes, type ClusterNodes } from "./cluster-nodes";
import type { ClusterInfrastructureArgs } from "./infrastructure";

export type MesosClusterArgs = ClusterInfrastructureArgs;

/**
 * A cluster built from an existing plan, used by the CLI and by this repository's Pulumi program. The library's
 * `MesosCluster` is the same resource with the same children, but can also compute the plan from its settings.
 */
export class MesosCluster extends pulumi.ComponentResource implements ClusterNodes {
  declare readonly masterUrls: ClusterNodes["masterUrls"];
  declare readonly agentUrls: ClusterNodes["agentUrls"];
  declare readonly marathonUrls: ClusterNodes["marathonUrls"];
  declare readonly mesosDns: ClusterNodes["mesosDns"];
  declare readonly loadBalancer: ClusterNodes["loadBalancer"];
  declare readonly zookeeper: ClusterNodes["zookeeper"];
  declare readonly leader: ClusterNodes["leader"];
  declare readonly containers: ClusterNodes["containers"];
  declare readonly network: ClusterNodes["network"];

  constructor(name: string, args: MesosClusterArgs, opts?: pulumi.ComponentResourceOptions) {
    super(clusterType, name, {}, opts);
    Object.assign(this, declareNodes(args, this));
    // Store the plan so that the next update can compare against it. The plan contains no secrets. It is not exported
    // as a stack output, because every `up` would then print several pages of text.
    this.registerOutputs({ plan: args.plan, leader: this.leader });
  }
}
