import { badRequest, type HttpReply } from "../../http/message";
import type { OperatorAnswer } from "../../operator-api";
import { isObject, type Json, type JsonObject } from "../../wire/json";
import type { CallFacts } from "../facts";
import { quotaStatus, removeQuota, setQuota, updateQuotas } from "./quota";
import { quotaRequest, readQuotaConfig } from "./quota-messages";
import { updateWeights, weightInfos } from "./weights";

/** The operator API's calls about quotas and weights. */
export const quotaAnswers: Readonly<Record<string, OperatorAnswer<CallFacts>>> = {
  GET_QUOTA: ({ state, principal }) => ({ status: quotaStatus(state, principal) }),
  SET_QUOTA: ({ operate, principal }, { set_quota }) =>
    readable(() => {
      const request = quotaRequest(member(set_quota, "quota_request"), "quota_request");
      return operate((step) => setQuota(step, request, principal));
    }),
  REMOVE_QUOTA: ({ operate, principal }, { remove_quota }) => {
    const role = member(remove_quota, "role");
    return operate((step) => removeQuota(step, typeof role === "string" ? role : "", principal));
  },
  UPDATE_QUOTA: ({ operate, principal }, { update_quota }) => {
    const configs = listed(member(update_quota, "quota_configs")).map(readQuotaConfig);
    return operate((step) => updateQuotas(step, configs, member(update_quota, "force") === true, principal));
  },
  GET_WEIGHTS: ({ state, sight }) => {
    const weight_infos = weightInfos(state, sight);
    return weight_infos.length === 0 ? undefined : { weight_infos };
  },
  UPDATE_WEIGHTS: ({ operate, principal }, { update_weights }) =>
    operate((step) => updateWeights(step, listed(member(update_weights, "weight_infos")), principal)),
};

function member(message: Json | undefined, name: string): Json | undefined {
  return isObject(message) ? message[name] : undefined;
}

function listed(value: Json | undefined): JsonObject[] {
  return Array.isArray(value) ? (value as readonly Json[]).filter(isObject) : [];
}

/** In protobuf a resource may be of a type that this version does not know. */
function readable(answer: () => HttpReply): HttpReply {
  try {
    return answer();
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    return badRequest(`Failed to validate set quota request: QuotaInfo with invalid resource: ${why}`);
  }
}
