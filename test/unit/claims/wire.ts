import type {
  Exchange,
  Gap,
  Json,
  JsonFields,
  Message,
} from "../../../automation/observation/exchange/message";

/** A message without its id, at a number of seconds. A response or an event replies to the latest call of its kind. */
export type Sent = Omit<Message, "id" | "at"> & { readonly second: number };

const usual = { master: "master-1", connection: 1, protocol: "json", framework: "f1" } as const;

function sent(kind: Message["kind"]) {
  return (second: number, type: string, details: JsonFields = {}, more: Partial<Sent> = {}): Sent => ({
    ...usual,
    kind,
    second,
    type,
    body: { type, [type.toLowerCase()]: details },
    ...more,
  });
}

export const call = sent("call");
export const event = sent("event");

export const response = (second: number, type: string, status: number, body?: Json): Sent => ({
  ...usual,
  kind: "response",
  second,
  type,
  status,
  ...(body === undefined ? {} : { body }),
});

export const request = (second: number, type: string, status: number, body: Json = ""): Sent[] => [
  { master: "master-1", connection: 2, kind: "request", protocol: "http", second, type, body },
  { ...response(second, type, status), protocol: "http" },
];

export const subscribe = (second: number, name = "web", more: Partial<Sent> = {}): Sent[] => [
  call(second, "SUBSCRIBE", { framework_info: { name } }, more),
  response(second, "SUBSCRIBE", 200),
  event(second, "SUBSCRIBED", {}, more),
];

const about = (task: string, state: string) => ({
  task_id: { value: task },
  agent_id: { value: "S1" },
  uuid: btoa(`${task} ${state}`),
});

export const update = (second: number, task: string, state: string, status: JsonFields = {}): Sent =>
  event(second, "UPDATE", { status: { ...about(task, state), state: `TASK_${state}`, ...status } });

export const acknowledge = (second: number, task: string, state: string): Sent =>
  call(second, "ACKNOWLEDGE", about(task, state));

/** Launches tasks whose names are their ids. */
export const launch = (second: number, ...ids: string[]): Sent =>
  call(second, "ACCEPT", {
    operations: [
      { type: "LAUNCH", launch: { task_infos: ids.map((id) => ({ name: id, task_id: { value: id } })) } },
    ],
  });

export const gap: Gap = {
  kind: "gap",
  reason: "cut-short",
  text: "some packets were not captured",
  after: 0,
};

/** Numbers the messages. @param zero the time of second 0, in epoch milliseconds */
export function exchangeOf(zero: number, all: readonly Sent[], gaps: readonly Gap[] = []): Exchange {
  const asked = new Map<string, number>();
  const messages = all.map(({ second, ...message }, index): Message => {
    const { kind, type } = message;
    if (kind === "call" || kind === "request") asked.set(type, index + 1);
    const inReplyTo =
      kind === "response" ? asked.get(type) : kind === "event" ? asked.get("SUBSCRIBE") : undefined;
    const at = new Date(zero + second * 1000).toISOString();
    return { ...message, id: index + 1, at, ...(inReplyTo === undefined ? {} : { inReplyTo }) };
  });
  return { messages, gaps };
}
