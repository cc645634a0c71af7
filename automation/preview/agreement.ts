import { withImpact } from "../../core/update/losses/impacts";
import type { Change, ResourceOperation } from "../../core/model/changes";
import type { ContainerPlan } from "../../core/model/plan";
import { onlyPathChanged, onlyScriptChanged, onlyTransportChanged } from "./harmless-updates";
import type { PulumiOperation } from "./pulumi";
import { capitalized } from "../../core/base/text";
import { COMMAND, idOf } from "../../core/model/logical-names";

const machineType = "gcp:compute/instance:Instance";

/** The result of comparing mesos-matrix's preview with Pulumi's preview. */
export interface Agreement {
  /** The changes to what no plan describes, such as a connection. They end no container or volume, and have no danger. */
  readonly more: readonly Change[];
  /** The operations on which mesos-matrix's preview and Pulumi's preview disagree. This should always be empty. */
  readonly disagreements: readonly string[];
}

/** Facts about the running cluster that the plans do not contain. */
export interface LiveFacts {
  readonly after: readonly ContainerPlan[];
  /** Resources (`container agent-1`) whose state is uncertain. */
  readonly unknown: readonly string[];
  /** Docker's state for each existing container, by key. */
  readonly running: ReadonlyMap<string, string>;
  /** Whether the two plans differ in a way that the preview already lists. */
  readonly hasPlannedChanges?: boolean;
  /** The keys of the hosts that lose their last container. */
  readonly vacatedHosts?: readonly string[];
}

/** Compares the operations that mesos-matrix predicted with the operations in Pulumi's preview. */
export function compareWithPulumi(
  explained: readonly ResourceOperation[],
  pulumi: readonly PulumiOperation[],
  circumstances: LiveFacts,
): Agreement {
  const { unknown, after, running } = circumstances;
  const theirs = new Map(pulumi.map((found) => [idOf(found.type, found.name), found]));
  const ours = new Map(explained.map((found) => [`${found.kind} ${found.key}`, found]));
  const more: Change[] = [];
  const disagreements: string[] = [];
  // A container that keeps crashing may have been in another state when Pulumi looked, and it has nothing more to lose.
  const down = after.flatMap(({ key }) => (running.get(key) === "running" ? [] : `container ${key}`));
  const uncertain = new Set([...unknown, ...down]);
  // If any container is recreated, Pulumi reruns the readiness check even if the plan is unchanged.
  const hasFollowUps = unknown.length > 0 || pulumi.some(({ kind }) => kind === "container");
  for (const [id, found] of theirs) {
    const our = ours.get(id);
    if (our?.operation === found.operation || (our === undefined && onlyPathChanged(found))) continue;
    // A refresh drops a manually removed resource from the state, so Pulumi creates it instead of replacing it.
    if (our?.operation === "replace" && found.operation === "create") continue;
    if (onlyScriptChanged(found) || onlyTransportChanged(found, pulumi)) continue;
    if (circumstances.hasPlannedChanges === true && servesPlan(found, pulumi, ours, circumstances)) continue;
    // An agent that was created anew after an upgrade is cleaned up with another image. The update runs nothing.
    if (found.kind === "tasks" && found.operation === "update" && our === undefined) continue;
    const isUnannounced = ends(found) && !(our !== undefined && ends(our)) && !down.includes(id);
    if (uncertain.has(id) && !isUnannounced) continue;
    if (found.kind === undefined) more.push(unplannedChange(found));
    else if (found.kind === "network" && found.operation === "create") more.push(missingNetwork(found));
    else if (!isFollowUp(found) || !hasFollowUps) {
      disagreements.push(
        our === undefined
          ? `Pulumi would ${found.operation} the ${found.kind} ${found.name}${because(found)}, and nothing explains it`
          : `Pulumi would ${found.operation} the ${found.kind} ${found.name}, which was explained as ${our.operation}`,
      );
    }
  }
  for (const [id, { kind, key, operation }] of ours) {
    if (theirs.has(id) || uncertain.has(id) || (isFollowUp({ kind }) && unknown.length > 0)) continue;
    // Pulumi has nothing to delete if the resource was removed by hand.
    if (operation === "delete") continue;
    disagreements.push(`Pulumi would not ${operation} the ${kind} ${key}, which was explained`);
  }
  return { more, disagreements };
}

/**
 * Whether an operation outside the plan only supports a planned change: an upload, a host's script or connection, or a
 * machine that is added or removed with its nodes. The preview lists it, but does not count it as a separate change.
 */
function servesPlan(
  { kind, type, name, operation }: PulumiOperation,
  all: readonly PulumiOperation[],
  planned: ReadonlyMap<string, ResourceOperation>,
  { after, vacatedHosts = [] }: LiveFacts,
): boolean {
  if (kind !== undefined) return false;
  const isNewCluster = planned.get(`readiness ${COMMAND.readiness}`)?.operation === "create";
  if (type.startsWith("command:") || (isNewCluster && operation === "create")) return true;
  const machines = (how: PulumiOperation["operation"]): string[] =>
    all.filter((one) => one.type === machineType && one.operation === how).map((one) => one.name);
  // A machine that is replaced gets another address, and so another connection.
  if (operation !== "create" && operation !== "delete")
    return machines("replace").length > 0 && (type === machineType || type === "pulumi:providers:docker");
  if (type.startsWith("pulumi:providers:")) return true;
  // A machine's own resources, such as its host key, are named after it.
  const machine = machines(operation).find((one) => `${name}-`.startsWith(`${one}-`));
  if (machine === undefined) return false;
  return operation === "create"
    ? after.some(({ key, host }) => host === machine && planned.has(`container ${key}`))
    : vacatedHosts.includes(machine);
}

/** Whether an operation is only a consequence of other operations, and so needs no explanation. */
function isFollowUp({ kind }: { readonly kind: PulumiOperation["kind"] }): boolean {
  return kind === "readiness" || kind === "tasks";
}

/** Whether an operation ends a container or a volume. */
export function ends({ kind, operation }: Pick<PulumiOperation, "kind" | "operation">): boolean {
  return (kind === "container" || kind === "volume") && (operation === "replace" || operation === "delete");
}

function missingNetwork({ name, operation }: PulumiOperation): Change {
  return withImpact({
    subject: name,
    reasons: [
      {
        what: "the network is gone from the engine",
        key: "nothing: done by hand",
        edit: {
          action: "Create the network again",
          note: "No edit causes this: it is gone from the engine.",
        },
      },
    ],
    touched: [{ kind: "network", key: name, operation }],
    consequences: [{ about: "order", text: "it is brought back as planned" }],
    dangers: [],
  });
}

/** Describes a resource that is not part of the plan: an engine connection, or host preparation. */
function unplannedChange({ type, name, operation }: PulumiOperation): Change {
  const provider = type.startsWith("pulumi:providers:");
  return {
    subject: provider ? `connection ${name}` : name,
    reasons: [
      provider
        ? {
            what: `${operation} of Pulumi's ${type.slice("pulumi:providers:".length)} provider`,
            key: "the engine's address, or a plugin's version",
            edit: {
              action: "Update Pulumi's connections",
              note: "An engine's address or a plugin's version has changed.",
            },
          }
        : {
            what: `${operation} of ${purposeOf(type, name)}`,
            key: "target",
            edit: { action: `${capitalized(operation)} ${purposeOf(type, name)}` },
          },
    ],
    touched: [],
    consequences: [],
    dangers: [],
    losses:
      provider || type.startsWith("command:") || operation === "create" || operation === "update"
        ? []
        : [{ what: "anything", certainty: "possible", why: `it is not known what ${name} holds` }],
    kept: [],
  };
}

function purposeOf(type: string, name: string): string {
  if (!type.startsWith("command:")) return type;
  return name.startsWith("image-") ? "the step that uploads an image" : "a step of the host's set-up";
}

function because({ properties }: PulumiOperation): string {
  return properties.length === 0 ? "" : ` for ${properties.join(", ")}`;
}
