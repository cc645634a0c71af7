/* eslint-disable @typescript-eslint/no-deprecated -- the deprecated forms refer to each other */
import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { withDockerProvider } from "../../components/program/docker-provider";
import { fromSettings, refuse } from "../../components/program/from-settings";
import { isMocked } from "../../components/program/mocked-cluster";
import { refuseMove } from "../../components/program/moved-cluster";
import type { MesosClusterArgs } from "../../components/cluster-args";
import type { ClientAccess, ClientCertificate, Login } from "../../components/client-access";
import { declareCluster, declareWhenPlanned } from "../../components/cluster";
import { type Declaration, deploy } from "../../components/deployment";
import { storePlan, withPlanHidden } from "../../components/stored-plan";
import { isMapping } from "../../core/base/json";
import { clusterType } from "../../core/model/logical-names";
import type { MesosClusterSettings } from "./settings-types";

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

/** @deprecated Use `Cluster`. */
export type ConfiguredCluster = MesosCluster<keyof MesosClusterSettings>;

/**
 * A `Cluster` that also takes the result of `prepareCluster`, and then has some plain values instead of outputs.
 * @typeParam Keys inferred from the arguments, to tell the two forms apart
 * @deprecated Use `Cluster`, which is the same Pulumi resource. After `prepareCluster`, give it the spec's `name`, and a
 * `ttl` if the cluster expires.
 */
export class MesosCluster<Keys extends ArgumentKey = keyof MesosClusterArgs>
  extends pulumi.ComponentResource
{
  declare readonly clusterName: Known<Keys, string>;
  declare readonly masterUrls: Urls<Keys>;
  declare readonly agentUrls: Urls<Keys>;
  declare readonly marathonUrls: Urls<Keys>;
  declare readonly mesosDns: Optional<Keys>;
  declare readonly loadBalancer: Optional<Keys>;
  declare readonly zookeeper: Known<Keys, string>;
  declare readonly leader: pulumi.Output<string>;
  declare readonly containers: Known<Keys, Readonly<Record<string, docker.Container>>>;
  declare readonly network: Known<Keys, docker.Network | undefined>;
  declare readonly scheme: Known<Keys, ClientAccess["scheme"]>;
  declare readonly caCertificate: Optional<Keys>;
  declare readonly clientCertificate: Optional<Keys, ClientCertificate>;
  declare readonly login: Optional<Keys, Login>;
  declare readonly containerAddresses: Known<Keys, ClientAccess["containerAddresses"]>;
  readonly #declared: Declaration | undefined;

  constructor(
    name: string,
    args: (MesosClusterSettings | MesosClusterArgs) & Partial<Record<Keys, unknown>>,
    opts?: pulumi.ComponentResourceOptions,
  ) {
    const source = isPlanned(args) ? args : fromSettings({ kind: "MesosCluster", name }, args, opts);
    super(
      clusterType,
      name,
      "plan" in source ? plannedInputs(name, source, () => this) : source.inputs,
      withPlanHidden("plan" in source ? plannedOptions(source, opts) : source.options),
    );
    if ("plan" in source) {
      this.registerOutputs(withPlainValues(this, name, source));
      return;
    }
    this.#declared = declareWhenPlanned(source, this);
    const { output, registered } = deploy(this, name, this.#declared, source.isInProgram);
    Object.assign(this, { clusterName: output(({ plan }) => plan.cluster) });
    for (const key of properties)
      Object.assign(this, { [key]: output((found) => pulumi.output<unknown>(found[key])) });
    this.registerOutputs(registered);
  }

  /** See `Cluster`. */
  protected override async initialize(): Promise<void> {
    await Promise.resolve();
    await this.#declared;
  }
}

/** This class gets no new properties, because a user's subclass may have their names. */
const properties = [
  "masterUrls",
  "agentUrls",
  "marathonUrls",
  "mesosDns",
  "loadBalancer",
  "zookeeper",
  "leader",
  "containers",
  "network",
  "scheme",
  "caCertificate",
  "clientCertificate",
  "login",
  "containerAddresses",
] as const;

function isPlanned(args: unknown): args is MesosClusterArgs {
  return isMapping(args) && "plan" in args;
}

function plannedInputs(
  name: string,
  { plan, inputs }: MesosClusterArgs,
  cluster: () => pulumi.Resource,
): pulumi.Inputs {
  return { ...inputs, version: refuseMove(cluster, name, plan.cluster).then(() => inputs?.version) };
}

/**
 * If a component's inputs change, Pulumi drops its outputs until they are registered again. An earlier release stored the
 * plan only there, if the user had planned the cluster without `prepareCluster`.
 */
function plannedOptions(
  { update }: MesosClusterArgs,
  opts?: pulumi.ComponentResourceOptions,
): pulumi.ComponentResourceOptions {
  return pulumi.mergeOptions(opts, update === undefined ? { ignoreChanges: ["*"] } : {});
}

/** Declares the children at once, sets the cluster's properties, and returns the outputs to register. */
function withPlainValues(cluster: pulumi.Resource, name: string, given: MesosClusterArgs): pulumi.Inputs {
  const { plan, update } = given;
  const { args, checked } = withDockerProvider(given, cluster);
  const checks = checked.catch((error: unknown) => refuse(error, cluster));
  const found = declareCluster(args, cluster, checks);
  Object.assign(
    cluster,
    { clusterName: plan.cluster },
    Object.fromEntries(properties.map((key) => [key, found[key]])),
  );
  const stored = storePlan(cluster, name, Promise.resolve({ ...found, plan, update }), !isMocked());
  return { plan: stored.plan, leader: found.leader };
}
