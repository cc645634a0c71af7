import { aclsHave } from "../../../../../core/mesos/changes/acls";
import { findVersion } from "../../../../../core/mesos/versions";
import { operatorHas } from "../../releases/operator-wire";
import { listFiles, readFile } from "../../files/operator";
import { badRequest, type HttpReply, type HttpRequest } from "../../http/message";
import { buildInfo } from "../../identity";
import { loggingLevel, setLoggingLevel } from "../../logging-level";
import { answerOperatorCall, done, flagList, metricList, type OperatorAnswer } from "../../operator-api";
import { isAllowed } from "../../security/acls";
import { systemMetrics } from "../../system-metrics";
import { masterInfoMessage } from "../../zk/master-info";
import { forbidden, mayTearDown } from "../security/authorization";
import { masterAttachments } from "../views/attachments";
import { masterSight } from "../security/master-sight";
import { tearDownFramework } from "../frameworks";
import { maintenanceCalls } from "../maintenance/maintenance-calls";
import { masterMetrics } from "../views/metrics";
import { operationAnswers } from "../operations/operation-endpoints";
import { operationsResponse } from "../operations/operation-records";
import {
  agentsResponse,
  executorsResponse,
  frameworksResponse,
  stateResponse,
  tasksResponse,
} from "./operator-views";
import { quotaAnswers } from "../quota/quota-calls";
import { rolesResponse } from "../views/roles-view";
import type { CallFacts, MasterFacts } from "../facts";
import type { JsonObject } from "../../wire/json";
import type { MasterState } from "../model";

/** Answers the operator API of a leading master. */
export function answerOperator(facts: MasterFacts, request: HttpRequest): HttpReply {
  const { principal } = request;
  return answerOperatorCall(
    "master",
    facts.state.config.tag,
    answers,
    { ...facts, principal, sight: masterSight(facts.state, principal) },
    request,
  );
}

const answers: Readonly<Record<string, OperatorAnswer<CallFacts>>> = {
  GET_HEALTH: () => ({ healthy: true }),
  GET_VERSION: ({ state }) => {
    const version = findVersion(state.config.tag);
    return version === undefined ? {} : { version_info: { ...buildInfo(version) } };
  },
  GET_FLAGS: ({ around, sight, state }) =>
    sight.flags ? flagList(around.flags) : forbidden(state.config.tag),
  GET_METRICS: ({ state, vitals }) => metricList({ ...masterMetrics(state, vitals), ...systemMetrics() }),
  GET_LOGGING_LEVEL: ({ logging, vitals }) => loggingLevel(logging, vitals.now),
  SET_LOGGING_LEVEL: ({ logging, vitals, state: { config }, principal }, call) =>
    !aclsHave("mastersGuardLogLevel", config.tag) ||
    isAllowed(config.acls, "set_log_level", principal, undefined)
      ? setLoggingLevel(logging, call, vitals.now)
      : forbidden(config.tag),
  LIST_FILES: ({ state, around, principal }, call) =>
    listFiles(call, masterAttachments(state, around, principal)),
  READ_FILE: ({ state, around, principal }, call) =>
    readFile(call, masterAttachments(state, around, principal)),
  GET_MASTER: ({ state }) => ({
    master_info: masterInfoMessage(state.config.info, state.config.tag),
    ...(operatorHas("masterTimes", state.config.tag) ? masterTimes(state) : {}),
  }),
  GET_AGENTS: ({ state, sight }) => agentsResponse(state, sight),
  GET_FRAMEWORKS: ({ state, sight }) => frameworksResponse(state, sight),
  GET_TASKS: ({ state, sight }, _call, codec) => tasksResponse(state, sight, codec),
  GET_EXECUTORS: ({ state, sight }) => executorsResponse(state, sight),
  GET_STATE: ({ state, sight }, _call, codec) => stateResponse(state, sight, codec),
  SUBSCRIBE: ({ watch, principal }, _call, codec) => watch(codec, principal),
  GET_OPERATIONS: ({ state, sight }) => operationsResponse(state, sight),
  GET_ROLES: ({ state, sight }) => rolesResponse(state, sight),
  ...quotaAnswers,
  ...operationAnswers,
  TEARDOWN: ({ operate, state, principal }, call) => {
    const { framework_id } = call.teardown as unknown as { framework_id: { value: string } };
    if (!mayTearDown(state, principal, framework_id.value)) return forbidden(state.config.tag);
    return operate((step) => tearDownFramework(step, framework_id.value))
      ? done()
      : badRequest("No framework found with specified ID");
  },
  ...maintenanceCalls,
};

function masterTimes({ startedAt, electedAt }: MasterState): JsonObject {
  return {
    start_time: startedAt / 1000,
    ...(electedAt === undefined ? {} : { elected_time: electedAt / 1000 }),
  };
}
