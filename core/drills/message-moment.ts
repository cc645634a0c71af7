import { z } from "zod";
import { everyCall } from "../mesos/api/calls";
import { everyField } from "../mesos/api/fields";
import { type Finding, show } from "../validation/fault";
import { field, optional, withRule } from "../validation/hints";
import { nearest } from "../base/nearest";
import type { DrillName, MessageMoment, Step } from "../model/spec/drill-spec";

const valuesOf = (name: string): string[] =>
  everyField.flatMap((row) => (row.of === name && row.name !== "UNKNOWN" ? row.name : []));

const types = {
  call: everyCall.flatMap(({ api, type }) => (api === "scheduler" ? type : [])),
  event: valuesOf("scheduler.Event.Type"),
};
const states = valuesOf("TaskState");

/** The lists are too long for a message, so it offers only the nearest name. */
function nameSchema(
  names: readonly string[],
  { wanted, example }: { readonly wanted: string; readonly example: string },
  remedyFor: (text: string) => string | undefined = () => undefined,
): z.ZodString {
  const rule = (text: string): Finding | undefined => {
    if (names.includes(text)) return undefined;
    const near = nearest(text, names) ?? names.find((name) => name.endsWith(`_${text.toUpperCase()}`));
    const guess = near === undefined ? `write one such as ${example}` : `did you mean ${near}?`;
    return { message: `${show(text)} is not ${wanted}`, remedy: remedyFor(text) ?? guess };
  };
  return field(withRule(z.string(), rule), { wanted, example, editor: { enum: names } });
}

const underKey =
  (kind: Step["kind"]) =>
  (text: string): string | undefined =>
    types[kind].includes(text) ? `write ${kind}: ${text}` : undefined;

const messageKeys = z.strictObject({
  call: optional(
    nameSchema(types.call, { wanted: "a call of the scheduler API", example: "ACCEPT" }, underKey("event")),
    { about: "The type of a call. Give this or `event`." },
  ),
  event: optional(
    nameSchema(types.event, { wanted: "an event of the scheduler API", example: "UPDATE" }, underKey("call")),
    { about: "The type of an event. Give this or `call`." },
  ),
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

/** Names a step, such as `UPDATE TASK_RUNNING`. Only MESSAGE needs its kind, because it is both a call and an event. */
export function stepText({ kind, type, state }: Step): string {
  const isBoth = types.call.includes(type) && types.event.includes(type);
  return [...(isBoth ? [kind] : []), type, ...(state === undefined ? [] : [state])].join(" ");
}

/** Names one occurrence of a message, such as `ACCEPT` or `ACCEPT number 2`. */
export function numberedStep(step: Omit<MessageMoment, "delivery">): string {
  return step.occurrence === 1 ? stepText(step) : `${stepText(step)} number ${step.occurrence}`;
}

/** Whether a result of `numberedStep` or `momentText` names a later occurrence than the first. */
export function isNumbered(text: string): boolean {
  return / number \d+$/.test(text);
}

/** Names a moment, such as `after ACCEPT`. */
export function momentText(moment: MessageMoment): string {
  return `${moment.delivery} ${numberedStep(moment)}`;
}

/** Writes a moment as the value of `when`. */
export function momentYaml({ kind, type, state, occurrence, delivery }: MessageMoment): string {
  const details = [
    ...(state === undefined ? [] : [`state: ${state}`]),
    ...(occurrence === 1 ? [] : [`occurrence: ${occurrence}`]),
  ];
  return `{ ${[`${kind}: ${type}`, ...details, `delivery: ${delivery}`].join(", ")} }`;
}
