import { everyCall } from "../mesos/api/calls";
import { everyField } from "../mesos/api/fields";
import type { MessageMoment, Step } from "../model/spec/drill-spec";

const valuesOf = (name: string): string[] =>
  everyField.flatMap((row) => (row.of === name && row.name !== "UNKNOWN" ? row.name : []));

export const messageTypes = {
  call: everyCall.flatMap(({ api, type }) => (api === "scheduler" ? type : [])),
  event: valuesOf("scheduler.Event.Type"),
};
export const taskStates = valuesOf("TaskState");

/** Names a step, such as `UPDATE TASK_RUNNING`. Only MESSAGE needs its kind, because it is both a call and an event. */
export function stepText({ kind, type, state }: Step): string {
  const isBoth = messageTypes.call.includes(type) && messageTypes.event.includes(type);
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
