import type { Json, JsonFields } from "../../exchange/message";

type Translation = (message: JsonFields) => JsonFields;

const call = (type: string, { framework_id }: JsonFields, details?: JsonFields): JsonFields => ({
  type,
  framework_id,
  [type.toLowerCase()]: details,
});
const event = (type: string, details: JsonFields): JsonFields => ({ type, [type.toLowerCase()]: details });
const object = (value: Json | undefined): JsonFields => (value ?? {}) as JsonFields;
const list = (value: Json | undefined): readonly JsonFields[] => (value ?? []) as readonly JsonFields[];

const subscribe: Translation = ({ framework, failover }) =>
  call("SUBSCRIBE", { framework_id: object(framework).id }, { framework_info: framework, force: failover });
const subscribed: Translation = (message) => event("SUBSCRIBED", message);
/** For messages whose fields are the details of the call. */
const plainCall =
  (type: string): Translation =>
  ({ framework_id, ...details }) =>
    call(type, { framework_id }, Object.keys(details).length > 0 ? details : undefined);

/**
 * The v1 call or event that means the same as each message, by its name without `mesos.internal.`.
 * Source: apache/mesos src/master/master.cpp and src/internal/evolve.cpp.
 */
const translations: Readonly<Record<string, Translation>> = {
  RegisterFrameworkMessage: subscribe,
  ReregisterFrameworkMessage: subscribe,
  UnregisterFrameworkMessage: plainCall("TEARDOWN"),
  ResourceRequestMessage: plainCall("REQUEST"),
  ReviveOffersMessage: plainCall("REVIVE"),
  KillTaskMessage: plainCall("KILL"),
  StatusUpdateAcknowledgementMessage: plainCall("ACKNOWLEDGE"),
  FrameworkToExecutorMessage: plainCall("MESSAGE"),
  LaunchTasksMessage: ({ framework_id, tasks, ...rest }) =>
    tasks === undefined
      ? call("DECLINE", { framework_id }, rest)
      : call(
          "ACCEPT",
          { framework_id },
          { ...rest, operations: [{ type: "LAUNCH", launch: { task_infos: tasks } }] },
        ),
  ReconcileTasksMessage: (message) =>
    call("RECONCILE", message, {
      tasks: list(message.statuses).map(({ task_id, agent_id }) => ({ task_id, agent_id })),
    }),
  FrameworkRegisteredMessage: subscribed,
  FrameworkReregisteredMessage: subscribed,
  ResourceOffersMessage: ({ offers }) => event("OFFERS", { offers }),
  InverseOffersMessage: ({ inverse_offers }) => event("INVERSE_OFFERS", { inverse_offers }),
  RescindResourceOfferMessage: (message) => event("RESCIND", message),
  RescindInverseOfferMessage: (message) => event("RESCIND_INVERSE_OFFER", message),
  StatusUpdateMessage: ({ update, pid }) => {
    const { status, agent_id, executor_id, timestamp, uuid } = object(update);
    // The driver acknowledges only the updates that come from an agent, and v1 marks those with a uuid.
    const fromAgent = typeof pid === "string" && pid !== "" && !pid.startsWith("@") && uuid !== "";
    return event("UPDATE", {
      status: { agent_id, executor_id, timestamp, ...object(status), uuid: fromAgent ? uuid : undefined },
    });
  },
  LostSlaveMessage: (message) => event("FAILURE", message),
  ExitedExecutorMessage: ({ agent_id, executor_id, status }) =>
    event("FAILURE", { agent_id, executor_id, status }),
  ExecutorToFrameworkMessage: ({ agent_id, executor_id, data }) =>
    event("MESSAGE", { agent_id, executor_id, data }),
  FrameworkErrorMessage: (message) => event("ERROR", message),
};

/** Returns a libmesos message's type and body in terms of the v1 API, or as they are if v1 has no equivalent. */
export function asV1(
  name: string,
  message: JsonFields,
): { readonly type: string; readonly body: JsonFields } {
  const short = withoutPackage(name);
  const body = Object.hasOwn(translations, short) ? translations[short]?.(message) : undefined;
  // The data of an authentication step proves knowledge of the secret, and allows guessing it offline.
  if (short.startsWith("Authenticat") && "data" in message)
    return { type: short, body: { ...message, data: "[secret]" } };
  const { type } = body ?? (name.startsWith("mesos.scheduler.") ? message : {});
  return { type: typeof type === "string" ? type : short, body: body ?? message };
}

export function withoutPackage(name: string): string {
  return name.slice(name.lastIndexOf(".") + 1);
}
