import { operationHas } from "../../releases/operation-wire";
import { isCountable, readResource, uncheckedResource, type ResourceMessage } from "../../resources/message";
import { printResources } from "../../resources/text";
import { isObject, stringOf } from "../../wire/json";
import { idError } from "../frameworks";
import { mayUse, roleError } from "../allocation/roles";

/** Why a resource makes no sense by itself. Source: Resources::validate in src/common/resources.cpp. */
export function resourceError(tag: string, sent: ResourceMessage): string | undefined {
  if (sent.name === "") return "Empty resource name";
  return valueError(tag, sent) ?? diskError(sent) ?? reservationError(tag, sent) ?? sharedError(tag, sent);
}

/** The first of a list that makes no sense, named. */
export function resourcesError(tag: string, all: readonly ResourceMessage[]): string | undefined {
  for (const sent of all) {
    const error = resourceError(tag, sent);
    if (error !== undefined) return `Resource '${nameOf(tag, sent)}' is invalid: ${error}`;
  }
  return undefined;
}

/**
 * Why nothing can be made of resources; `allocatedTo` is the role that they are offered to. Source: resource::validate in
 * src/master/validation.cpp.
 */
export function useError(
  tag: string,
  all: readonly ResourceMessage[],
  allocatedTo?: string,
): string | undefined {
  const invalid = resourcesError(tag, all);
  if (invalid !== undefined) return `Invalid resources: ${invalid}`;
  const gpus = all.reduce((sum, { name, scalar }) => sum + (name === "gpus" ? (scalar?.value ?? 0) : 0), 0);
  if (Math.trunc(gpus * 1000) % 1000 !== 0) {
    return "Invalid 'gpus' resource: The 'gpus' resource must be an unsigned integer";
  }
  const disk = all.map(volumeUseError).find((why) => why !== undefined);
  if (disk !== undefined) return `Invalid DiskInfo: ${disk}`;
  const revocable = all.find((sent) => sent.revocable !== undefined && isDynamic(sent));
  return revocable === undefined
    ? undefined
    : `Invalid ReservationInfo: Dynamically reserved resource ${printResources(tag, [uncheckedResource(revocable)], allocatedTo)} cannot be created from revocable resources`;
}

function valueError(tag: string, { type, scalar, ranges, set }: ResourceMessage): string | undefined {
  const given = [scalar, ranges, set].filter((value) => value !== undefined).length;
  switch (type) {
    case "SCALAR": {
      if (scalar === undefined || given > 1) return "Invalid scalar resource";
      if (operationHas("refusesTooLittle", tag)) {
        // What is less than a thousandth of the unit is nothing, and so is what Mesos' 64 bits cannot hold in thousandths.
        const some = isCountable(scalar.value) && Math.round(scalar.value * 1000) > 0;
        if (scalar.value !== 0 && !some) return "Invalid scalar resource: value <= 0";
      } else if (!isCountable(scalar.value)) return "Invalid scalar resource: value < 0";
      return undefined;
    }
    case "RANGES": {
      if (ranges === undefined || given > 1) return "Invalid ranges resource";
      const sorted = [...ranges.range].sort((a, b) => a.begin - b.begin);
      if (sorted.some(({ begin, end }) => !(begin <= end))) return "Invalid ranges resource: begin > end";
      return sorted.some(({ begin }, i) => begin <= (sorted[i - 1]?.end ?? -1))
        ? "Invalid ranges resource: overlapping ranges"
        : undefined;
    }
    case "SET":
      if (set === undefined || given > 1) return "Invalid set resource";
      return new Set(set.item).size === set.item.length
        ? undefined
        : "Invalid set resource: duplicated elements";
    default:
      return "Unsupported resource type";
  }
}

function diskError({ name, disk }: ResourceMessage): string | undefined {
  return disk === undefined || name === "disk"
    ? undefined
    : `DiskInfo should not be set for ${name} resource`;
}

function reservationError(tag: string, sent: ResourceMessage): string | undefined {
  const { role = "*", reservation, reservations } = sent;
  if (reservations.length === 0) {
    const wrong = roleError(tag, role);
    if (wrong !== undefined) return wrong;
    return role === "*" && reservation !== undefined
      ? 'Invalid reservation: role "*" cannot be dynamically reserved'
      : undefined;
  }
  for (const [i, level] of reservations.entries()) {
    if (level.type === undefined)
      return "Invalid reservation: 'Resource.ReservationInfo.type' field must be set.";
    if (level.role === undefined)
      return "Invalid reservation: 'Resource.ReservationInfo.role' field must be set.";
    const wrong = roleError(tag, level.role);
    if (wrong !== undefined) return wrong;
    if (level.role === "*") return 'Invalid reservation: role "*" cannot be reserved';
    const above = reservations[i - 1]?.role;
    if (above === undefined) continue;
    if (level.type === "STATIC") return "Invalid refined reservation: A refined reservation cannot be STATIC";
    if (above === level.role || !mayUse(level.role, above)) {
      return `Invalid refined reservation: role '${level.role}' is not a refinement of '${above}'`;
    }
  }
  return formError(sent);
}

/** Both forms may stand together, where they say the same. */
function formError({ role, reservation, reservations }: ResourceMessage): string | undefined {
  const invalid = "Invalid resource format: 'Resource.";
  const [only] = reservations;
  if (reservations.length > 1 || only === undefined) {
    const both = role === undefined ? (reservation === undefined ? undefined : "reservation") : "role";
    return both === undefined
      ? undefined
      : `${invalid}${both}' must not be set if there is more than one reservation in 'Resource.reservations'`;
  }
  if (role !== undefined && role !== only.role) {
    return `${invalid}role' field with '${role}' does not match the role '${String(only.role)}' in 'Resource.reservations'`;
  }
  const single = "if the single reservation in 'Resource.reservations' is";
  if (only.type === "STATIC") {
    return reservation === undefined ? undefined : `${invalid}reservation' must not be set ${single} STATIC`;
  }
  if ((role === undefined) !== (reservation === undefined)) {
    return `${invalid}role' and 'Resource.reservation' must either be both set or both not set ${single} DYNAMIC`;
  }
  return reservation === undefined || (reservation.principal ?? "") === (only.principal ?? "")
    ? undefined
    : `${invalid}reservation.principal' field with '${reservation.principal ?? ""}' does not match the principal '${only.principal ?? ""}' in 'Resource.reservations'`;
}

function sharedError(tag: string, { name, disk, shared }: ResourceMessage): string | undefined {
  if (shared === undefined || !operationHas("sharesVolumes", tag)) return undefined;
  if (name !== "disk") return `Resource ${name} cannot be shared`;
  return disk?.persistence === undefined ? "Only persistent volumes can be shared" : undefined;
}

/** Source: validateDiskInfo in src/master/validation.cpp. */
function volumeUseError(sent: ResourceMessage): string | undefined {
  const { disk, revocable, role = "*", reservations } = sent;
  if (disk === undefined) return undefined;
  const { persistence, volume, source } = disk;
  if (!isObject(persistence)) {
    if (volume !== undefined) return "Non-persistent volume not supported";
    return source === undefined ? "DiskInfo is set but empty" : undefined;
  }
  if (revocable !== undefined) return "Persistent volumes cannot be created from revocable resources";
  if (role === "*" && reservations.length === 0) {
    return "Persistent volumes cannot be created from unreserved resources";
  }
  if (!isObject(volume)) return "Expecting 'volume' to be set for persistent volume";
  if (volume.host_path !== undefined) return "Expecting 'host_path' to be unset for persistent volume";
  const id = typeof persistence.id === "string" ? persistence.id : "";
  const wrong = id === "" ? "ID must not be empty" : idError(id);
  return wrong === undefined ? undefined : `Invalid persistence ID for persistent volume: ${wrong}`;
}

function isDynamic({ reservation, reservations }: ResourceMessage): boolean {
  return reservation !== undefined || reservations.at(-1)?.type === "DYNAMIC";
}

/** As it is printed: from 1.4 on it is judged before it says what it is reserved for in the way that is printed. */
function nameOf(tag: string, sent: ResourceMessage): string {
  const resource = uncheckedResource(sent);
  const isOld = operationHas("refinesReservations", tag) && sent.reservations.length === 0;
  const printed = isOld ? { ...resource, made: { ...resource.made, reservations: [] } } : resource;
  const role = isObject(sent.allocation_info) ? stringOf(sent.allocation_info.role) : undefined;
  return printResources(tag, [printed], role);
}

/** Source: resource::validatePersistentVolume in src/master/validation.cpp. */
export function volumeError(
  tag: string,
  sent: readonly ResourceMessage[],
  allocatedTo?: string,
): string | undefined {
  for (const volume of sent) {
    const { disk } = volume;
    const why =
      disk === undefined
        ? `Resource ${printResources(tag, [readResource(volume)], allocatedTo)} does not have DiskInfo`
        : disk.persistence === undefined
          ? "'persistence' is not set in DiskInfo"
          : isObject(disk.volume) && disk.volume.mode === "RO"
            ? "Read-only persistent volume not supported"
            : undefined;
    if (why !== undefined) return `Not a persistent volume: ${why}`;
  }
  return undefined;
}
