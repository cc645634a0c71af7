// Connects a cluster's component, whose outputs must exist at once, with its children, which follow once it is planned.
import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import type { ClientAccess } from "./client-access";
import { dependingOnlyOn, unknownOutput } from "./known-value";
import { guardStack } from "./program/data-guard";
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
  readonly leaderUrl: pulumi.Output<string>;
  readonly containers: Readonly<Record<string, docker.Container>>;
  readonly network: docker.Network | undefined;
  readonly ready: Readiness;
  /** Completes once all apps are deployed, and is never replaced. Undefined without Marathon. */
  readonly apps: pulumi.CustomResource | undefined;
}

/** The source of a cluster that is planned inside Pulumi, once its settings are known. */
export interface PlannedLater {
  /** The component's inputs. */
  readonly inputs: pulumi.Inputs;
  readonly options: pulumi.ComponentResourceOptions;
  /** Whether the update may leave out parts of the cluster, as with `--target`. It cannot under Pulumi's mocks. */
  readonly isInProgram: boolean;
  /** Plans the cluster. Resolves to undefined if a preview does not know the settings. */
  readonly whenPlanned: (cluster: pulumi.Resource) => Promise<ResourceArgs | undefined>;
}

/** The source of a cluster that was planned before Pulumi started. */
export class AlreadyPlanned {
  readonly inputs = {};
  readonly isInProgram = false;

  constructor(
    readonly planned: ResourceArgs,
    readonly options: pulumi.ComponentResourceOptions = {},
  ) {}
}

type ClusterParts = ResourceArgs & DeclaredCluster;

/**
 * Resolves once a cluster's children are declared, or to undefined if a preview has left them out. It is no output,
 * because one unknown or secret part would make all of it unknown or secret.
 */
export type Declaration = Promise<ClusterParts | undefined>;

type Picker<T> = (cluster: ClusterParts) => T | pulumi.Output<T>;

interface Deployment {
  /** Makes an output. A resource that uses it waits until the cluster is ready. */
  readonly output: <T>(pick: Picker<T>) => pulumi.Output<T>;
  /** The outputs that the state has of the component. */
  readonly registered: pulumi.Inputs;
}

/** Stores a cluster's plan once its children are ready, and derives the component's outputs from them. */
export function deploy(
  cluster: pulumi.Resource,
  name: string,
  declaration: Declaration,
  isInProgram: boolean,
): Deployment {
  const lift = <T>(pick: Picker<T>): pulumi.Output<T> =>
    pulumi.output(
      declaration.then((found) => (found === undefined ? unknownOutput() : pick(found))),
    ) as pulumi.Output<T>;
  // After a refusal, which the outputs report, the stored plan stays as it is.
  const accepted = declaration.catch(() => undefined);
  const stored = storePlan(cluster, name, accepted, isInProgram);
  // Before Pulumi deletes a container to replace it, it deletes every resource with an input that depends on the
  // container, even if that input's value stays the same. So our outputs depend only on a command that waits for all
  // containers and is never replaced. That still orders creation and deletion. The outputs must not wait for that
  // command, because a callback may create something that an app waits for.
  const last = accepted.then((found) => found?.apps ?? stored.command);
  if (isInProgram) guardStack(accepted.then(async (found) => found && [await last]));
  return {
    output: <T>(pick: Picker<T>) =>
      warningOfText(
        pulumi.output(last.then((command) => dependingOnlyOn(command, lift(pick)))) as pulumi.Output<T>,
        cluster,
      ),
    registered: { plan: stored.plan, leader: lift(({ leader }) => leader) },
  };
}

/** In a template string, Pulumi puts its advice in place of an output's value, where a preview hides it or cuts it off. */
function warningOfText<T>(output: pulumi.Output<T>, cluster: pulumi.Resource): pulumi.Output<T> {
  const { toString } = output as { readonly toString: () => string };
  return Object.assign(output, {
    toString: (): string => {
      const remedy = "write pulumi.interpolate`...` around it instead, or use it inside apply";
      void pulumi.log.warn(
        `an output of the cluster was used as a string, which lacks its value\n${remedy}`,
        cluster,
      );
      return toString.call(output);
    },
  });
}
