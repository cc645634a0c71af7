/* eslint-disable @typescript-eslint/no-deprecated -- the deprecated forms refer to each other */
import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import type { ClientAccess, ClientCertificate, Login } from "../../../components/client-access";
import { declareNodes } from "../../../components/cluster-nodes";
import { isMapping } from "../../../config/problems/document-part";
import { storePlan } from "../../clusters/change/store-plan";
import { checkShape } from "../arguments";
import { ClusterResource, type Definition, fromSettings, refuse } from "../cluster-resource";
import { withDockerProvider } from "../docker-provider";
import type { MesosClusterArgs } from "../prepare-cluster";
import type { MesosClusterSettings } from "../../../legacy/api/settings-types";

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
export class MesosCluster<Keys extends ArgumentKey = keyof MesosClusterArgs> extends ClusterResource {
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

  constructor(
    name: string,
    args: (MesosClusterSettings | MesosClusterArgs) & Partial<Record<Keys, unknown>>,
    opts?: pulumi.ComponentResourceOptions,
  ) {
    const component = { kind: "MesosCluster", name } as const;
    if (!isPlanned(args)) checkShape(component, args);
    super(name, isPlanned(args) ? fromPlan(name, args, opts) : fromSettings(component, args, opts));
  }
}

function isPlanned(args: unknown): args is MesosClusterArgs {
  return isMapping(args) && "plan" in args;
}

function fromPlan(name: string, given: MesosClusterArgs, opts?: pulumi.ComponentResourceOptions): Definition {
  const { plan, update } = given;
  return {
    inputs: { ...given.inputs },
    // If a component's inputs change, Pulumi drops its outputs until they are registered again. A cluster that the user
    // planned without `prepareCluster` has its plan only there.
    options: pulumi.mergeOptions(opts, update === undefined ? { ignoreChanges: ["*"] } : {}),
    declare(cluster) {
      const { args, checked } = withDockerProvider(given, cluster);
      const nodes = declareNodes(
        args,
        cluster,
        checked.catch((error: unknown) => refuse(error, cluster)),
      );
      const stored = update && storePlan(cluster, name, Promise.resolve({ ...nodes, plan, update }));
      return { outputs: { ...nodes.outputs, clusterName: plan.cluster }, plan: stored ?? plan };
    },
  };
}
