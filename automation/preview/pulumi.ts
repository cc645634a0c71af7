import type { EngineEvent, Stack, StepEventMetadata } from "@pulumi/pulumi/automation";
import type { Operation } from "../../core/model/changes";
import {
  clusterType,
  COMMAND,
  guardOwner,
  idOf,
  isComponent,
  kindOf,
  ownerOf,
  type ResourceKind,
  resourceName,
  typeAndName,
} from "../../core/model/logical-names";

/** An operation in Pulumi's preview. */
export interface PulumiOperation {
  /** The kind of resource. Undefined if the resource is not part of the plan, such as an engine connection. */
  readonly kind: ResourceKind | undefined;
  /** The resource's type token, such as `docker:index/container:Container`. */
  readonly type: string;
  readonly name: string;
  readonly operation: Operation;
  /** The Pulumi names of the properties that differ. */
  readonly properties: readonly string[];
}

const operations: Readonly<Record<string, Operation>> = {
  create: "create",
  update: "update",
  delete: "delete",
  replace: "replace",
  "create-replacement": "replace",
  "delete-replaced": "replace",
};

/** The commands that run nothing when they are created or updated, or only what the apps' own resources show. */
const bookkeeping: readonly string[] = [
  COMMAND.update,
  COMMAND.lifetime,
  COMMAND.appliedPlan,
  COMMAND.allApps,
  COMMAND.orphans,
  COMMAND.retirement,
];

export interface PulumiStep {
  readonly urn: string;
  readonly operation: PulumiOperation;
}

export interface PulumiSteps {
  readonly steps: readonly PulumiStep[];
  /** The number of clusters that the program has declared. */
  readonly declared: number;
  /** The resource names of the clusters that the program could not plan. `steps` leaves out their resources. */
  readonly unknown: readonly string[];
}

interface Options {
  /** Whether to read the actual state from the engines first. */
  readonly refresh: boolean;
  readonly signal: AbortSignal;
}

/** Runs `pulumi preview` on a stack with one cluster. @throws errors from the program or from Pulumi */
export async function pulumiPreview(stack: Stack, options: Options): Promise<PulumiOperation[]> {
  const { steps } = await pulumiSteps(stack, options);
  return [
    ...new Map(steps.map(({ operation }) => [idOf(operation.type, operation.name), operation])).values(),
  ];
}

/** Runs `pulumi preview` on any stack. @throws errors from the program or from Pulumi */
export async function pulumiSteps(stack: Stack, { refresh, signal }: Options): Promise<PulumiSteps> {
  signal.throwIfAborted();
  const events: StepEventMetadata[] = [];
  const onEvent = ({ resourcePreEvent }: EngineEvent): void => {
    if (resourcePreEvent !== undefined && resourcePreEvent.metadata.op !== "refresh")
      events.push(resourcePreEvent.metadata);
  };
  await stack.preview({ refresh, signal, suppressOutputs: true, onEvent });

  // A cluster with unknown inputs declares no container, so Pulumi lists its resources as deleted. The update keeps them.
  const declared = events.filter(({ op }) => op !== "delete");
  const clusters = declared.filter(({ type }) => type === clusterType);
  const containers = declared.filter(({ urn }) => kindOf(...typeAndName(urn)) === "container");
  const parents = new Map(events.map(({ urn, new: now, old }) => [urn, (now ?? old)?.parent]));
  const isBelow = (urn: string, cluster: StepEventMetadata): boolean => {
    const parent = parents.get(urn) ?? "";
    return (
      parent !== "" && (parent === cluster.urn || parent === cluster.old?.urn || isBelow(parent, cluster))
    );
  };
  const unknown = clusters.filter((cluster) => !containers.some(({ urn }) => isBelow(urn, cluster)));
  // Its machines and the command that removes its keys may be outside its component, but their names have its prefix.
  const omitted = new Set(
    events.flatMap(({ urn, op }) =>
      op === "delete" && unknown.some((cluster) => isBelow(urn, cluster)) ? (ownerOf(urn) ?? []) : [],
    ),
  );
  const found = new Map<string, PulumiStep>();
  for (const event of events) {
    const { urn, op } = event;
    const operation = operationOf(event);
    const isOurs = urn.includes("mesos:cluster:") || operation?.name === "keys";
    const isOmitted =
      op === "delete" &&
      (unknown.some((cluster) => isBelow(urn, cluster)) || (isOurs && omitted.has(ownerOf(urn) ?? "")));
    if (operation !== undefined && !isOmitted) found.set(urn, { urn, operation });
  }
  return {
    steps: [...found.values()],
    declared: clusters.length,
    unknown: unknown.map(({ urn }) => resourceName(urn)).sort(),
  };
}

function operationOf(metadata: StepEventMetadata): PulumiOperation | undefined {
  if (isComponent(metadata.type) || ownerOf(metadata.urn) === guardOwner) return undefined;
  const operation = operations[metadata.op];
  if (operation === undefined) return undefined;
  const [type, name] = typeAndName(metadata.urn);
  const isOurCommand = type === "command:local:Command" && metadata.urn.includes("mesos:cluster:");
  if (isOurCommand && bookkeeping.includes(name.replace(/@.*$/, ""))) return undefined;
  const properties = metadata.diffs ?? [];
  if (operation === "update" && onlyPluginChanged(type, properties)) return undefined;
  return {
    kind: kindOf(type, name),
    type,
    name,
    operation,
    properties: [...properties].sort(),
  };
}

/**
 * Whether an update of a provider only records another build or version of its plugin, as after a switch from the
 * stand-ins to the official plugins. No resource changes because of that.
 */
function onlyPluginChanged(type: string, properties: readonly string[]): boolean {
  if (!type.startsWith("pulumi:providers:")) return false;
  // Each build of the Docker plugin fills in defaults of its own, so only the settings that we pass count.
  return type === "pulumi:providers:docker"
    ? !properties.some((name) => /^(?:host|sshOpts)\b/.test(name))
    : properties.every((name) => /^(?:version$|pluginDownloadURL$|__)/.test(name));
}
