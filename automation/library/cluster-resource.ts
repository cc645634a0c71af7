import * as pulumi from "@pulumi/pulumi";
import {
  clusterType,
  declareNodes,
  type ClusterNodes,
  type DeclaredCluster,
} from "../../components/cluster-nodes";
import type { GcpHosts } from "../../components/hosts/gcp-hosts";
import { valueAt } from "../../config/problems/document-part";
import { ConfigError } from "../../config/problems/problem";
import { expectedFailure } from "../../engine/failure";
import type { ClusterInputs } from "../../plan/cluster-inputs";
import { connectCommandOf } from "../../plan/connect-command";
import { storePlan } from "../clusters/change/store-plan";
import { rememberState } from "../clusters/inventory/deployed";
import { refusal } from "../clusters/pulumi/program-refusal";
import type { StackSettings } from "./stack-config";
import { configRefusal, isPool } from "./arguments";
import { withDockerProvider } from "./docker-provider";
import { idsOf, settled } from "./inputs";
import { isMocked } from "./mocked-cluster";
import { prepareInside, type MesosClusterArgs } from "./prepare-cluster";
import { type Component, inputsOf, specOf } from "./settings-spec";

/** How a cluster's component is registered, and how it gets its children. */
export interface Definition {
  readonly inputs: pulumi.Inputs;
  readonly options: pulumi.ComponentResourceOptions;
  readonly declare: (cluster: pulumi.Resource) => {
    /** The component's properties. */
    readonly outputs: Pick<ClusterNodes, "leader">;
    /** The plan that the stack has after this update. */
    readonly plan: unknown;
    /** Resolves once the children are declared, if that happens later. */
    readonly declared?: Promise<void>;
  };
}

/**
 * The Pulumi resource behind `Cluster` and its deprecated forms.
 * @hidden
 */
export abstract class ClusterResource extends pulumi.ComponentResource {
  readonly #declared: Promise<void> | undefined;

  protected constructor(name: string, { inputs, options, declare }: Definition) {
    super(clusterType, name, inputs, options);
    const { outputs, plan, declared } = declare(this);
    Object.assign(this, outputs);
    this.#declared = declared;
    this.registerOutputs({ plan, leader: outputs.leader });
  }

  /** When another resource depends on this component, Pulumi awaits this method before it lists the children. */
  protected override async initialize(): Promise<void> {
    // Yield first, because the base class calls this method before our constructor has run.
    await Promise.resolve();
    await this.#declared;
  }
}

/** The outputs that `MesosCluster` has too. It gets no new ones, because a user's subclass may have their names. */
const releasedOutputs = [
  ...["clusterName", "masterUrls", "agentUrls", "marathonUrls", "mesosDns", "loadBalancer"],
  ...["zookeeper", "leader", "containers", "network"],
  ...["scheme", "caCertificate", "clientCertificate", "login", "containerAddresses"],
] as const;
const allOutputs = [...releasedOutputs, "mesosVersion", "leaderUrl", "hosts", "connectCommand"] as const;

/** Defines a cluster that is planned and declared once its settings are resolved and its hosts are reachable. */
export function fromSettings(
  component: Component,
  given: object,
  opts: pulumi.ComponentResourceOptions | undefined,
): Definition {
  const hosts = valueAt(given, ["target", "hosts"]);
  const pool = isPool(hosts) ? hosts : undefined;
  const settings = pool === undefined ? given : withPoolHosts(given, pool);
  const options = pulumi.mergeOptions(
    opts,
    pool && { dependsOn: pool.hosts.map(({ prepared }) => prepared) },
  );
  const declare: Definition["declare"] = (cluster) => {
    // The result is no value of the output, which would be unknown or secret as a whole if any of its parts were.
    let result: Declared | undefined;
    // Wait for the URN too, because it resolves only after everything in `dependsOn` exists.
    const known = pulumi.unsecret(pulumi.output<unknown>([settings, idsOf(options.dependsOn), cluster.urn]));
    const done = known.apply(async () => {
      result = await declareChildren(cluster, component, settings, pool).catch((error: unknown) =>
        refuse(error, cluster),
      );
    });
    const lift = (pick: (found: Declared) => unknown): pulumi.Output<unknown> =>
      done.apply(() => result && pulumi.output(pick(result)));
    const keys = component.kind === "Cluster" ? allOutputs : releasedOutputs;
    // After a refusal, which the other outputs report, the stored plan stays as it is.
    const declaration = settled(done).then(
      () => result?.update && { ...result, update: result.update },
      () => undefined,
    );
    return {
      outputs: Object.fromEntries(keys.map((key) => [key, lift(({ outputs }) => outputs[key])])) as Pick<
        ClusterNodes,
        "leader"
      >,
      plan: isMocked() ? lift(({ plan }) => plan) : storePlan(cluster, component.name, declaration),
      declared: settled(done).then(async () => {
        if (result === undefined) await pulumi.log.warn(unknownInPreview, cluster);
      }),
    };
  };
  return { inputs: registeredInputs(component, settings), options, declare };
}

/** Reports invalid settings or a missing prerequisite without a stack trace. */
export function refuse(error: unknown, cluster: pulumi.Resource): never {
  if (error instanceof ConfigError) throw configRefusal(error, cluster);
  const expected = expectedFailure(error);
  throw expected === undefined ? error : refusal(expected.message, cluster);
}

interface Declared extends DeclaredCluster {
  readonly outputs: ClusterNodes & Readonly<Record<(typeof allOutputs)[number], unknown>>;
  readonly plan: MesosClusterArgs["plan"];
  readonly update: MesosClusterArgs["update"];
}

async function declareChildren(
  cluster: pulumi.Resource,
  component: Component,
  settings: object,
  pool: GcpHosts | undefined,
): Promise<Declared> {
  const spec = await specOf(component, settings);
  const prepared = await prepareInside(spec, cluster, (settings as Partial<StackSettings>).ownership);
  const { args, checked } = withDockerProvider(prepared.args, cluster);
  await checked;
  const hosts = { ...args.hosts };
  for (const { name, onMachine } of pool?.hosts ?? []) {
    const connection = hosts[name];
    if (connection !== undefined) hosts[name] = { ...connection, onMachine };
  }
  const { outputs: nodes, ready } = declareNodes({ ...args, hosts }, cluster);
  const outputs = {
    ...nodes,
    clusterName: spec.name,
    mesosVersion: spec.masters.version,
    leaderUrl: nodes.leader.apply((key) => nodes.masterUrls[key]),
    hosts: prepared.machines?.pool,
    connectCommand: connectCommandOf(spec.name),
  };
  return { outputs, ready, plan: args.plan, update: args.update };
}

const unknownInPreview =
  "this preview omits the cluster's resources, because its settings or dependencies are not known until the update\n" +
  "If the cluster exists, they appear as deleted. The update will keep those that do not change.";

function withPoolHosts(settings: { readonly target?: object }, pool: GcpHosts): object {
  // Pulumi's mocks give a machine neither a public address nor keys.
  const hosts = isMocked()
    ? pool.hosts.map(({ name, privateAddress }) => ({ name, address: privateAddress }))
    : pool.pool;
  return { ...settings, target: { ...settings.target, hosts } };
}

/**
 * Returns the component's inputs, which have no secret but all of the settings' dependencies. Pulumi then deletes the
 * cluster before the machines that its settings refer to.
 */
function registeredInputs(component: Component, settings: object): pulumi.Inputs {
  const describe = async (): Promise<ClusterInputs | undefined> => {
    if (!isMocked()) await rememberState();
    return inputsOf(component, settings);
  };
  const inputs = pulumi.unsecret(pulumi.output(settings).apply(describe));
  return {
    version: inputs.apply((known) => known?.version),
    settings: inputs.apply((known) => known?.settings),
  };
}
