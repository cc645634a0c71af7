import * as pulumi from "@pulumi/pulumi";
import { clusterType, declareNodes, type ClusterNodes, type ClusterNodesArgs } from "./cluster-nodes";

/**
 * The cluster in a stack of the CLI, which plans before it starts Pulumi. The library's `Cluster` is the same resource
 * with the same children. This one has no inputs, because Pulumi would drop the plan from its outputs when they change.
 */
export class PlannedCluster extends pulumi.ComponentResource {
  readonly nodes: ClusterNodes;

  constructor(name: string, args: ClusterNodesArgs, opts?: pulumi.ComponentResourceOptions) {
    super(clusterType, name, {}, opts);
    this.nodes = declareNodes(args, this).outputs;
    // Store the plan so that the next update can compare against it. The plan contains no secrets. It is not exported
    // as a stack output, because every `up` would then print several pages of text.
    this.registerOutputs({ plan: args.plan, leader: this.nodes.leader });
  }
}
