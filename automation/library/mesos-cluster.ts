import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import type { ClientAccess, ClientCertificate, Login } from "../../components/client-access";
import {
  clusterType,
  declareNodes,
  type ClusterNodes,
  type DeclaredCluster,
} from "../../components/cluster-nodes";
import { GcpHosts } from "../../components/hosts/gcp-hosts";
import { valueAt } from "../../config/problems/document-part";
import { ConfigError } from "../../config/problems/problem";
import { isPrecondition } from "../../engine/precondition";
import type { ClusterInputs } from "../../plan/cluster-inputs";
import { storePlan } from "../clusters/change/store-plan";
import { rememberState } from "../clusters/inventory/deployed";
import { refusal } from "../clusters/pulumi/program-refusal";
import { withDockerProvider } from "./docker-provider";
import { idsOf, settled } from "./inputs";
import { isMocked } from "./mocked-cluster";
import { prepareInside, type MesosClusterArgs } from "./prepare-cluster";
import type { MesosClusterSettings } from "./settings";
import { inputsOf, specOf } from "./settings-spec";

type ArgumentKey = keyof MesosClusterArgs | keyof MesosClusterSettings;

/**
 * The type of a cluster's property. It is the plain `Prepared` type if the cluster was created from a plan, and a
 * Pulumi output if it was created from settings. We avoid the simpler condition `"plan" extends Keys`, because
 * clusters with different argument keys could then not be assigned to each other.
 */
type Known<Keys extends ArgumentKey, Prepared, Value = Prepared> =
  Required<Record<Keys, unknown>> extends { plan: unknown } ? Prepared : pulumi.Output<Value>;
type Urls<Keys extends ArgumentKey> = Known<
  Keys,
  Readonly<Record<string, pulumi.Output<string>>>,
  Record<string, string>
>;
type Optional<Keys extends ArgumentKey, Value = string> = Known<
  Keys,
  pulumi.Output<Value> | undefined,
  Value | undefined
>;

/** The type of a `MesosCluster` that was created from settings. Intended for use in type annotations. */
export type ConfiguredCluster = MesosCluster<keyof MesosClusterSettings>;

/**
 * An Apache Mesos cluster in Docker containers. A resource that depends on it is created once the cluster is ready.
 * It takes the keys of a cluster file, or the result of `prepareCluster`.
 * @typeParam Keys inferred from the arguments, to tell the two forms apart
 * @example
 * const cluster = new MesosCluster("ci", { mesos: "1.11.0", agents: [{ count: 2 }] });
 * export const master = cluster.masterUrls["master-1"];
 */
export class MesosCluster<Keys extends ArgumentKey = keyof MesosClusterArgs>
  extends pulumi.ComponentResource
{
  /** The cluster's name in Docker and in `mesos-matrix ls`. */
  declare readonly clusterName: Known<Keys, string>;
  /**
   * The masters' HTTP addresses, by key (`master-1`). Each one points to this machine's loopback address or
   * to the master's host.
   */
  declare readonly masterUrls: Urls<Keys>;
  /** The agents' HTTP addresses by key (`agent-1`). */
  declare readonly agentUrls: Urls<Keys>;
  /** Marathon's HTTP addresses by key (`marathon-1`); empty without Marathon. */
  declare readonly marathonUrls: Urls<Keys>;
  /** The HTTP API of Mesos-DNS, if the cluster has it. */
  declare readonly mesosDns: Optional<Keys>;
  /** The health page of the load balancer, if the cluster has one. */
  declare readonly loadBalancer: Optional<Keys>;
  /** The masters' ZooKeeper URL: `zk://host:port,.../mesos`. */
  declare readonly zookeeper: Known<Keys, string>;
  /** The key of the master that was the leader when the cluster became ready. */
  declare readonly leader: pulumi.Output<string>;
  /** Every container by key: `zookeeper-1`, `master-1`, `agent-1`, ... */
  declare readonly containers: Known<Keys, Readonly<Record<string, docker.Container>>>;
  /** The cluster's Docker network. Undefined on ssh hosts, where containers use the host network. */
  declare readonly network: Known<Keys, docker.Network | undefined>;
  /** The scheme of the masters' URLs. */
  declare readonly scheme: Known<Keys, ClientAccess["scheme"]>;
  /** The certificate to verify the nodes with, as PEM. Undefined without TLS. */
  declare readonly caCertificate: Optional<Keys>;
  /** A certificate and key that the masters accept, if they require one from their clients. Secret. */
  declare readonly clientCertificate: Optional<Keys, ClientCertificate>;
  /** The credential of the principal `test`, if the cluster has `authentication: true`. Secret. */
  declare readonly login: Optional<Keys, Login>;
  /** The `host:port` of your own containers inside the cluster, by name and port: `containerAddresses.db["5432"]`. */
  declare readonly containerAddresses: Known<Keys, ClientAccess["containerAddresses"]>;
  readonly #declared: Promise<void> | undefined;

  constructor(
    name: string,
    args: (MesosClusterSettings | MesosClusterArgs) & Partial<Record<Keys, unknown>>,
    opts?: pulumi.ComponentResourceOptions,
  ) {
    const given: MesosClusterSettings | MesosClusterArgs = args;
    const pool = poolOf(given);
    const dependsOn = pool?.hosts.map(({ prepared }) => prepared);
    const options = pulumi.mergeOptions(opts, {
      ...("plan" in given && given.update === undefined ? keepOutputs : {}),
      ...(dependsOn === undefined ? {} : { dependsOn }),
    });
    const inputs = "plan" in given ? { ...given.inputs } : registeredInputs(name, withPoolHosts(given, pool));
    super(clusterType, name, inputs, options);

    if ("plan" in given) {
      const { args: own, checked } = withDockerProvider(given, this);
      const after = checked.catch((error: unknown) => this.#fail(error));
      const [{ plan, update }, nodes] = [given, declareNodes(own, this, after)];
      Object.assign(this, nodes.outputs, { clusterName: plan.cluster });
      const stored = update && storePlan(this, name, Promise.resolve({ ...nodes, plan, update }));
      this.registerOutputs({ plan: stored ?? plan, leader: this.leader });
      return;
    }

    // The cluster cannot be planned until its settings are resolved and its hosts are reachable. Wait for the URN
    // too, because it resolves only after everything in `dependsOn` exists.
    const settings = withPoolHosts(given, pool);
    let result: Declared | undefined;
    const known = pulumi.unsecret(pulumi.output<unknown>([settings, idsOf(options.dependsOn), this.urn]));
    const declared = known.apply(async () => {
      result = await this.#declare(name, settings, pool).catch((error: unknown) => this.#fail(error));
    });
    const lift = (pick: (done: Declared) => unknown): pulumi.Output<unknown> =>
      declared.apply(() => result && pulumi.output(pick(result)));
    Object.assign(this, Object.fromEntries(outputs.map((key) => [key, lift((done) => done.outputs[key])])));
    this.#declared = settled(declared).then(async () => {
      if (result === undefined) await pulumi.log.warn(unknownInPreview, this);
    });
    // After a refusal, which the other outputs report, the stored plan stays as it is.
    const declaration = settled(declared).then(
      () => result?.update && { ...result, update: result.update },
      () => undefined,
    );
    const plan = isMocked() ? lift((done) => done.plan) : storePlan(this, name, declaration);
    this.registerOutputs({ plan, leader: this.leader });
  }

  /**
   * When another resource depends on this component, Pulumi awaits this method before it lists the component's
   * children.
   */
  protected override async initialize(): Promise<void> {
    // Yield first, because the base class calls this method before our constructor has run.
    await Promise.resolve();
    await this.#declared;
  }

  async #declare(name: string, settings: unknown, pool: GcpHosts | undefined): Promise<Declared> {
    const { args, checked } = withDockerProvider(
      await prepareInside(await specOf(name, settings), this),
      this,
    );
    await checked;
    const hosts = { ...args.hosts };
    for (const { name: key, onMachine } of pool?.hosts ?? []) {
      const connection = hosts[key];
      if (connection !== undefined) hosts[key] = { ...connection, onMachine };
    }
    const { plan, update } = args;
    const { outputs: nodes, ready } = declareNodes({ ...args, hosts }, this);
    return { outputs: { ...nodes, clusterName: plan.cluster }, ready, plan, update };
  }

  /** Reports invalid settings or a missing prerequisite without a stack trace. */
  #fail(error: unknown): never {
    if (error instanceof ConfigError || isPrecondition(error)) throw refusal(error.message, this);
    throw error;
  }
}

/**
 * If a component's inputs change, Pulumi drops its outputs until they are registered again. A cluster that the user
 * planned without `prepareCluster` has its plan only there.
 */
const keepOutputs = { ignoreChanges: ["*"] };

interface Declared extends DeclaredCluster {
  readonly outputs: ClusterNodes & { readonly clusterName: string };
  readonly plan: MesosClusterArgs["plan"];
  readonly update: MesosClusterArgs["update"];
}

const outputs = [
  ...["clusterName", "masterUrls", "agentUrls", "marathonUrls", "mesosDns", "loadBalancer"],
  ...["zookeeper", "leader", "containers", "network"],
  ...["scheme", "caCertificate", "clientCertificate", "login", "containerAddresses"],
] as const;

const unknownInPreview =
  "this preview omits the cluster's resources, because its settings or dependencies are not known until the update\n" +
  "If the cluster exists, they appear as deleted. The update will keep those that do not change.";

function poolOf(args: unknown): GcpHosts | undefined {
  const hosts = valueAt(args, ["target", "hosts"]);
  return hosts instanceof GcpHosts ? hosts : undefined;
}

function withPoolHosts(settings: MesosClusterSettings, pool: GcpHosts | undefined): pulumi.Inputs {
  if (pool === undefined) return settings;
  // Pulumi's mocks give a machine neither a public address nor keys.
  const hosts = isMocked()
    ? pool.hosts.map(({ name, privateAddress }) => ({ name, address: privateAddress }))
    : pool.pool;
  return { ...settings, target: { ...(settings.target as object), hosts } };
}

/**
 * Returns the component's inputs, which have no secret but all of the settings' dependencies. Pulumi then deletes the
 * cluster before the machines that its settings refer to.
 */
function registeredInputs(name: string, settings: pulumi.Inputs): pulumi.Inputs {
  const describe = async (): Promise<ClusterInputs | undefined> => {
    if (!isMocked()) await rememberState();
    return inputsOf(name, settings);
  };
  const inputs = pulumi.unsecret(pulumi.output(settings).apply(describe));
  return {
    version: inputs.apply((known) => known?.version),
    settings: inputs.apply((known) => known?.settings),
  };
}
