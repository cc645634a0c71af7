import { quotaHas } from "../../releases/quota";
import { badRequest, plain, type HttpReply } from "../../http/message";
import { done } from "../../operator-api";
import { allows, covers, printAmounts, readAmounts } from "../../resources/amounts";
import { isAllowed } from "../../security/acls";
import type { JsonObject } from "../../wire/json";
import { forbidden, mayChangeQuota, mayChangeRoles } from "../security/authorization";
import { holdings, roleResources } from "../allocation/holdings";
import type { MasterState } from "../model";
import type { Step } from "../step";
import { capacityOf, configError, nestedError, promisedWith, requestError } from "./quota-checks";
import { quotaConfig, quotaInfo, type QuotaConfig, type QuotaRequest } from "./quota-messages";
import { rescindForGuarantee, rescindForQuota } from "./quota-rescind";
import { isKnownRole } from "../allocation/roles";

/** QuotaStatus: every quota that was set, of the roles whose quotas the ACLs show. */
export function quotaStatus(
  { config: { tag, acls }, operator }: MasterState,
  principal: string | undefined,
): JsonObject {
  const quotas = [...operator.quotas]
    .filter(([role]) => isAllowed(acls, "get_quotas", principal, role))
    .sort();
  if (quotas.length === 0) return {};
  const infos = quotas.map(([role, quota]) => quotaInfo(tag, role, quota));
  if (!quotaHas("limits", tag)) return { infos };
  return { infos, configs: quotas.map(([role, quota]) => quotaConfig(role, quota)) };
}

/**
 * SET_QUOTA and POST to `/quota`: a first quota for a role. `body` is what the versions before 1.0 repeat in their
 * refusals. Source: QuotaHandler::_set in src/master/quota_handler.cpp.
 */
export function setQuota(step: Step, request: QuotaRequest, principal?: string, body = ""): HttpReply {
  const { state } = step;
  const { tag } = state.config;
  const quoted = quotaHas("quotesNoBody", tag) ? "" : ` JSON '${body}'`;
  const refuse = (why: string): HttpReply =>
    badRequest(`Failed to validate set quota request${quoted}: ${why}`);
  const invalid = requestError(tag, request);
  if (invalid !== undefined) return refuse(invalid);
  const { role = "" } = request;
  if (!isKnownRole(state.config, role)) return refuse(`Unknown role '${role}'`);
  if (state.operator.quotas.has(role)) return refuse(twice(tag, role));
  const guarantees = Object.fromEntries(
    request.guarantee.map(({ name, scalar }) => [name, scalar?.value ?? 0]),
  );
  const nested = nestedError(state, role, guarantees);
  if (nested !== undefined) return badRequest(nested);
  if (!mayChangeQuota(state, principal, role)) return forbidden(tag);
  const promised = promisedWith(state, new Map([[role, guarantees]]));
  const capacity = capacityOf(state);
  if (request.force !== true && !covers(capacity, promised)) {
    return plain(
      409,
      quotaHas("countsAll", tag)
        ? "Quota guarantees overcommit the cluster (use 'force' to bypass this check): Total quota guarantees " +
            `'${printAmounts(promised)}' exceed cluster capacity '${printAmounts(capacity)}'`
        : "Heuristic capacity check for set quota request failed: Not enough available cluster capacity to " +
            "reasonably satisfy quota request; the force flag can be used to override this check",
    );
  }
  const setBy = principal === undefined || quotaHas("limits", tag) ? {} : { principal };
  state.operator.quotas.set(role, { guarantees, limits: guarantees, ...setBy });
  step.log(`Set quota for role '${role}': ${printAmounts(readAmounts(guarantees))}`);
  step.store();
  rescindForGuarantee(step, role, guarantees);
  return done();
}

/**
 * REMOVE_QUOTA. A role without one is refused from 1.3 on, where the real master ends itself (`at` on a map that has no such
 * role), and changes nothing before. Source: QuotaHandler::_remove in src/master/quota_handler.cpp.
 */
export function removeQuota(step: Step, role: string, principal?: string): HttpReply {
  const { config, operator } = step.state;
  const quota = operator.quotas.get(role) ?? { guarantees: {}, limits: {} };
  if (!mayChangeQuota(step.state, principal, role, quota)) return forbidden(config.tag);
  if (!operator.quotas.delete(role)) {
    return quotaHas("checksTree", config.tag)
      ? badRequest(`Failed to remove quota: Role '${role}' has no quota set`)
      : done();
  }
  step.log(`Removed quota of role '${role}'`);
  step.store();
  return done();
}

/** UPDATE_QUOTA: quotas of several roles, all or none. Source: QuotaHandler::update in src/master/quota_handler.cpp. */
export function updateQuotas(
  step: Step,
  configs: readonly QuotaConfig[],
  force: boolean,
  principal?: string,
): HttpReply {
  const roles = configs.map(({ role }) => role);
  const invalid = firstError(step.state, configs);
  if (invalid !== undefined) return badRequest(invalid);
  if (!mayChangeRoles(step.state, principal, "update_quotas", roles)) return forbidden(step.state.config.tag);
  const error = force ? undefined : consumptionError(step.state, configs);
  if (error !== undefined) return badRequest(error);
  const promised = promisedWith(
    step.state,
    new Map(configs.map(({ role, guarantees }) => [role, guarantees])),
  );
  const capacity = capacityOf(step.state);
  if (!force && !covers(capacity, promised)) {
    return badRequest(
      `Invalid QuotaConfig: total quota guarantees '${printAmounts(promised)}' exceed cluster capacity ` +
        `'${printAmounts(capacity)}' (use 'force' flag to bypass this check)`,
    );
  }
  for (const { role, guarantees, limits } of configs) {
    step.state.operator.quotas.set(role, { guarantees, limits });
    step.log(
      `Updated quota for role '${role}', guarantees: ${printAmounts(readAmounts(guarantees))} ` +
        `limits: ${printAmounts(readAmounts(limits))}`,
    );
  }
  step.store();
  for (const config of configs) rescindForQuota(step, config);
  return done();
}

function firstError({ config }: MasterState, configs: readonly QuotaConfig[]): string | undefined {
  for (const one of configs) {
    const { role } = one;
    if (!isKnownRole(config, role)) return `Invalid QuotaConfig: '${role}' is not on the roles whitelist`;
    if (role.includes("/")) return `Updating quota on nested role '${role}' is not supported yet`;
    const invalid = configError(config.tag, one);
    if (invalid !== undefined) return `Invalid QuotaConfig: ${invalid}`;
  }
  return undefined;
}

/** A limit below what a role has is a mistake unless it is forced. */
function consumptionError(state: MasterState, configs: readonly QuotaConfig[]): string | undefined {
  if (!quotaHas("limits", state.config.tag)) return undefined;
  const held = holdings(state);
  for (const { role, limits } of configs) {
    const { consumed } = roleResources(state, held, role);
    if (allows(readAmounts(limits), consumed)) continue;
    return (
      `Invalid QuotaConfig: Role '${role}' is already consuming '${printAmounts(consumed)}'; this is more than the ` +
      `requested limits '${printAmounts(readAmounts(limits))}' (use 'force' flag to bypass this check)`
    );
  }
  return undefined;
}

function twice(tag: string, role: string): string {
  if (!quotaHas("quotesNoBody", tag)) return "Can not set quota for a role that already has quota";
  const word = quotaHas("saysCannot", tag) ? "Cannot" : "Can not";
  return `${word} set quota for role '${role}' which already has quota`;
}
