import { badRequest, type HttpReply } from "../../http/message";
import { done } from "../../operator-api";
import type { Sight } from "../../security/sight";
import type { JsonObject } from "../../wire/json";
import { forbidden, mayChangeRoles } from "../security/authorization";
import { rolesOf, type MasterState } from "../model";
import type { Step } from "../step";
import { rescind } from "../allocation/offers";
import { isKnownRole, roleError } from "../allocation/roles";

/** The weights that were set, by role, of the roles that may be seen; every other role weighs 1. */
export function weightInfos(state: MasterState, sight: Sight): JsonObject[] {
  return [...state.operator.weights]
    .filter(([role]) => sight.role(role))
    .sort()
    .map(([role, weight]) => ({ weight, role }));
}

/**
 * UPDATE_WEIGHTS and PUT to `/weights`: sets weights of WeightInfo messages, all or none. Where one of the roles has
 * frameworks, all offers are taken back. Source: src/master/weights_handler.cpp.
 */
export function updateWeights(step: Step, sent: readonly JsonObject[], principal?: string): HttpReply {
  const { config, operator, frameworks, offers } = step.state;
  const weights = new Map<string, number>();
  for (const info of sent) {
    const role = typeof info.role === "string" ? info.role.trim() : "";
    const weight = Number(info.weight);
    const refuse = (why: string): HttpReply =>
      badRequest(`Failed to validate update weights request JSON${why}`);
    const invalid = roleError(config.tag, role);
    if (invalid !== undefined) return refuse(`: Invalid role '${role}': ${invalid}`);
    if (!isKnownRole(config, role)) return refuse(`: Unknown role '${role}'`);
    // Not `<= 0`: in protobuf it may be no number at all.
    if (!(weight > 0)) {
      return refuse(` for role '${role}': Invalid weight '${weight}': Weights must be positive`);
    }
    weights.set(role, weight);
  }
  if (!mayChangeRoles(step.state, principal, "update_weights", [...weights.keys()])) {
    return forbidden(config.tag);
  }
  for (const [role, weight] of weights) operator.weights.set(role, weight);
  step.store();
  const used = new Set([...frameworks.values()].flatMap(rolesOf));
  if ([...weights.keys()].some((role) => used.has(role))) rescind(step, [...offers.values()]);
  return done();
}
