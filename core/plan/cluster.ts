import { hasLeaderAddress, hasLeaderProxy } from "../model/spec/leader-address";
import { zookeeperPathOf } from "../model/spec/zookeeper-path";
import { leaderProxyOf } from "../model/node-settings";
import { zookeeperUrlAt } from "../model/service-addresses";
import { LABEL, type Labels } from "../model/labels";
import type { AgentGroupSpec, ClusterSpec } from "../model/spec/spec";
import { localHost, logicalName, networkName, workDirKey } from "../model/logical-names";
import { Addresses } from "../model/subnet";
import { agentAccess } from "./containers/agent-rights";
import { appPlans, appTokens } from "./containers/apps";
import { withDiskVolumes } from "./containers/disks";
import { planDockerProxy } from "./containers/docker-proxy";
import { dockerTasks } from "./containers/docker-tasks";
import { containerEnvironment, nodeVariables } from "./containers/environment";
import { agentArgv, masterArgv, workDir } from "./containers/flags";
import { withOwnHostname } from "./containers/hostnames";
import { withKeyLog } from "./containers/key-log";
import { imageOf, type Ownership, type PlanInputs, type ResolvedImage } from "../model/inputs";
import { knowingLeader, planLeaderProxy } from "./containers/leader-proxy";
import { planLoadBalancer } from "./containers/load-balancer";
import { planMesosDns } from "./containers/mesos-dns";
import { planMarathons } from "./containers/marathon";
import { namesOfRole, withServiceNames } from "./containers/node-names";
import { planResolvers, resolverAddress, usingResolver } from "./containers/resolver";
import { secured } from "./containers/security";
import { unlabelled } from "../model/identity";
import { machineDescription } from "../placement/gcp";
import { sshHostPlan } from "../placement/placed-nodes";
import { hostSetups } from "../placement/host-setups";
import { nodeKey, placesOf, type NodePlace, type Places } from "../placement/addresses-and-ports";
import { common, type Planned, published, readinessNode, volumePlan } from "./containers/container";
import type { ClusterPlan, HostMountPlan, HostPlan, NetworkPlan } from "../model/plan";
import { flagOwners, userFlags, type UserFlags } from "./containers/user-flags";
import { canChangeMembers, memberOf, zookeeperFiles, zookeeperJvmFlags } from "./containers/zookeeper";
import { membersProgram } from "./containers/zookeeper-members";
import { storedSettings } from "./settings";
import { planUserContainers } from "./containers/user-containers";
import { mesosDnsMasterNames } from "../mesos/services/mesos-dns";
import { shortDigest } from "../base/short-digest";
import { crowdedRoles } from "../placement/crowding";
import { numbers } from "../base/collections";
import { agentProgram, avoidingVarRun, keeperProgram, masterProgram, programIn } from "../model/node-paths";
import { planFormat } from "../model/plan-format";
import { withCgroupView } from "./containers/preload";

/** Plans a whole cluster. This is a pure function: the same arguments always give the same plan. */
export function planCluster(spec: ClusterSpec, inputs: PlanInputs): ClusterPlan {
  const places = placesOf(inputs);
  const hosts = hostPlans(spec, inputs);
  const labels = ownershipLabels(spec.name, inputs.ownership);
  const planned = [
    ...zookeepers(spec, places, inputs, labels),
    ...masters(spec, places, inputs, labels),
    ...agents(spec, places, inputs, labels),
    ...services(spec, places, inputs.images, labels),
  ];
  const ours = withServiceNames(
    spec,
    planned.map(({ container }) => withOwnHostname(container, inputs)),
  );
  const nodes = planned.map(readinessNode);
  const network = networkPlan(spec, inputs);
  const tokens = appTokens(
    { cluster: spec.name, containers: ours },
    {
      zk: zkOf(spec, places),
      version: spec.masters.version,
      hostIp: inputs.remote?.callerIp ?? network?.gateway ?? "",
    },
  );
  const users = planUserContainers(spec, { inputs, labels, nodes, tokens });
  const proxy = hasLeaderAddress(spec) ? leaderProxyOf({ containers: ours }) : undefined;
  const resolvers = planResolvers(spec, ours, inputs, labels);
  const resolver = resolverAddress(spec, inputs);
  const containers = [...ours, ...resolvers.map(({ container }) => container), ...users.containers].map(
    (container) => usingResolver(knowingLeader(container, proxy), resolver),
  );
  const crowded = crowdedRoles(containers, inputs.remote?.hosts ?? []);
  return {
    schema: 1,
    format: planFormat,
    settings: storedSettings(spec),
    cluster: spec.name,
    labels,
    ...unlabelled(inputs.ownership),
    images: inputs.images,
    hosts,
    setups: hostSetups(spec, hosts, containers, inputs.ownership.id, inputs.barred),
    network,
    volumes: [
      ...planned.flatMap(({ volume, disks = [] }) => (volume ? [volume, ...disks] : [])),
      ...users.volumes,
    ],
    containers,
    readiness: {
      timeoutSeconds: spec.readyTimeout,
      ...(spec.readyTask === true ? { task: true } : {}),
      hosts,
      nodes: [...nodes, ...resolvers.map(readinessNode), ...users.nodes],
    },
    apps: appPlans(spec, users.variables, inputs.images.apps?.reference),
    ...(crowded.length > 0 && { crowded }),
    ...(spec.proxiesLeaderUrl === true && { proxiesLeaderUrl: true }),
    ...(spec.libmesos === undefined ? {} : { libmesos: spec.libmesos }),
  };
}

function networkPlan(spec: ClusterSpec, { subnet }: PlanInputs): NetworkPlan | undefined {
  if (subnet === undefined) return undefined;
  return { name: networkName(spec.name), subnet, gateway: new Addresses(subnet).gateway() };
}

function hostPlans({ target }: ClusterSpec, { remote }: PlanInputs): HostPlan[] {
  if (remote === undefined) return [{ kind: "local", key: localHost }];
  return remote.hosts.map((host, i) => ({
    ...sshHostPlan(host),
    ...(target.kind === "gcp" ? { machine: machineDescription(target, i + 1) } : {}),
  }));
}

function zookeepers(spec: ClusterSpec, places: Places, inputs: PlanInputs, labels: Labels): Planned[] {
  const image = imageOf(inputs.images, "zookeeper");
  const dynamicMembers = inputs.fixedEnsemble !== true && canChangeMembers(spec);
  const all = numbers(spec.zookeeper.count).map((n) => places.zookeeper(n));
  return all.map((place, i) => {
    const key = nodeKey.zookeeper(i + 1);
    const volume = volumePlan(`${key}-data`, `${spec.name}-${key}-data`, "zookeeper", place);
    return {
      volume,
      version: undefined,
      ...(dynamicMembers ? { member: memberOf(place, i + 1) } : {}),
      container: {
        ...common(spec, key, "zookeeper", image, place, labels),
        entrypoint: dynamicMembers ? ["sh", membersProgram] : [],
        argv: [],
        env: { ZOO_MY_ID: String(i + 1), JVMFLAGS: zookeeperJvmFlags, ...image.env },
        publish: [],
        mounts: [{ volume: volume.key, path: "/data" }],
        uploads: zookeeperFiles(spec, all, place, dynamicMembers),
      },
    };
  });
}

function masters(spec: ClusterSpec, places: Places, inputs: PlanInputs, labels: Labels): Planned[] {
  const image = imageOf(inputs.images, "masters");
  const { env, uploads } = containerEnvironment(nodeVariables("master", spec.masters), "masters");
  const flags = flagsOf(spec, inputs, "masters");
  // TLS passes through the proxy, so its clients see a master's certificate.
  const ofProxy = [
    ...(hasLeaderAddress(spec) ? [nodeKey.leaderProxy] : []),
    ...(hasLeaderProxy(spec) ? [places.leaderProxy().address] : []),
  ];
  // The names are listed one by one, because clients refuse a wildcard such as `*.mesos`.
  const ofMesosDns = spec.mesosDns === undefined ? [] : mesosDnsMasterNames(spec.mesosDns.domain);
  const sharedNames = [...ofProxy, ...namesOfRole(spec, "masters"), ...ofMesosDns];
  return numbers(spec.masters.count).map((n) => {
    const key = nodeKey.master(n);
    const place = places.master(n);
    const volume = volumePlan(`${key}-work`, `${spec.name}-${key}-work`, "master", place);
    const master: Planned = {
      volume,
      version: spec.masters.version,
      commit: spec.masters.commit,
      container: {
        ...common(spec, key, "master", image, place, labels),
        entrypoint: kept(image, masterProgram),
        argv: masterArgv(spec, flags.values, place, zkOf(spec, places), image),
        env: { ...image.env, ...env },
        hostMounts: avoidingVarRun(hostMounts(spec.masters)),
        publish: published(place),
        mounts: [{ volume: volume.key, path: workDir }],
        uploads: [...uploads, ...flags.uploads],
      },
    };
    return withKeyLog(secured(master, spec, spec.masters, inputs.subnet, sharedNames), "masters", inputs);
  });
}

function agents(spec: ClusterSpec, places: Places, inputs: PlanInputs, labels: Labels): Planned[] {
  const hosts = hostPlans(spec, inputs);
  return spec.agents.flatMap((group, g) => {
    const owner = `agents[${g}]`;
    const image = imageOf(inputs.images, owner);
    const own = containerEnvironment(nodeVariables("agent", group), owner);
    const flags = flagsOf(spec, inputs, owner);
    return numbers(group.count).flatMap((n): Planned[] => {
      const key = nodeKey.agent(g + 1, n);
      const place = places.agent(g + 1, n);
      const work =
        inputs.workDirs?.[logicalName({ hosts }, { key: workDirKey(key), host: place.host })] ??
        `${spec.name}-${workDirKey(key)}-${identity(group, flags.values, place)}`;
      const volume = volumePlan(workDirKey(key), work, "agent", place);
      const docker = dockerTasks(spec, group, { owner, key, host: place.host, volume: work }, inputs);
      const { env, uploads } =
        docker?.cgroupView === undefined ? own : withCgroupView(own, docker.cgroupView);
      const { subnet } = inputs;
      const proxy =
        docker?.proxied === true && subnet !== undefined
          ? planDockerProxy(spec, key, place, { ...inputs, subnet }, labels)
          : undefined;
      const access = agentAccess(spec, group, { host: place.host, volume: work }, inputs);
      const entrypoint = kept(image, agentProgram(group.version));
      const agent: Planned = {
        volume,
        version: group.version,
        commit: group.commit,
        container: {
          ...common(spec, key, "agent", image, place, labels),
          ...access.settings,
          hostMounts: [
            ...(docker === undefined ? [] : [docker.socket]),
            ...access.hostMounts,
            ...(docker?.hostMounts ?? []),
            ...avoidingVarRun(hostMounts(group)),
          ],
          entrypoint,
          argv: agentArgv(spec, group, flags.values, place, zkOf(spec, places), {
            image,
            docker,
            ownNames: access.flags,
          }),
          env: { ...image.env, ...env },
          ...(proxy === undefined
            ? { publish: published(place) }
            : { networkOf: proxy.container.key, publish: [] }),
          mounts: [{ volume: volume.key, path: docker?.workDir ?? workDir }],
          uploads: [...uploads, ...flags.uploads, ...(docker?.uploads ?? [])],
        },
      };
      const node = withKeyLog(
        secured(agent, spec, group, subnet, namesOfRole(spec, "agents")),
        owner,
        inputs,
      );
      return [...(proxy === undefined ? [] : [proxy]), withDiskVolumes({ ...node, volume }, spec.name)];
    });
  });
}

/**
 * Builds a Mesos container's entrypoint. If the image includes our supervisor (`mesos-keeper`), Mesos runs under it, so
 * that Mesos can be restarted without restarting the container.
 */
function kept(image: ResolvedImage, program: string): string[] {
  return image.keeper === true ? [keeperProgram, programIn(image, program)] : [program];
}

/** The host folders that the user asked to mount. */
function hostMounts({ mounts = [] }: Pick<AgentGroupSpec, "mounts">): HostMountPlan[] {
  return mounts.map(({ source, target, readOnly }) => ({ source, path: target, readOnly }));
}

/** Plans the services that run alongside Mesos. */
function services(
  spec: ClusterSpec,
  places: Places,
  images: PlanInputs["images"],
  labels: Labels,
): Planned[] {
  const hostPort = ({ address, ports }: NodePlace): string => `${address}:${ports[0]}`;
  const around = {
    places,
    images,
    labels,
    zookeeper: zkOf(spec, places),
    masters: numbers(spec.masters.count).map((n) => hostPort(places.master(n))),
    marathons: numbers(spec.marathon?.count ?? 0).map((n) => `http://${hostPort(places.marathon(n))}`),
  };
  return [
    ...(hasLeaderProxy(spec) ? [planLeaderProxy(spec, around)] : []),
    ...(spec.marathon === undefined ? [] : planMarathons(spec, spec.marathon, around)),
    ...(spec.mesosDns === undefined ? [] : [planMesosDns(spec, spec.mesosDns, around)]),
    ...(spec.loadBalancer === undefined ? [] : [planLoadBalancer(spec, spec.loadBalancer, around)]),
  ];
}

/**
 * Computes the end of the name of a new agent's work_dir. An agent that exists keeps its volume, whatever its settings
 * become (work-dirs.ts).
 */
function identity(group: AgentGroupSpec, flags: UserFlags["values"], place: NodePlace): string {
  const { address, ports, tasks } = place;
  const text = JSON.stringify([
    address,
    ports[0],
    group.resources ?? null,
    Object.entries(group.attributes).sort(),
    ...(flags.domain === undefined ? [] : [flags.domain]),
    ...(tasks === undefined ? [] : [tasks]),
  ]);
  return shortDigest(text);
}

export function ownershipLabels(cluster: string, ownership: Ownership): Labels {
  return {
    [LABEL.run]: ownership.run,
    [LABEL.cluster]: cluster,
    [LABEL.cell]: ownership.cell,
    ...(ownership.id === undefined ? {} : { [LABEL.id]: ownership.id }),
    ...(ownership.creator === undefined ? {} : { [LABEL.creator]: ownership.creator }),
    ...(ownership.expires === undefined ? {} : { [LABEL.expires]: ownership.expires }),
    ...(ownership.owner === undefined ? {} : { [LABEL.owner]: ownership.owner }),
  };
}

function flagsOf(spec: ClusterSpec, { images }: PlanInputs, owner: string): UserFlags {
  const found = flagOwners(spec, images).find(({ name }) => name === owner);
  return found === undefined ? { values: {}, uploads: [] } : userFlags(found);
}

function zkOf(spec: ClusterSpec, places: Places): string {
  const servers = numbers(spec.zookeeper.count).map((n) => places.zookeeper(n));
  return zookeeperUrlAt(
    servers.map(({ address, ports }) => `${address}:${ports[0]}`),
    zookeeperPathOf(spec),
  );
}
