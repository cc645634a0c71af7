import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import type * as settings from "./program/from-settings";
import type { ClusterArgs, ValidatedCluster } from "./settings/args";
import { mastersVersion } from "../core/model/node-settings";
import { zookeeperUrl } from "../core/model/service-addresses";
import { connectCommandOf } from "../core/model/connect-command";
import { clusterType } from "../core/model/logical-names";
import { ChildNames } from "./child-names";
import { clientAccess, type ClientCertificate, type Login } from "./client-access";
import {
  AlreadyPlanned,
  type Declaration,
  type DeclaredCluster,
  deploy,
  type PlannedLater,
} from "./deployment";
import { type ResourceArgs } from "./cluster-args";
import type { PoolHost } from "./hosts/gcp-hosts";
import { ClusterInfrastructure } from "./infrastructure";
import { leaderUrlOf } from "./leader-url";
import { declareApps } from "./marathon-app";
import {
  containersOf,
  declareNodes,
  type KeyedNode,
  type NodeRole,
  urlsOf,
  withRole,
} from "./nodes/mesos-node";
import { ZookeeperEnsemble } from "./nodes/zookeeper-ensemble";
import { Readiness } from "./readiness";
import { countUpdate } from "./update-start";
import { withPlanHidden } from "./stored-plan";

/**
 * An Apache Mesos cluster in Docker containers. A resource that depends on it is created once the cluster is ready.
 * @example
 * const cluster = new Cluster("ci", { mesos: "1.11.0", agents: [{ count: 2 }] });
 * export const master = cluster.masterUrls["master-1"];
 */
export class Cluster extends pulumi.ComponentResource {
  /** The cluster's name in Docker, and for `mesos-matrix logs` and other commands. */
  readonly clusterName: pulumi.Output<string>;
  /** The masters' Mesos version. */
  readonly mesosVersion: pulumi.Output<string>;
  /** The masters' URLs by node (`master-1`), at this machine's loopback address or at each master's host. */
  readonly masterUrls: pulumi.Output<Record<string, string>>;
  /** The agents' URLs by node (`agent-1`). */
  readonly agentUrls: pulumi.Output<Record<string, string>>;
  /** Marathon's URLs by node (`marathon-1`). Empty without Marathon. */
  readonly marathonUrls: pulumi.Output<Record<string, string>>;
  /** The HTTP API of Mesos-DNS, if the cluster has it. */
  readonly mesosDns: pulumi.Output<string | undefined>;
  /** The health page of the load balancer, if the cluster has one. */
  readonly loadBalancer: pulumi.Output<string | undefined>;
  /** The masters' ZooKeeper URL: `zk://host:port,.../mesos`. */
  readonly zookeeper: pulumi.Output<string>;
  /** The master that was leading when the cluster became ready, such as `master-1`. */
  readonly leader: pulumi.Output<string>;
  /** A URL that reaches the leading master, also after a failover. Several masters get a proxy for it. */
  readonly leaderUrl: pulumi.Output<string>;
  /** The same as `leaderUrl`. */
  readonly masterUrl: pulumi.Output<string>;
  /** The command that opens the cluster in a browser. Export it beside the URLs, which a host's firewall blocks. */
  readonly connectCommand: pulumi.Output<string>;
  /** Every container by node: `zookeeper-1`, `master-1`, `agent-1`, ... */
  readonly containers: pulumi.Output<Readonly<Record<string, docker.Container>>>;
  /** The cluster's Docker network. Undefined on other machines, where containers use the host's network. */
  readonly network: pulumi.Output<docker.Network | undefined>;
  /** The scheme of the masters' URLs. */
  readonly scheme: pulumi.Output<"http" | "https">;
  /** The certificate to verify the nodes with, as PEM. Undefined without TLS. */
  readonly caCertificate: pulumi.Output<string | undefined>;
  /** A certificate and key that the masters accept, if they require one from their clients. Secret. */
  readonly clientCertificate: pulumi.Output<ClientCertificate | undefined>;
  /** The credential of the principal `test`, if the cluster has `authentication: true`. Secret. */
  readonly login: pulumi.Output<Login | undefined>;
  /** The `host:port` of your own containers inside the cluster, by name and port: `containerAddresses.db["5432"]`. */
  readonly containerAddresses: pulumi.Output<Readonly<Record<string, Readonly<Record<string, string>>>>>;
  /** The machines of a `gcp` target. Export them as `hosts` for another stack's `hostsFrom`. Secret. */
  readonly hosts: pulumi.Output<PoolHost[] | undefined>;

  readonly #declared: Declaration;

  /**
   * @param name the resource's name, from which the cluster's default name is derived
   * @param args the cluster's settings, of which only `mesos` is required. The result of `readClusterFile` works too.
   * @throws ConfigError with every problem. Arguments with an output or a Compose file are checked later, and then fail
   * the preview or update.
   */
  constructor(name: string, args: ValidatedCluster | ClusterArgs, opts?: pulumi.ComponentResourceOptions) {
    const source = args instanceof AlreadyPlanned ? args : fromSettings(name, args, opts);
    super(clusterType, name, source.inputs, withPlanHidden(source.options));

    this.#declared = declareWhenPlanned(source, this);
    const { output, registered } = deploy(this, name, this.#declared, source.isInProgram);
    this.clusterName = output(({ plan }) => plan.cluster);
    this.mesosVersion = output(({ plan }) => mastersVersion(plan));
    this.masterUrls = output(({ masterUrls }) => pulumi.all(masterUrls));
    this.agentUrls = output(({ agentUrls }) => pulumi.all(agentUrls));
    this.marathonUrls = output(({ marathonUrls }) => pulumi.all(marathonUrls));
    this.mesosDns = output<string | undefined>(({ mesosDns }) => mesosDns);
    this.loadBalancer = output<string | undefined>(({ loadBalancer }) => loadBalancer);
    this.zookeeper = output(({ zookeeper }) => zookeeper);
    this.leader = output(({ leader }) => leader);
    this.leaderUrl = output(({ leaderUrl }) => leaderUrl);
    this.masterUrl = this.leaderUrl;
    this.connectCommand = output(({ plan }) => connectCommandOf(plan.cluster));
    this.containers = output(({ containers }) => containers);
    this.network = output(({ network }) => network);
    this.scheme = output(({ scheme }) => scheme);
    this.caCertificate = output<string | undefined>(({ caCertificate }) => caCertificate);
    this.clientCertificate = output<ClientCertificate | undefined>(
      ({ clientCertificate }) => clientCertificate,
    );
    this.login = output<Login | undefined>(({ login }) => login);
    this.containerAddresses = output(({ containerAddresses }) => containerAddresses);
    this.hosts = output<PoolHost[] | undefined>(({ machines }) => machines?.pool);
    this.registerOutputs(registered);
  }

  /** When another resource depends on this component, Pulumi awaits this method before it lists the children. */
  protected override async initialize(): Promise<void> {
    // Yield first, because the base class calls this method before our constructor has run.
    await Promise.resolve();
    await this.#declared;
  }
}

/** Loads the schemas on first use, because the workers of a matrix get a finished plan. */
const fromSettings: typeof settings.fromSettings = (...args) =>
  // eslint-disable-next-line @typescript-eslint/no-require-imports -- a constructor cannot await import()
  (require("./program/from-settings") as typeof settings).fromSettings(...args);

/** Declares a cluster that the CLI or a matrix has planned before it started Pulumi. */
export function plannedCluster(
  name: string,
  planned: ResourceArgs,
  opts?: pulumi.ComponentResourceOptions,
): Cluster {
  // The constructor recognises this argument, which its public type leaves out.
  return new Cluster(name, new AlreadyPlanned(planned, opts) as never);
}

/** Declares a cluster's resources as soon as it has a plan. */
function declareWhenPlanned(source: AlreadyPlanned | PlannedLater, cluster: pulumi.Resource): Declaration {
  if (source instanceof AlreadyPlanned)
    return Promise.resolve({ ...source.planned, ...declareCluster(source.planned, cluster) });
  return source
    .whenPlanned(cluster)
    .then((planned) => planned && { ...planned, ...declareCluster(planned, cluster) });
}

/** Declares every resource in a cluster's plan. The containers are created in parallel. */
function declareCluster(args: ResourceArgs, parent: pulumi.Resource): DeclaredCluster {
  const { plan, hosts, update, shortDiff = false } = args;
  const names = new ChildNames(plan.cluster, args.adoptUnprefixed);
  const child = (key: string): pulumi.ComponentResourceOptions => names.options(key, { parent });

  // The hosts: their set-up, a Docker provider for each, and the network and volumes. Existing URNs call this `ground`.
  const infrastructure = new ClusterInfrastructure(
    names.name("ground"),
    { ...args, hostSteps: update },
    { ...child("ground"), dependsOn: countUpdate(args, parent) },
  );
  const nodes = (role: NodeRole): KeyedNode[] => declareNodes(role, plan, infrastructure, parent);

  const zookeeper = new ZookeeperEnsemble(
    names.name("zookeeper"),
    { servers: withRole(plan, "zookeeper"), infrastructure },
    child("zookeeper"),
  );
  const masters = declareNodes("master", plan, infrastructure, parent, args.masterTurns);
  const agents = nodes("agent");

  // The services, and the user's own containers.
  const marathons = nodes("marathon");
  const dns = nodes("mesos-dns");
  const balancers = nodes("load-balancer");
  const users = nodes("user");
  const proxies = nodes("leader-proxy");
  const resolvers = nodes("resolver");

  // Keep this order. The container ids are the readiness check's triggers, so reordering them would rerun the check in
  // existing stacks.
  const containers = containersOf(
    plan,
    zookeeper,
    [masters, agents, marathons, dns, balancers, users, proxies, resolvers].flat(),
  );
  const ready = new Readiness(
    names.name("readiness"),
    { plan: plan.readiness, names, hosts, containers: Object.values(containers), shortDiff },
    child("readiness"),
  );

  const warned = args.warnOfDrift?.(containers, ready.leader);
  // The component registers this output, so even an inline program lasts until the warnings are printed.
  const leader =
    warned === undefined ? ready.leader : pulumi.all([ready.leader, warned]).apply(([key]) => key);
  const access = clientAccess(plan, infrastructure);
  const apps =
    marathons.length === 0
      ? undefined
      : declareApps({ plan, hosts, infrastructure, containers, ready, access }, parent);

  return {
    ...access,
    masterUrls: urlsOf(masters),
    agentUrls: urlsOf(agents),
    marathonUrls: urlsOf(marathons),
    mesosDns: dns[0]?.node.url,
    loadBalancer: balancers[0]?.node.url,
    zookeeper: zookeeperUrl(plan),
    leader,
    leaderUrl: leaderUrlOf(plan, masters, proxies[0], leader),
    containers,
    network: infrastructure.network,
    ready,
    apps,
  };
}
