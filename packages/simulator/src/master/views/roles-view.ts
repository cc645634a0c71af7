import { withFieldsOf } from "../../releases/json-fields";
import { quotaHas } from "../../releases/quota";
import { writeAmounts, sumAmounts } from "../../resources/amounts";
import { keptResources, summariseResources } from "../../resources/message";
import { sum, type Resources } from "../../resources/resources";
import type { Sight } from "../../security/sight";
import type { JsonObject } from "../../wire/json";
import { hasGpus } from "./agent-view";
import { holdings, roleResources, rolesAbove, type Holding } from "../allocation/holdings";
import { rolesOf, totalOf, type MasterState } from "../model";

/**
 * Roles that a master knows of, sorted: those of `--roles`, or else of frameworks, weights, quotas and, from 1.9 on,
 * reservations, with all above them. Source: Master::knownRoles in src/master/master.cpp, src/master/http.cpp before 1.9.
 */
export function knownRoles(state: MasterState): string[] {
  const { config, operator, frameworks } = state;
  const { roles } = config.allocator;
  const used = roles ?? [
    ...(quotaHas("hidesDefaultRole", config.tag) ? [] : ["*"]),
    ...[...frameworks.values()].flatMap(rolesOf),
    ...operator.weights.keys(),
    ...operator.quotas.keys(),
  ];
  if (!quotaHas("limits", config.tag)) return [...new Set(used)].sort();
  const reserved = roles === undefined ? reservingRoles(state) : [];
  return [...new Set([...used, ...reserved].flatMap((role) => [role, ...rolesAbove(role)]))].sort();
}

/** Body of `/roles` and `/roles.json`. */
export function rolesView(state: MasterState, { role: sees }: Sight): JsonObject {
  const held = holdings(state);
  return {
    roles: knownRoles(state)
      .filter(sees)
      .map((role) => roleView(state, held, role)),
  };
}

/** GET_ROLES. Without roles the message is empty, as protobuf leaves it. */
export function rolesResponse(state: MasterState, { role: sees }: Sight): JsonObject {
  const names = knownRoles(state).filter(sees);
  const held = holdings(state);
  if (names.length === 0) return {};
  const roles = names.map((name) => {
    const frameworks = frameworksOf(state, name);
    const resources = roleMessages(state, held, name);
    return {
      name,
      weight: state.operator.weights.get(name) ?? 1,
      ...(frameworks.length === 0 ? {} : { frameworks: frameworks.map((value) => ({ value })) }),
      ...(resources.length === 0 ? {} : { resources }),
    };
  });
  return { roles };
}

function roleView(state: MasterState, held: readonly Holding[], role: string): JsonObject {
  const { tag } = state.config;
  const shown = quotaHas("limits", tag)
    ? countedView(state, held, role)
    : { ...quotaView(state, role), resources: summariseResources(heldFor(held, role), hasGpus(tag)) };
  return withFieldsOf("role", tag, {
    name: role,
    weight: state.operator.weights.get(role) ?? 1,
    ...shown,
    frameworks: frameworksOf(state, role),
  });
}

/** The form from 1.9 on: with what the roles below it have. */
function countedView(state: MasterState, held: readonly Holding[], role: string): JsonObject {
  const { allocated, offered, reserved, consumed } = roleResources(state, held, role);
  const { guarantees = {}, limits = {} } = state.operator.quotas.get(role) ?? {};
  return {
    quota: { role, guarantee: { ...guarantees }, limit: { ...limits }, consumed: writeAmounts(consumed) },
    resources: writeAmounts(sumAmounts([allocated, offered])),
    allocated: writeAmounts(allocated),
    offered: writeAmounts(offered),
    reserved: writeAmounts(reserved),
  };
}

/** Before 1.9 a role without a quota shows none. */
function quotaView({ config: { tag }, operator }: MasterState, role: string): JsonObject {
  const quota = operator.quotas.get(role);
  if (quota === undefined) return {};
  const guarantee = Object.entries(quota.guarantees).map(([name, value]) => {
    return { kind: "scalar", name, role: "*", thousandths: Math.round(value * 1000) } as const;
  });
  const setBy = quota.principal === undefined ? {} : { principal: quota.principal };
  return { quota: { role, guarantee: summariseResources(guarantee, hasGpus(tag)), ...setBy } };
}

/** From 1.9 on only what is surely a scalar, without whom it is allocated to. */
function roleMessages(state: MasterState, held: readonly Holding[], role: string): JsonObject[] {
  const { tag } = state.config;
  if (!quotaHas("limits", tag)) return keptResources(tag, heldFor(held, role), role);
  const { allocated, offered } = roleResources(state, held, role);
  return Object.entries(writeAmounts(sumAmounts([allocated, offered])))
    .filter(([name]) => ["cpus", "mem", "disk", "gpus"].includes(name))
    .map(([name, value]) => ({ name, type: "SCALAR", scalar: { value } }));
}

function frameworksOf({ frameworks }: MasterState, role: string): string[] {
  return [...frameworks.values()].flatMap((framework) =>
    rolesOf(framework).includes(role) ? [framework.id] : [],
  );
}

function heldFor(held: readonly Holding[], role: string): Resources {
  return sum(held.filter((one) => one.role === role).map(({ resources }) => resources));
}

function reservingRoles(state: MasterState): string[] {
  const all = [...state.agents.values()].flatMap((agent) => totalOf(agent).map(({ role }) => role));
  return all.filter((role) => role !== "*");
}
