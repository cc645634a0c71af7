import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import type { ContainerPlan } from "../../plan/types";
import { planContainer, serviceUrl } from "../container";
import { infrastructureOf, type OnInfrastructure } from "../infrastructure";

/** The Pulumi type token for each role. Do not change these, because they are part of the URNs in existing stacks. */
const types = {
  master: "mesos:cluster:MesosMaster",
  agent: "mesos:cluster:MesosAgent",
  "leader-proxy": "mesos:cluster:LeaderAddress",
  marathon: "mesos:cluster:Marathon",
  "mesos-dns": "mesos:cluster:MesosDns",
  resolver: "mesos:cluster:Resolver",
  "load-balancer": "mesos:cluster:LoadBalancer",
  user: "mesos:cluster:UserContainer",
} as const;

export type NodeRole = keyof typeof types;

export type MesosMasterArgs = OnInfrastructure & {
  /** The node's container, taken from `containers` in the cluster's plan. */
  readonly plan: ContainerPlan;
};

export type MesosAgentArgs = MesosMasterArgs & {
  /**
   * The proxy between the agent and the Docker engine, if the agent runs Docker tasks. The agent shares the proxy's
   * network.
   */
  readonly proxy?: ContainerPlan | undefined;
};

/**
 * A cluster node and its container. Nodes do not depend on each other, because each keeps retrying its connections to
 * ZooKeeper and the masters.
 */
export class MesosNode extends pulumi.ComponentResource {
  readonly container: docker.Container;
  readonly proxy: docker.Container | undefined;
  /** The URL of the node's web UI, API or health page, on localhost or at the node's own address. */
  readonly url: pulumi.Output<string>;

  constructor(role: NodeRole, name: string, args: MesosAgentArgs, opts?: pulumi.ComponentResourceOptions) {
    super(types[role], name, {}, opts);
    const { plan, proxy } = args;
    const infrastructure = infrastructureOf(args);
    this.proxy = proxy === undefined ? undefined : planContainer(proxy, infrastructure, this);
    this.container = planContainer(plan, infrastructure, this, this.proxy);
    this.url = serviceUrl(plan, this.proxy ?? this.container, infrastructure.scheme(plan.key));
    this.registerOutputs(role === "user" || role === "resolver" ? {} : { url: this.url });
  }
}

/** A Mesos master, created from its entry in the cluster's plan. */
export class MesosMaster extends MesosNode {
  constructor(name: string, args: MesosMasterArgs, opts?: pulumi.ComponentResourceOptions) {
    super("master", name, args, opts);
  }
}

/** A Mesos agent, created from its entry in the cluster's plan. */
export class MesosAgent extends MesosNode {
  constructor(name: string, args: MesosAgentArgs, opts?: pulumi.ComponentResourceOptions) {
    super("agent", name, args, opts);
  }
}
