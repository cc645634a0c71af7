import { quotaHas } from "../../releases/quota";
import {
  allows,
  amountsOf,
  covers,
  printAmounts,
  readAmounts,
  sumAmounts,
  type Amounts,
} from "../../resources/amounts";
import { readResource, type ResourceMessage } from "../../resources/message";
import { printResources } from "../../resources/text";
import type { Resources } from "../../resources/resources";
import { totalOf, type MasterState } from "../model";
import type { Quantities } from "../operator/operator-state";
import type { QuotaConfig, QuotaRequest } from "./quota-messages";
import { roleError } from "../allocation/roles";

/** Why a QuotaRequest is refused by itself. Source: quotaInfo in src/master/quota.cpp. */
export function requestError(tag: string, { role = "", guarantee }: QuotaRequest): string | undefined {
  const validFirst = quotaHas("refinesGuarantees", tag);
  const invalid = guarantee.map(resourceError).find((error) => error !== undefined);
  const unreadable = invalid === undefined ? undefined : `QuotaInfo with invalid resource: ${invalid}`;
  if (validFirst && unreadable !== undefined) return unreadable;
  if (role === "" && !quotaHas("checksTree", tag)) return "QuotaInfo must specify a non-empty role";
  const wrong = roleError(tag, role);
  if (wrong !== undefined) return `QuotaInfo with invalid role: ${wrong}`;
  if (role === "*" && !quotaHas("defaultRole", tag)) {
    return "QuotaInfo must not specify the default '*' role";
  }
  if (guarantee.length === 0) return "QuotaInfo with empty 'guarantee'";
  return unreadable ?? guaranteeError(tag, guarantee);
}

function guaranteeError(tag: string, guarantee: readonly ResourceMessage[]): string | undefined {
  const must = quotaHas("saysMustNot", tag) ? "must" : "may";
  const refined = quotaHas("refinesGuarantees", tag);
  for (const [i, resource] of guarantee.entries()) {
    const ofRole = resource.reservations.length > 0 || (resource.role ?? "*") !== "*";
    if (resource.reservation !== undefined || (refined && ofRole)) {
      return `QuotaInfo ${must} not contain ${refined ? "any " : ""}ReservationInfo`;
    }
    if (resource.disk !== undefined) return `QuotaInfo ${must} not contain DiskInfo`;
    if (resource.revocable !== undefined) return `QuotaInfo ${must} not contain RevocableInfo`;
    if (resource.type !== "SCALAR") return `QuotaInfo ${must} not include non-scalar resources`;
    if (ofRole) return "QuotaInfo resources must not specify a role";
    const { name } = resource;
    if (quotaHas("refusesTwice", tag) && guarantee.findIndex((other) => other.name === name) !== i) {
      return `QuotaInfo contains duplicate resource name '${name}'`;
    }
  }
  return undefined;
}

function resourceError(sent: ResourceMessage): string | undefined {
  try {
    readResource(sent);
    return sent.name === "" ? "Empty resource name" : undefined;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

/** Why a role below another one has no quota: it is not within the other's, or not supported at all. Source: QuotaTree in src/master/quota_handler.cpp. */
export function nestedError(state: MasterState, role: string, guarantees: Quantities): string | undefined {
  const { tag } = state.config;
  const [parent = "", ...below] = role.split("/").slice(0, -1);
  if (parent === "") return undefined;
  const held = readAmounts(below.length === 0 ? (state.operator.quotas.get(parent)?.guarantees ?? {}) : {});
  const wanted = readAmounts(guarantees);
  if (covers(held, wanted)) return `Setting quota on nested role '${role}' is not supported yet`;
  const [what, ofChildren] = quotaHas("limits", tag)
    ? [`guarantees (${printAmounts(held)})`, `guarantees (${printAmounts(wanted)})`]
    : [`quota ${printScalars(tag, held)}`, `resources (${printScalars(tag, wanted)})`];
  return (
    `Failed to validate set quota request: Invalid quota configuration. Parent role '${below.at(-1) ?? parent}' ` +
    `with ${what} does not contain the sum of its children's ${ofChildren}`
  );
}

/** Why a QuotaConfig is refused by itself. Source: validate in src/master/quota.cpp. */
export function configError(tag: string, { role, guarantees, limits }: QuotaConfig): string | undefined {
  const wrong = roleError(tag, role);
  if (wrong !== undefined) return `Invalid 'QuotaConfig.role': ${wrong}`;
  if (role === "*" && !quotaHas("defaultRole", tag)) {
    return "Invalid 'QuotaConfig.role': setting quota for the default '*' role is not supported";
  }
  const named = { guarantees, limits };
  for (const [field, quantities] of Object.entries(named)) {
    const error = quotaHas("boundsAmounts", tag) ? tooLarge(quantities) : undefined;
    if (error !== undefined) return `Invalid 'QuotaConfig.${field}': ${error}`;
  }
  for (const [word, quantities] of [
    ["guarantee", guarantees],
    ["limit", limits],
  ] as const) {
    for (const [name, value] of Object.entries(quantities)) {
      const error = scalarError(value);
      if (error !== undefined) return `Invalid ${word} configuration {'${name}': ${value}}: ${error}`;
    }
  }
  if (allows(readAmounts(limits), readAmounts(guarantees))) return undefined;
  return (
    `'QuotaConfig.guarantees' ${printMap(guarantees)} is not contained within the 'QuotaConfig.limits' ` +
    printMap(limits)
  );
}

/** An exabyte in megabytes, and a trillion of anything else. */
const MOST_BYTES = 1024 ** 4;
const MOST = 1000 ** 4;

function tooLarge(quantities: Quantities): string | undefined {
  for (const [name, value] of Object.entries(quantities)) {
    const bytes = name === "mem" || name === "disk";
    const [most, words] = bytes ? [MOST_BYTES, "1 exabyte"] : [MOST, "1 trillion"];
    if (value > most) {
      return `{'${name}': ${value}} is invalid: values greater than ${words} (${most}) are not supported`;
    }
  }
  return undefined;
}

/** Source: validateInputScalarValue in src/common/validation.cpp. */
export function scalarError(value: number): string | undefined {
  if (Number.isNaN(value)) return "NaN not supported";
  if (!Number.isFinite(value)) return "Infinite values not supported";
  if (value !== 0 && Math.abs(value) < 2 ** -1022) return "Subnormal values not supported";
  return value < 0 ? "Negative values not supported" : undefined;
}

/** What guarantees are held against. */
export function capacityOf(state: MasterState): Amounts {
  const agents = [...state.agents.values()];
  if (quotaHas("countsAll", state.config.tag)) return sumAmounts(agents.map((a) => amountsOf(totalOf(a))));
  return sumAmounts(
    agents
      .filter(({ connected }) => connected)
      .map(({ info }) => amountsOf(info.resources.filter(({ role }) => role === "*"))),
  );
}

/** What all roles are promised, with other quotas in place of those that these roles have. */
export function promisedWith(state: MasterState, changed: ReadonlyMap<string, Quantities>): Amounts {
  const kept = [...state.operator.quotas].filter(([role]) => !changed.has(role));
  return sumAmounts([...kept.map(([, { guarantees }]) => guarantees), ...changed.values()].map(readAmounts));
}

function printScalars(tag: string, amounts: Amounts): string {
  const resources: Resources = [...amounts].map(([name, thousandths]) => {
    return { kind: "scalar", name, role: "*", thousandths };
  });
  return printResources(tag, resources);
}

function printMap(quantities: Quantities): string {
  return `{ ${Object.entries(quantities)
    .map(([name, value]) => `${name}: ${value}`)
    .join(", ")} }`;
}
