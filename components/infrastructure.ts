import { LABEL, labelList } from "../core/model/labels";
import * as command from "@pulumi/command";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { clientScheme } from "../core/model/scheme";
import { taskRemovalPlan } from "../core/plan/removal-plans";
import type { ClusterPlan, ContainerPlan, HostPlan } from "../core/model/plan";
import { ChildNames } from "./child-names";
import { DockerHost, type Delivery } from "./hosts/docker-host";
import type { HostConnection } from "./hosts/connection";
import { GeneratedValues } from "./generated-values";
import { knownValue } from "./known-value";
import { SshHost } from "./hosts/ssh-host";
import { noteVolume } from "./program/data-guard";
import { disposable, isProtected } from "./protection";
import { orphanRemoval, taskRemoval } from "./removal-commands";
import type { HostSteps } from "./update-start";
import { COMMAND, groundType, hostId } from "../core/model/logical-names";
import { hostNetworks, type HostNetwork } from "../core/model/host-networks";
import { isPrecondition } from "../core/connection/failure";
import { refusal } from "./program/refusal";
import { awaitNetwork } from "../core/engine/networks";
import { hostTag } from "../core/model/identity";

export interface ClusterInfrastructureArgs {
  readonly plan: ClusterPlan;
  /** The values of the secrets, keyed by the names that the plan uses for them. */
  readonly secrets: Readonly<Record<string, pulumi.Input<string>>>;
  /** The keys, certificates and passwords that were generated for the cluster, if any. The state keeps them. */
  readonly generated?: pulumi.Input<Readonly<Record<string, string>>> | undefined;
  /** The contents of the user's files, keyed by the names that the plan uses for them. */
  readonly files: Readonly<Record<string, pulumi.Input<string>>>;
  /** The connection to each host's Docker engine, by host key. */
  readonly hosts: Readonly<Record<string, HostConnection>>;
  /** The settings for uploading images to the hosts. Undefined if the hosts already have the images. */
  readonly delivery?: Delivery | undefined;
  /**
   * Whether the cluster is being created for the first time. Default: false. The Docker provider takes two extra
   * seconds to report a new network. To save that time, a new cluster's containers do not wait for the provider.
   * They wait only until the engine has the network.
   */
  readonly isNew?: boolean;
  /**
   * Whether to adopt the resources that mesos-matrix 0.1 created in this stack, whose names lack the cluster name as a
   * prefix. `prepareCluster` determines this from the Pulumi state. Default: true.
   */
  readonly adoptUnprefixed?: boolean;
  /** Whether to keep a protected command `retired` of an earlier release. `prepareCluster` determines this. Default: false. */
  readonly keepsRetirement?: boolean | undefined;
  /** `Cluster` sets this in a Pulumi program, whose `destroy` must then remove orphans. */
  readonly hostSteps?: HostSteps | undefined;
  /** Keeps other machines out of the containers' network. It is called once that exists, and before they start. */
  readonly guard?: (() => Promise<void>) | undefined;
}

/**
 * The resources that a cluster's containers depend on: one Docker provider per engine, a network, and persistent
 * volumes.
 */
export class ClusterInfrastructure extends pulumi.ComponentResource {
  /** The cluster's own network. Undefined if its containers use their hosts' networks. */
  readonly network: docker.Network | undefined;
  /** The name of the network that the containers join. It resolves once no other machine can route into that network. */
  readonly networkName: pulumi.Input<string> | undefined;
  /** The network of the user's containers on an SSH host, if there are any. */
  readonly bridge: docker.Network | undefined;
  /** The name of `bridge`, which resolves like `networkName`. */
  readonly bridgeName: pulumi.Input<string> | undefined;
  /** Generates the Pulumi names of the cluster's resources. */
  readonly names: ChildNames;
  readonly #plan: ClusterPlan;
  readonly #id: string | undefined;
  readonly #hosts: ReadonlyMap<string, DockerHost>;
  readonly #orphans: ReadonlyMap<string, Promise<pulumi.Resource>>;
  readonly #hostNetworks: readonly (HostNetwork & { readonly made: docker.Network })[];
  readonly #volumes = new Map<string, docker.Volume>();
  readonly #guard: ClusterInfrastructureArgs["guard"];
  readonly #secrets: ClusterInfrastructureArgs["secrets"];
  readonly #files: ClusterInfrastructureArgs["files"];

  constructor(name: string, args: ClusterInfrastructureArgs, opts?: pulumi.ComponentResourceOptions) {
    super(groundType, name, {}, opts);
    const { plan, hosts, delivery } = args;
    const names = new ChildNames(plan.cluster, args.adoptUnprefixed);
    this.names = names;
    this.#guard = args.guard;
    this.#plan = plan;
    this.#id = plan.labels[LABEL.id];
    this.#secrets = args.secrets;
    this.#files = args.files;
    if (args.generated !== undefined)
      new GeneratedValues(names.name("generated"), args.generated, { parent: this });
    // It is no child of this component, which waits for steps that may fail.
    if (plan.lifetime !== undefined)
      new command.local.Command(
        names.name(COMMAND.lifetime),
        { stdin: JSON.stringify({ ttl: plan.lifetime.ttl, expires: plan.lifetime.expires }) },
        { parent: opts?.parent ?? this, ...disposable },
      );
    // Each host needs its own provider, because a provider process talks to only one engine.
    this.#hosts = new Map(
      plan.hosts.map((host) => [
        host.key,
        new DockerHost(
          host,
          this.#setUp(hosts[host.key] ?? { engine: undefined }, host),
          delivery,
          names,
          this,
        ),
      ]),
    );
    this.network = this.#makeNetwork(plan);
    this.#hostNetworks = hostNetworks(plan).map((one) => ({ ...one, made: this.#makeHostNetwork(one) }));
    this.bridge = this.#hostNetworks.find(({ key }) => key === "bridge")?.made;
    this.bridgeName = this.bridge?.name.apply((name) => this.#guarded(name));
    this.networkName =
      args.isNew === true && this.network !== undefined && plan.network !== undefined
        ? awaitNetwork(plan.network.name, knownValue(this.network.id)).then((name) => this.#guarded(name))
        : this.network?.name.apply((name) => this.#guarded(name));
    // It runs nothing any more, and the first update that finds it unprotected deletes it.
    for (const host of args.keepsRetirement === true ? this.#hosts.values() : [])
      new command.local.Command(
        names.name(host.key(COMMAND.retirement)),
        {},
        names.options(host.key(COMMAND.retirement), {
          parent: this,
          ignoreChanges: ["triggers"],
          ...disposable,
        }),
      );
    const steps = args.hostSteps;
    this.#orphans = new Map(
      steps && [...this.#hosts].map(([key, host]) => [key, this.#removeOrphans(host, steps)]),
    );
    // See `refuseProtectedRemoval`.
    this.registerOutputs({ cluster: plan.cluster, isProtected: isProtected(this) });
  }

  /** Looks up a host by its key, such as `h1`. Throws if the cluster has no such host. */
  host(key: string): DockerHost {
    const host = this.#hosts.get(key);
    if (host === undefined) throw new Error(`the plan has no host ${key}`);
    return host;
  }

  /** Returns the networks that the cluster has on an SSH host. */
  networksOn(host: string): docker.Network[] {
    return this.#hostNetworks.filter((one) => one.host === host).map(({ made }) => made);
  }

  /** Returns the scheme of a node's URL. */
  scheme(node: string): "http" | "https" {
    return clientScheme(this.#plan.readiness.nodes, node);
  }

  /** Returns the resource that removes a host's unrecorded containers when the cluster is destroyed, if it has one. */
  orphans(host: string): Promise<pulumi.Resource>[] {
    return [this.#orphans.get(host) ?? []].flat();
  }

  /** Declares the Docker volume that has the given key in the cluster's plan, unless another container has. */
  volume(key: string, turn: readonly pulumi.Resource[]): docker.Volume {
    const volume = this.#plan.volumes.find((one) => one.key === key);
    if (volume === undefined) throw new Error(`the plan mounts volume ${key} but has none of that key`);
    const host = this.host(volume.host);
    // With an orphan removal, all volumes come before all containers, so a volume can wait only for another volume.
    const after = this.#orphans.size === 0 ? turn : host.turn(this.#volumesOn(host));
    const made =
      this.#volumes.get(key) ??
      new docker.Volume(
        this.names.name(host.key(key)),
        { name: volume.name, labels: labelList({ ...this.#plan.labels, [LABEL.role]: volume.role }) },
        this.names.options(host.key(key), {
          parent: this,
          ...host.options,
          ...(after.length === 0 ? {} : { dependsOn: [...after] }),
        }),
      );
    this.#volumes.set(key, made);
    noteVolume(this.#plan, volume.name, made);
    return made;
  }

  /**
   * Declares the resource that cleans up an agent's Docker tasks when the agent is deleted. The cleanup runs after the
   * agent's container is removed, but before its volumes are removed. Returns an empty list if the agent runs no Docker
   * tasks.
   * @param proxy the container whose network the agent and its HOST tasks share, if any
   */
  tasks(
    container: ContainerPlan,
    volumes: readonly pulumi.Resource[],
    proxy?: docker.Container,
  ): pulumi.Resource[] {
    const plan = taskRemovalPlan(this.#plan, container);
    if (plan === undefined) return [];
    const host = this.host(container.host);
    const key = host.key(COMMAND.tasks(container.key));
    const options = this.names.options(key, { parent: this, dependsOn: [...volumes] });
    // Podman refuses to remove a container whose network others share, so the tasks must go before the proxy does.
    const triggers = host.connection.onPodman === true && proxy !== undefined ? [proxy.name] : [];
    return [taskRemoval(this.names.name(key), { ...plan, id: this.#id }, host.connection, options, triggers)];
  }

  /** Looks up the content of a user-supplied file. The plan contains only the file's name. */
  file(name: string): pulumi.Input<string> {
    const content = this.#files[name];
    if (content === undefined) throw new Error(`no content was given for the file ${name}`);
    return content;
  }

  /**
   * Looks up a secret by name. The value is marked as a Pulumi secret, so that it is encrypted in the state.
   */
  secret(name: string): pulumi.Output<string> {
    const value = this.#secrets[name];
    if (value === undefined) throw new Error(`no value was given for the secret ${name}`);
    return pulumi.secret(value);
  }

  /**
   * Declares an SSH host's setup scripts. Resources that use the returned connection wait for the scripts to finish.
   */
  #setUp(connection: HostConnection, host: HostPlan): HostConnection {
    const { shell, dependsOn = [], onMachine, adoptRemoteCommands } = connection;
    const setup = this.#plan.setups.find((one) => one.host === host.key);
    if (shell === undefined || setup === undefined || host.kind !== "ssh") return connection;
    const key = `${host.key}@${hostId(host)}`;
    const cluster = hostTag(this.#plan.cluster, this.#id);
    const ready = new SshHost(
      this.names.name(key),
      { ...setup, key: host.key, cluster, shell, onMachine, adoptRemoteCommands },
      this.names.options(key, { parent: this, dependsOn: [...dependsOn] }),
    );
    return { ...connection, dependsOn: [...dependsOn, ready] };
  }

  async #guarded(network: string): Promise<string> {
    await this.#guard?.().catch((error: unknown) => {
      throw isPrecondition(error) ? refusal(error.message, this) : error;
    });
    return network;
  }

  #volumesOn({ plan }: DockerHost): docker.Volume[] {
    const keys = this.#plan.volumes.filter(({ host }) => host === plan.key).map(({ key }) => key);
    return [...this.#volumes].filter(([key]) => keys.includes(key)).map(([, volume]) => volume);
  }

  async #removeOrphans(host: DockerHost, steps: HostSteps): Promise<pulumi.Resource> {
    // The volumes are declared later, with their containers.
    const used = Promise.resolve().then(() => [
      ...[this.network, this.bridge].filter((network) => network !== undefined),
      ...this.networksOn(host.plan.key).filter((network) => network !== this.bridge),
      ...this.#volumesOn(host),
    ]);
    const name = this.names.name(host.key(COMMAND.orphans));
    const removal = orphanRemoval(name, { cluster: this.#plan.cluster, note: steps.note }, host, used);
    // Leave a note on the host only once the state has the resource that deletes it.
    if ((await knownValue(removal.id)) !== undefined) await steps.noteContainers(host.plan.key);
    return removal;
  }

  #makeHostNetwork({ key, name, addresses, host: hostKey }: HostNetwork): docker.Network {
    const host = this.host(hostKey);
    return new docker.Network(
      this.names.name(host.key(key)),
      { name, ...(addresses && { ipamConfigs: [addresses] }), labels: labelList(this.#plan.labels) },
      { parent: this, ...host.options },
    );
  }

  #makeNetwork({ network, hosts, labels }: ClusterPlan): docker.Network | undefined {
    const [host] = hosts;
    if (network === undefined || host === undefined) return undefined;
    return new docker.Network(
      this.names.name("network"),
      {
        name: network.name,
        ipamConfigs: [{ subnet: network.subnet, gateway: network.gateway }],
        labels: labelList(labels),
      },
      // Podman reports options that we never set, and a difference in them would replace the network.
      this.names.options("network", {
        parent: this,
        ...this.host(host.key).options,
        ignoreChanges: ["ipamOptions"],
      }),
    );
  }
}
