import { operationHas } from "../../releases/operation-wire";
import type { Resource } from "../../resources/resources";
import { isObject } from "../../wire/json";
import type { Asker } from "../operations/asker";

/** Why who has no principal reserves or unreserves nothing, before 0.28. Source: src/master/validation.cpp at 0.24.0 to 0.28.0. */
export function missingPrincipal(
  { tag, principal }: Asker,
  what: "reserve" | "unreserve",
): string | undefined {
  if (principal !== undefined || operationHas("reservesWithoutPrincipal", tag)) return undefined;
  if (operationHas("promisesToDropPrincipal", tag)) {
    return what === "reserve"
      ? "Currently must have a principal associated with the request in order to reserve resources. This will change in a future version. Note that this is distinct from the principal contained in the resources"
      : "Currently cannot unreserve resources without a principal. This will change in a future version";
  }
  if (!operationHas("operatorsNeedPrincipal", tag)) {
    return `A framework without a principal cannot ${what} resources.`;
  }
  return what === "reserve"
    ? "Cannot reserve resources without a principal."
    : "Resources cannot be unreserved without a principal.";
}

/** Why nobody reserves in a name that is not his: `named` stands in the reservation. */
export function reserverProblem({ tag, principal }: Asker, named: string | undefined): string | undefined {
  if (principal === named) return undefined;
  if (!operationHas("reservesWithoutPrincipal", tag)) {
    return `The reserved resource's principal '${named ?? ""}' does not match the principal '${principal ?? ""}'`;
  }
  const attempt = "A reserve operation was attempted";
  const but = "but there is a reserved resource in the request";
  if (principal === undefined) {
    return operationHas("reservesForOthers", tag)
      ? undefined
      : `${attempt} with no principal, ${but} with principal '${named ?? ""}' set in \`ReservationInfo\``;
  }
  const authenticated = operationHas("refusesAllocated", tag);
  const where = authenticated ? "" : " in `ReservationInfo`";
  if (named === undefined)
    return `${attempt} by principal '${principal}', ${but} with no principal set${where}`;
  return authenticated
    ? `${attempt} by authenticated principal '${principal}', which does not match a reserved resource in the request with principal '${named}'`
    : `${attempt} by principal '${principal}', ${but} with principal '${named}' set${where}`;
}

/** Why nobody creates a volume in a name that is not his, from 1.0 on. */
export function volumeOwnerProblem({ tag, principal }: Asker, { made }: Resource): string | undefined {
  if (principal === undefined || !operationHas("reservesForOthers", tag)) return undefined;
  const persistence = made?.disk?.persistence;
  const owner = isObject(persistence) ? persistence.principal : undefined;
  if (owner === principal) return undefined;
  const authenticated = operationHas("refusesAllocated", tag);
  const field = authenticated ? "disk.persistence" : "DiskInfo.Persistence";
  const attempt = `Create volume operation ${authenticated ? "" : "has been "}attempted by`;
  const but = "but there is a volume in the operation with";
  if (typeof owner !== "string") {
    return `${attempt} principal '${principal}', ${but} no principal set in '${field}'`;
  }
  return authenticated
    ? `${attempt} authenticated principal '${principal}', which does not match a volume in the operation with principal '${owner}' set in '${field}'`
    : `${attempt} principal '${principal}', ${but} principal '${owner}' set in '${field}'`;
}
