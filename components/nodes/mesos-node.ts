import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterPlan, ContainerPlan, Role } from "../../core/model/plan";
import { declareContainer, imageDelivery, serviceUrl } from "../container";
import type { ClusterInfrastructure } from "../infrastructure";
import type { ZookeeperEnsemble } from "./zookeeper-ensemble";
import type { MasterTurns } from "./master-turns";
import { knownValue } from "../known-value";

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

export interface MesosMasterArgs {
  /** The cluster's Docker providers, network and volumes. */
  readonly infrastructure: ClusterInfrastructure;
  /** The node's container, taken from `containers` in the cluster's plan. */
  readonly plan: ContainerPlan;
}

export interface MesosAgentArgs extends MesosMasterArgs {
  /**
   * The proxy between the agent and the Docker engine, if the agent runs Docker tasks. The agent shares the proxy's
   * network.
   */
  readonly proxy?: ContainerPlan | undefined;
}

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
    const { plan, proxy, infrastructure } = args;
    this.proxy = proxy === undefined ? undefined : declareContainer(proxy, infrastructure, this);
    this.container = declareContainer(plan, infrastructure, this, this.proxy);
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

/** A node with the keys that the plan has for its containers. */
export interface KeyedNode {
  readonly key: string;
  readonly proxyKey: string | undefined;
  readonly node: MesosNode;
}

/**
 * Declares all of a cluster's nodes that have one role.
 * @param turns set if they are masters that are replaced one at a time
 */
export function declareNodes(
  role: NodeRole,
  plan: ClusterPlan,
  infrastructure: ClusterInfrastructure,
  parent: pulumi.Resource,
  turns?: MasterTurns,
): KeyedNode[] {
  const { names } = infrastructure;
  const idOf = (key: string): pulumi.Output<string> | undefined =>
    nodes.find((one) => one.key === key)?.node.container.id;
  const nodes = withRole(plan, role).map((own): KeyedNode => {
    const proxy = withRole(plan, "docker-proxy").find(({ key }) => key === own.networkOf);
    const start = startOrder(role, plan, infrastructure);
    const turn = turns && { dependsOn: Promise.resolve(start.dependsOn).then(() => turns(own.key, idOf)) };
    const node = new MesosNode(
      role,
      names.name(own.key),
      { plan: own, proxy, infrastructure },
      { ...names.options(own.key, { parent }), ...start, ...turn },
    );
    return { key: own.key, proxyKey: proxy?.key, node };
  });
  return nodes;
}

/** Lists a cluster's containers by key: ZooKeeper's, the agents' proxies, and then those of the nodes. */
export function containersOf(
  plan: ClusterPlan,
  { servers }: ZookeeperEnsemble,
  nodes: readonly KeyedNode[],
): Record<string, docker.Container> {
  const entry = (key?: string, container?: docker.Container): [string, docker.Container][] =>
    key === undefined || container === undefined ? [] : [[key, container]];
  return Object.fromEntries([
    ...withRole(plan, "zookeeper").flatMap(({ key }, i) => entry(key, servers[i])),
    ...nodes.flatMap(({ proxyKey, node }) => entry(proxyKey, node.proxy)),
    ...nodes.flatMap(({ key, node }) => entry(key, node.container)),
  ]);
}

export function urlsOf(nodes: readonly KeyedNode[]): Record<string, pulumi.Output<string>> {
  return Object.fromEntries(nodes.map(({ key, node }) => [key, node.url]));
}

export function withRole(plan: ClusterPlan, role: Role): ContainerPlan[] {
  return plan.containers.filter((container) => container.role === role);
}

/** These exit if they wait too long for ZooKeeper, a quorum or a leader: Mesos-DNS after 30 seconds. */
const impatientRoles: readonly Role[] = ["master", "marathon", "mesos-dns"];

/**
 * Returns options that hold a node back until the hosts have every image that an election needs, which can take
 * minutes. No dependency is stored, because the loss of one host must not affect the resources on another.
 */
function startOrder(
  role: Role,
  { containers }: ClusterPlan,
  infrastructure: ClusterInfrastructure,
): { readonly dependsOn?: Promise<pulumi.Resource[]> } {
  if (!impatientRoles.includes(role)) return {};
  const uploads = containers
    .filter((one) => one.role === "zookeeper" || one.role === "master")
    .flatMap((one) => imageDelivery(one, infrastructure) ?? []);
  if (uploads.length === 0) return {};
  return {
    dependsOn: Promise.allSettled(uploads.map(({ id }) => knownValue(id))).then(() => []),
  };
}
