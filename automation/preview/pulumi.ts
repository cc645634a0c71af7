import type { EngineEvent, Stack } from "@pulumi/pulumi/automation";
import { clusterType } from "../../components/cluster-nodes";
import type { Operation, ResourceKind } from "../../plan/changes/types";
import { COMMAND, kindOf, typeAndName } from "../../plan/logical-names";
import { idOf, isComponent } from "../clusters/inventory/resource-ids";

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

/** The commands that run nothing when they are created or updated. */
const bookkeeping: readonly string[] = [COMMAND.update, COMMAND.appliedPlan, COMMAND.orphans];

export interface PulumiStep {
  readonly urn: string;
  readonly operation: PulumiOperation;
}

export interface PulumiSteps {
  readonly steps: readonly PulumiStep[];
  /** The number of clusters that the program has declared. */
  readonly declared: number;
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
  const found = new Map<string, PulumiStep>();
  const clusters = new Set<string>();
  await stack.preview({
    refresh,
    signal,
    suppressOutputs: true,
    onEvent: (event) => {
      const { urn = "", type, op } = event.resourcePreEvent?.metadata ?? {};
      if (type === clusterType && op !== "delete" && op !== "refresh") clusters.add(urn);
      const operation = operationOf(event);
      if (operation !== undefined) found.set(urn, { urn, operation });
    },
  });
  return { steps: [...found.values()], declared: clusters.size };
}

function operationOf(event: EngineEvent): PulumiOperation | undefined {
  const metadata = event.resourcePreEvent?.metadata;
  if (metadata === undefined || isComponent(metadata.type)) return undefined;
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
