import { z } from "zod";
import { field, optional, withRule, type Hint } from "../validation/hints";
import type { DrillName, MessageMoment } from "../model/spec/drill-spec";
import { messageTypes as types, taskStates as states } from "./message-moment";
import { oneOfRule } from "../validation/mistake";

function nameSchema(names: readonly string[], { wanted, example }: Hint): z.ZodString {
  return field(withRule(z.string(), oneOfRule(names, wanted)), { wanted, example, editor: { enum: names } });
}

const messageKeys = z.strictObject({
  call: optional(nameSchema(types.call, { wanted: "a call of the scheduler API", example: "ACCEPT" }), {
    about: "The type of a call. Give this or `event`.",
  }),
  event: optional(nameSchema(types.event, { wanted: "an event of the scheduler API", example: "UPDATE" }), {
    about: "The type of an event. Give this or `call`.",
  }),
  state: optional(nameSchema(states, { wanted: "the state of a task", example: "TASK_RUNNING" }), {
    about: "The task's state in an `UPDATE` or `ACKNOWLEDGE`.",
    otherwise: "any",
  }),
  occurrence: optional(z.int().min(1), {
    about: "Which of the matching messages.",
    default: 1,
    wanted: "a whole number from 1",
    example: "2",
  }),
  delivery: optional(nameSchema(["before", "after"], { wanted: "before or after", example: "before" }), {
    about: "When the fault begins.",
    otherwise: '"before" an event or a lost message is delivered, and "after" a call',
  }),
});

type MessageInput = z.output<typeof messageKeys>;

/** The schema of a `when` that names a message. */
export const messageSchema = withRule(messageKeys, ({ call, event, state }) => {
  if ((call === undefined) === (event === undefined))
    return { message: "when must name one call or one event", remedy: "write call: ACCEPT or event: UPDATE" };
  if (state === undefined || call === "ACKNOWLEDGE" || event === "UPDATE") return undefined;
  return {
    message: `${call ?? event ?? ""} has no task state`,
    remedy: "remove state:, which only UPDATE and ACKNOWLEDGE take",
  };
});

/** By default, Mesos knows of the message and the scheduler does not know that, unless the message is to be lost. */
export function buildMoment(drill: DrillName, input: MessageInput): MessageMoment {
  const { call, event = "", state, occurrence = 1 } = input;
  const usual = call === undefined || drill === "message-lost" ? "before" : "after";
  return {
    kind: call === undefined ? "event" : "call",
    type: call ?? event,
    ...(state === undefined ? {} : { state }),
    occurrence,
    delivery: (input.delivery ?? usual) as MessageMoment["delivery"],
  };
}
