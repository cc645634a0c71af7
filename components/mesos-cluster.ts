import * as pulumi from "@pulumi/pulumi";
import type { ClusterInputs } from "../plan/cluster-inputs";
import type { ClusterPlan } from "../plan/types";
import {
  clusterType,
  declareNodes,
  type ClusterNodes,
  type ClusterNodesArgs,
  type DeclaredCluster,
} from "./cluster-nodes";

export interface MesosClusterArgs extends ClusterNodesArgs {
  /** The component's inputs, for policies. Without `store` they must never change, or Pulumi would drop the plan. */
  readonly inputs?: ClusterInputs;
  /** Stores the plan outside the component's outputs, and returns the plan that is stored after this update. */
  readonly store?: (cluster: pulumi.Resource, declared: DeclaredCluster) => Promise<ClusterPlan | undefined>;
}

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
  declare readonly scheme: ClusterNodes["scheme"];
  declare readonly caCertificate: ClusterNodes["caCertificate"];
  declare readonly clientCertificate: ClusterNodes["clientCertificate"];
  declare readonly login: ClusterNodes["login"];
  declare readonly containerAddresses: ClusterNodes["containerAddresses"];

  constructor(name: string, args: MesosClusterArgs, opts?: pulumi.ComponentResourceOptions) {
    super(clusterType, name, { ...args.inputs }, opts);
    const declared = declareNodes(args, this);
    Object.assign(this, declared.outputs);
    // Store the plan so that the next update can compare against it. The plan contains no secrets. It is not exported
    // as a stack output, because every `up` would then print several pages of text.
    this.registerOutputs({ plan: args.store?.(this, declared) ?? args.plan, leader: this.leader });
  }
}
