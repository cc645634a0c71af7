import { aclsHave } from "../../../../../core/mesos/changes/acls";
import { operatorEventHas } from "../../releases/operator-events";
import { operatorMessage, withoutEmptyLists } from "../../operator-api";
import { SEES_ALL, type Sight } from "../../security/sight";
import type { Codec } from "../../wire/codec";
import type { JsonObject } from "../../wire/json";
import { HEARTBEAT_SECONDS } from "../frameworks";
import type { MasterState, Subscribers } from "../model";
import type { Step } from "../step";
import { masterSight, seenChanges } from "../security/master-sight";
import { takeChanges, toldNothing } from "./operator-changes";
import { eventsOf } from "./operator-events";
import { stateResponse } from "./operator-views";

/** SUBSCRIBE: the whole state, then whatever changes. Source: Master::subscribe in src/master/master.cpp. */
export function subscribeOperator(step: Step, connection: string, principal?: string, codec?: Codec): void {
  const { subscribers, config } = step.state;
  const { streams } = subscribers;
  const beats = operatorEventHas("HEARTBEAT", config.tag);
  step.log(`Added subscriber ${connection} to the list of active subscribers`);
  if (subscribers.told === undefined) {
    subscribers.told = toldNothing();
    takeChanges(step.state, subscribers.told);
  }
  const sight = masterSight(step.state, principal);
  streams.set(connection, {
    beatAt: beats ? step.now + HEARTBEAT_SECONDS * 1000 : Number.POSITIVE_INFINITY,
    hears: aclsHave("filtersEvents", config.tag) ? sight : SEES_ALL,
  });
  const get_state = operatorMessage(config.tag, stateResponse(step.state, sight, codec));
  const interval = beats ? { heartbeat_interval_seconds: HEARTBEAT_SECONDS } : {};
  send(step, connection, { type: "SUBSCRIBED", subscribed: { get_state, ...interval } });
  if (beats) send(step, connection, HEARTBEAT);
  if (streams.size <= config.maxSubscribers) return;
  const [oldest = connection] = streams.keys();
  step.log(
    `Reached the maximum number of operator event stream subscribers (${config.maxSubscribers}) so the oldest connection (${oldest}) will be closed`,
  );
  forget(subscribers, oldest);
  step.effects.push({ kind: "close", connection: oldest });
}

/** A stream is gone; answers whether it was a subscriber's. */
export function unsubscribeOperator(step: Step, connection: string): boolean {
  const known = forget(step.state.subscribers, connection);
  if (known) step.log(`Removed subscriber ${connection} from the list of active subscribers`);
  return known;
}

function forget(subscribers: Subscribers, connection: string): boolean {
  const known = subscribers.streams.delete(connection);
  if (subscribers.streams.size === 0) subscribers.told = undefined;
  return known;
}

/** Tells subscribers what the step changed, and sends the heartbeats that are due. */
export function tellSubscribers(step: Step): void {
  const { state, now } = step;
  const { streams, told } = state.subscribers;
  if (told === undefined) return;
  const changes = takeChanges(state, told);
  const heard = (sight: Sight): readonly JsonObject[] =>
    eventsOf(state, seenChanges(state, sight, changes), sight).map(withoutEmptyLists);
  const all = heard(SEES_ALL);
  for (const [connection, subscriber] of streams) {
    const { hears, beatAt } = subscriber;
    const events = hears === SEES_ALL || all.length === 0 ? all : heard(hears);
    for (const event of events) send(step, connection, event);
    if (beatAt > now) continue;
    subscriber.beatAt = now + HEARTBEAT_SECONDS * 1000;
    send(step, connection, HEARTBEAT);
  }
}

/** When the next heartbeat is due. */
export function nextBeat({ subscribers }: MasterState): number {
  return Math.min(...[...subscribers.streams.values()].map(({ beatAt }) => beatAt));
}

const HEARTBEAT = { type: "HEARTBEAT" } as const;

function send(step: Step, connection: string, event: JsonObject): void {
  step.effects.push({ kind: "event", connection, event });
}
