import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { zookeeperUrl } from "../plan/cluster";
import { COMMAND } from "../plan/logical-names";
import { type AppSecrets, needsPassword, secretNamesOf } from "../plan/containers/app-secrets";
import type { AppPlan, ClusterPlan, ContainerPlan, Role } from "../plan/types";
import { ChildNames } from "./child-names";
import { clientAccess, type ClientAccess } from "./client-access";
import { ClusterInfrastructure, type ClusterInfrastructureArgs } from "./infrastructure";
import { MarathonApp } from "./marathon-app";
import { MesosNode, type NodeRole } from "./nodes/mesos-node";
import { Readiness } from "./readiness";
import { beginUpdate, type UpdateSteps } from "./update-start";
import { startOrder } from "./nodes/start-order";
import { ZookeeperEnsemble } from "./nodes/zookeeper-ensemble";

export const clusterType = "mesos:cluster:MesosCluster";

export interface ClusterNodesArgs extends ClusterInfrastructureArgs {
  /** Set in a Pulumi program. */
  readonly update?: UpdateSteps | undefined;
  /** Whether a diff shows only a digest of the readiness check. Default: false. */
  readonly shortDiff?: boolean;
}

/** The outputs of a cluster. The library's `Cluster` documents each property. */
export interface ClusterNodes extends ClientAccess {
  readonly masterUrls: Readonly<Record<string, pulumi.Output<string>>>;
  readonly agentUrls: Readonly<Record<string, pulumi.Output<string>>>;
  readonly marathonUrls: Readonly<Record<string, pulumi.Output<string>>>;
  readonly mesosDns: pulumi.Output<string> | undefined;
  readonly loadBalancer: pulumi.Output<string> | undefined;
  readonly zookeeper: string;
  readonly leader: pulumi.Output<string>;
  readonly containers: Readonly<Record<string, docker.Container>>;
  readonly network: docker.Network | undefined;
}

/** A cluster's outputs, and the check that tells when they can be used. */
export interface DeclaredCluster {
  readonly outputs: ClusterNodes;
  readonly ready: Readiness;
}

/**
 * Declares every resource in a cluster's plan. The containers are created in parallel.
 * @param checked must resolve before any of the cluster's resources is created
 */
export function declareNodes(
  args: ClusterNodesArgs,
  parent: pulumi.Resource,
  checked: Promise<void> = Promise.resolve(),
): DeclaredCluster {
  const { plan, hosts, update } = args;
  const names = new ChildNames(plan.cluster, args.adoptUnprefixed);
  const child = (key: string): pulumi.ComponentResourceOptions => names.options(key, { parent });

  // The first step logs in to the hosts, which Google's firewall may admit only after its own update.
  const reachable = checked.then(() => Object.values(hosts).flatMap(({ dependsOn = [] }) => dependsOn));
  const begun = update && beginUpdate(names.name(COMMAND.update), update, { parent, dependsOn: reachable });
  const started = checked.then(() => begun).then((): pulumi.Resource[] => []);
  const infrastructure = new ClusterInfrastructure(
    names.name("ground"),
    { ...args, hostSteps: update },
    { ...child("ground"), dependsOn: started },
  );
  const servers = withRole(plan, "zookeeper");
  const ensemble = new ZookeeperEnsemble(
    names.name("zookeeper"),
    { servers, infrastructure },
    child("zookeeper"),
  );
  const proxies = withRole(plan, "docker-proxy");
  const declare = (role: NodeRole): Node[] =>
    withRole(plan, role).map((own) => {
      const proxy = proxies.find(({ key }) => key === own.networkOf);
      const node = new MesosNode(
        role,
        names.name(own.key),
        { plan: own, proxy, infrastructure },
        { ...child(own.key), ...startOrder(role, plan, infrastructure) },
      );
      return { key: own.key, proxyKey: proxy?.key, node };
    });
  const [masters, agents, marathons] = [declare("master"), declare("agent"), declare("marathon")];
  const [dns, balancers, users] = [declare("mesos-dns"), declare("load-balancer"), declare("user")];
  const [leaders, resolvers] = [declare("leader-proxy"), declare("resolver")];

  // Keep this order. The container ids are the readiness check's triggers, so reordering them would rerun the check in
  // existing stacks.
  const containers = Object.fromEntries([
    ...ensemble.servers.flatMap((server, i) => entry(servers[i]?.key, server)),
    ...agents.flatMap(({ proxyKey, node }) => entry(proxyKey, node.proxy)),
    ...[
      ...masters,
      ...agents,
      ...marathons,
      ...dns,
      ...balancers,
      ...users,
      ...leaders,
      ...resolvers,
    ].flatMap(({ key, node }) => entry(key, node.container)),
  ]);
  const ready = new Readiness(
    names.name("readiness"),
    {
      plan: plan.readiness,
      names,
      hosts,
      containers: Object.values(containers),
      shortDiff: args.shortDiff === true,
    },
    child("readiness"),
  );
  const access = clientAccess(plan, infrastructure);
  const marathon = marathons[0]?.node.container;
  if (marathon !== undefined) {
    const images = deliverTaskImage(plan, infrastructure);
    for (const app of plan.apps)
      new MarathonApp(
        names.name(app.key),
        {
          plan: app,
          readiness: plan.readiness,
          hosts,
          marathon,
          ready,
          images,
          secrets: secretsOf(app, infrastructure, access),
        },
        child(app.key),
      );
  }

  const outputs = {
    ...access,
    masterUrls: urls(masters),
    agentUrls: urls(agents),
    marathonUrls: urls(marathons),
    mesosDns: dns[0]?.node.url,
    loadBalancer: balancers[0]?.node.url,
    zookeeper: zookeeperUrl(plan),
    leader: ready.leader,
    containers,
    network: infrastructure.network,
  };
  return { outputs, ready };
}

interface Node {
  readonly key: string;
  readonly proxyKey: string | undefined;
  readonly node: MesosNode;
}

/** Sends the image of `${MESOS_MATRIX_TASK_IMAGE}`, if an app uses it, to every host that has an agent. */
function deliverTaskImage(plan: ClusterPlan, infrastructure: ClusterInfrastructure): pulumi.Resource[] {
  const image = plan.images.apps;
  if (image === undefined) return [];
  return withRole(plan, "agent").flatMap(
    ({ host }) => infrastructure.host(host).image(image.id, image.reference) ?? [],
  );
}

function secretsOf(
  app: AppPlan,
  infrastructure: ClusterInfrastructure,
  { login }: ClientAccess,
): pulumi.Output<AppSecrets> | undefined {
  if (app.secretEnv === undefined) return undefined;
  return pulumi.output({
    secrets: Object.fromEntries(secretNamesOf(app).map((name) => [name, infrastructure.secret(name)])),
    password: (needsPassword(app) ? login?.secret : undefined) ?? "",
  });
}

function withRole(plan: ClusterPlan, role: Role): ContainerPlan[] {
  return plan.containers.filter((container) => container.role === role);
}

function entry(
  key: string | undefined,
  container: docker.Container | undefined,
): [string, docker.Container][] {
  return key === undefined || container === undefined ? [] : [[key, container]];
}

function urls(nodes: readonly Node[]): Record<string, pulumi.Output<string>> {
  return Object.fromEntries(nodes.map(({ key, node }) => [key, node.url]));
}
