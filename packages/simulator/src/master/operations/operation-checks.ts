import { operationHas } from "../../releases/operation-wire";
import { schedulerHas } from "../../releases/scheduler-wire";
import { readResource, type ResourceMessage } from "../../resources/message";
import { contains, isShared, isVolume, type Resource } from "../../resources/resources";
import { printResources } from "../../resources/text";
import { isObject } from "../../wire/json";
import type { Operation } from "../../wire/messages";
import { hasCapability, usedOn, type Agent } from "../model";
import { missingPrincipal, reserverProblem, volumeOwnerProblem } from "../security/principals";
import { useError, volumeError } from "./resource-checks";
import { resizeError } from "./volume-sizes";
import type { Asker } from "./asker";

/** Why an operation is refused, in the words of the version. Source: operation::validate in src/master/validation.cpp. */
export function operationError(asker: Asker, operation: Operation): string | undefined {
  const { type, reserve, unreserve, create, destroy } = operation;
  switch (type) {
    case "RESERVE":
      return reserveError(asker, reserve?.resources ?? [], reserve?.source ?? []);
    case "UNRESERVE":
      return unreserveError(asker, unreserve?.resources ?? []);
    case "CREATE":
      return createError(asker, create?.volumes ?? []);
    case "DESTROY":
      return destroyError(asker, destroy?.volumes ?? []);
    case "GROW_VOLUME":
    case "SHRINK_VOLUME":
      return resizeError(asker, operation);
    case "CREATE_DISK":
    case "DESTROY_DISK":
      if (operationHas("needsProvider", asker.tag)) return "'source' is not managed by a resource provider";
      return `Operation ${type} needs a resource provider, and the agent has none`;
    case undefined:
    default:
      return `Operation ${type ?? "UNKNOWN"} needs a resource provider, and the agent has none`;
  }
}

function reserveError(
  asker: Asker,
  sent: readonly ResourceMessage[],
  source: readonly ResourceMessage[],
): string | undefined {
  const { tag, agent, framework } = asker;
  if (framework?.role === "*" && !schedulerHas("starReserves", tag)) {
    return "A reserve operation was attempted by a framework with role '*', but frameworks with that role cannot reserve resources";
  }
  const first =
    listError(tag, sent, framework?.role) ??
    sourceError(tag, sent, source) ??
    missingPrincipal(asker, "reserve");
  if (first !== undefined) return first;
  for (const message of sent) {
    const target = readResource(message);
    const text = printResources(tag, [target], framework?.role);
    if (!isDynamic(target)) return `Resource ${text} is not dynamically reserved`;
    const problem =
      agentProblem(agent, target, `Resource ${text}`, "reserved") ??
      reserverProblem(asker, target.made?.reservations?.at(-1)?.principal) ??
      (framework === undefined
        ? allocatedProblem(tag, message)
        : roleProblem(tag, target.role, framework.role));
    if (problem !== undefined) return problem;
    if (isVolume(target) && !operationHas("reservesVolumes", tag)) {
      return `A persistent volume ${text} must already be reserved`;
    }
  }
  return undefined;
}

function roleProblem(tag: string, role: string, allocatedTo: string): string | undefined {
  if (role === allocatedTo) return undefined;
  return schedulerHas("starReserves", tag)
    ? `A reserve operation was attempted for a resource with role '${role}', but the resource was allocated to role '${allocatedTo}'`
    : `A reserve operation was attempted for a resource with role '${role}', but the framework can only reserve resources with role '${allocatedTo}'`;
}

/** An operator reserves what nobody has. */
function allocatedProblem(tag: string, { allocation_info }: ResourceMessage): string | undefined {
  return allocation_info === undefined || !operationHas("refusesAllocated", tag)
    ? undefined
    : "A reserve operation was attempted with an allocated resource, but the operator API only allows reservations to be made to unallocated resources";
}

/** A reservation that says what it is made from must say the same amounts. */
function sourceError(
  tag: string,
  sent: readonly ResourceMessage[],
  source: readonly ResourceMessage[],
): string | undefined {
  if (source.length === 0) return undefined;
  const wrong = useError(tag, source);
  if (wrong !== undefined) return `Invalid source: ${wrong}`;
  if (sent.length === 0) return "Invalid resources: Resource cannot be empty";
  const [from, to] = [source, sent].map((some) => some.map(readResource).map(unreserved));
  if (from === undefined || to === undefined || (contains(from, to) && contains(to, from))) return undefined;
  return (
    "Source and target resources should refer to identical resource quantities: " +
    `${printResources(tag, from)} vs. ${printResources(tag, to)}`
  );
}

function unreserved({ made, ...resource }: Resource): Resource {
  const { disk, shared } = made ?? {};
  const rest = { ...(disk === undefined ? {} : { disk }), ...(shared === undefined ? {} : { shared }) };
  return { ...resource, role: "*", ...(disk === undefined ? {} : { made: rest }) };
}

function unreserveError(asker: Asker, sent: readonly ResourceMessage[]): string | undefined {
  const { tag, framework } = asker;
  const first = listError(tag, sent) ?? missingPrincipal(asker, "unreserve");
  if (first !== undefined) return first;
  for (const target of sent.map(readResource)) {
    const text = printResources(tag, [target], framework?.role);
    if (!isDynamic(target)) return `Resource ${text} is not dynamically reserved`;
    if (isVolume(target)) {
      return (
        `A dynamically reserved persistent volume ${text} cannot be unreserved directly. Please destroy the ` +
        "persistent volume first then unreserve the resource"
      );
    }
  }
  return undefined;
}

function createError(asker: Asker, sent: readonly ResourceMessage[]): string | undefined {
  const { tag, agent, framework } = asker;
  const first = listError(tag, sent, framework?.role) ?? volumeError(tag, sent, framework?.role);
  if (first !== undefined) return first;
  const volumes = sent.map(readResource);
  const ids = [...agent.made, ...volumes].flatMap(volumeKey);
  const twice = ids.find(({ key }, i) => ids.findIndex((other) => other.key === key) !== i);
  if (twice !== undefined) return `Persistence ID '${twice.id}' is not unique`;
  for (const volume of volumes) {
    const text = printResources(tag, [volume], framework?.role);
    if (
      framework !== undefined &&
      isShared(volume) &&
      operationHas("needsSharedCapability", tag) &&
      !hasCapability(framework, "SHARED_RESOURCES")
    ) {
      return `Create volume operation for '${text}' has been attempted by framework '${framework.id}' with no SHARED_RESOURCES capability`;
    }
    const problem =
      agentProblem(agent, volume, `Volume ${text}`, "created") ?? volumeOwnerProblem(asker, volume);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

function destroyError({ tag, agent }: Asker, sent: readonly ResourceMessage[]): string | undefined {
  const first = listError(tag, sent) ?? volumeError(tag, sent);
  if (first !== undefined) return first;
  const volumes = sent.map(readResource);
  if (!volumes.every((volume) => contains(agent.made, [volume]))) return "Persistent volumes not found";
  const used = operationHas("sharesVolumes", tag) ? usedOn(agent) : [];
  return volumes.some((volume) => contains(used, [volume])) ? "Persistent volumes in use" : undefined;
}

/** What is wrong with resources before anybody asks what is to become of them. */
function listError(tag: string, sent: readonly ResourceMessage[], allocatedTo?: string): string | undefined {
  const wrong = useError(tag, sent, allocatedTo);
  if (wrong !== undefined) return `Invalid resources: ${wrong}`;
  return sent.length === 0 && operationHas("countsProviders", tag)
    ? "Invalid resources: The resources have multiple resource providers: "
    : undefined;
}

function agentProblem(
  { info: { capabilities } }: Agent,
  { role, made }: Resource,
  what: string,
  done: string,
): string | undefined {
  const unable = (why: string, capability: string): string =>
    `${what} with reservation ${why} cannot be ${done} on an agent without ${capability} capability`;
  if (role.includes("/") && !capabilities.includes("HIERARCHICAL_ROLE")) {
    return unable(`for hierarchical role '${role}'`, "HIERARCHICAL_ROLE");
  }
  const refined = (made?.reservations?.length ?? 0) > 1;
  return refined && !capabilities.includes("RESERVATION_REFINEMENT")
    ? unable("refinement", "RESERVATION_REFINEMENT")
    : undefined;
}

function isDynamic({ made }: Resource): boolean {
  return made?.reservations?.at(-1)?.type === "DYNAMIC";
}

/** Ids of volumes are unique within a role on an agent. */
function volumeKey({ role, made }: Resource): { readonly key: string; readonly id: string }[] {
  const persistence = made?.disk?.persistence;
  const id = isObject(persistence) ? persistence.id : undefined;
  return typeof id === "string" ? [{ key: `${role} ${id}`, id }] : [];
}
