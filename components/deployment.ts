// Connects a cluster's component, whose outputs must exist at once, with its children, which follow once it is planned.
import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import type { ClientAccess } from "./client-access";
import { dependingOn, settled } from "./known-value";
import type { Readiness } from "./readiness";
import { storePlan } from "./stored-plan";
import { type ResourceArgs } from "./cluster-args";

/** A cluster's resources. `Cluster` documents the properties that it publishes. */
export interface DeclaredCluster extends ClientAccess {
  readonly masterUrls: Readonly<Record<string, pulumi.Output<string>>>;
  readonly agentUrls: Readonly<Record<string, pulumi.Output<string>>>;
  readonly marathonUrls: Readonly<Record<string, pulumi.Output<string>>>;
  readonly mesosDns: pulumi.Output<string> | undefined;
  readonly loadBalancer: pulumi.Output<string> | undefined;
  readonly zookeeper: string;
  readonly leader: pulumi.Output<string>;
  readonly containers: Readonly<Record<string, docker.Container>>;
  readonly network: docker.Network | undefined;
  readonly ready: Readiness;
  /** Completes once all apps are deployed, and is never replaced. Undefined without Marathon. */
  readonly apps: pulumi.Resource | undefined;
}

/** Where a cluster's plan comes from, and how its component is registered. */
export interface PlanSource {
  readonly inputs: pulumi.Inputs;
  readonly options: pulumi.ComponentResourceOptions;
  /** Whether the cluster is planned inside Pulumi, whose update may then leave out parts of it, as with `--target`. */
  readonly isInProgram: boolean;
  /** Calls `declare` once the cluster is planned. In a preview, the result is unknown if the settings are. */
  readonly whenPlanned: (
    cluster: pulumi.Resource,
    declare: (planned: ResourceArgs) => void,
  ) => pulumi.Output<void>;
}

/** The source of a cluster that was planned before Pulumi started. */
export class AlreadyPlanned implements PlanSource {
  readonly inputs = {};
  readonly isInProgram = false;

  constructor(
    private readonly planned: ResourceArgs,
    readonly options: pulumi.ComponentResourceOptions = {},
  ) {}

  whenPlanned(_: pulumi.Resource, declare: (planned: ResourceArgs) => void): pulumi.Output<void> {
    declare(this.planned);
    return pulumi.output(undefined);
  }
}

type ClusterParts = ResourceArgs & DeclaredCluster;

interface Deployment {
  /** Makes an output. A resource that uses it waits until the cluster is ready. */
  readonly output: <T>(pick: (cluster: ClusterParts) => T | pulumi.Output<T>) => pulumi.Output<T>;
  /** Resolves once the children are declared, or a preview has left them out. */
  readonly declared: Promise<void>;
  /** The outputs that the state has of the component. */
  readonly registered: pulumi.Inputs;
}

/** Declares a cluster's children once it is planned, and stores its plan once they are ready. */
export function deploy(
  cluster: pulumi.Resource,
  name: string,
  source: PlanSource,
  declare: (planned: ResourceArgs, parent: pulumi.Resource) => DeclaredCluster,
): Deployment {
  // Keep the result outside the output, because one unknown or secret part would make all of it unknown or secret.
  let result: ClusterParts | undefined;
  const done = source.whenPlanned(cluster, (planned) => {
    result = { ...planned, ...declare(planned, cluster) };
  });
  const lift = <T>(pick: (found: ClusterParts) => T | pulumi.Output<T>): pulumi.Output<T> =>
    done.apply(() => result && pick(result)) as pulumi.Output<T>;
  // After a refusal, which the outputs report, the stored plan stays as it is.
  const declaration = settled(done).then(
    () => result,
    () => undefined,
  );
  const stored = storePlan(cluster, name, declaration, source.isInProgram);
  const last = declaration.then((found) => found?.apps ?? stored.command);
  return {
    output: (pick) => dependingOnlyOn(last, () => lift(pick)),
    declared: settled(done),
    registered: { plan: stored.plan, leader: lift(({ leader }) => leader) },
  };
}

/**
 * Replaces an output's dependencies. Before Pulumi deletes a container to replace it, it deletes every resource with an
 * input that depends on the container, even if that input's value stays the same. So our outputs depend only on a command
 * that waits for all containers and is never replaced. That still orders creation and deletion.
 */
function dependingOnlyOn<T>(
  resource: Promise<pulumi.Resource>,
  make: () => pulumi.Output<T>,
): pulumi.Output<T> {
  // The resource's own outputs would delay the value, and a callback may create something that an app waits for.
  return pulumi.output(resource.then((last) => dependingOn([last], make()))) as pulumi.Output<T>;
}
