import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import type { ContainerPlan } from "../../core/model/plan";
import { declareContainer } from "../container";
import type { ClusterInfrastructure } from "../infrastructure";

export interface ZookeeperEnsembleArgs {
  /** The cluster's Docker providers, network and volumes. */
  readonly infrastructure: ClusterInfrastructure;
  /** The containers in the cluster's plan whose role is `zookeeper`. */
  readonly servers: readonly ContainerPlan[];
}

/** A ZooKeeper ensemble. All of its servers are started in parallel. */
export class ZookeeperEnsemble extends pulumi.ComponentResource {
  readonly servers: readonly docker.Container[];

  constructor(name: string, args: ZookeeperEnsembleArgs, opts?: pulumi.ComponentResourceOptions) {
    super("mesos:cluster:ZookeeperEnsemble", name, {}, opts);
    this.servers = args.servers.map((plan) => declareContainer(plan, args.infrastructure, this));
    this.registerOutputs({});
  }
}
