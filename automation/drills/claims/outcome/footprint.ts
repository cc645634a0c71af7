// Reduces a baseline or a step to the same plain value: what Mesos did for the test's frameworks. Pure.
import type { OperatorResource, OperatorState } from "../../../../core/observation/operator-state";
import { hasArrived } from "../../../observation/exchange/delivery";
import { type Json, listAt, type Message, textAt } from "../../../observation/exchange/message";
import { launchedIn, offersIn, operationsIn, statusIn } from "../../../observation/exchange/fields";
import { afterFault, type StepFault } from "./fault";
import { type Launch, launchesOf } from "./launches";

/** Times are in epoch milliseconds, and durations in milliseconds. */
export interface Footprint {
  /** When the first call was sent. */
  readonly began: number;
  readonly taken: number;
  readonly launches: readonly Launch[];
  /** The dynamically reserved amount of each resource. */
  readonly reserved: Readonly<Record<string, number>>;
  readonly volumes: number;
  /** The number of volumes that were destroyed after a task had used them. */
  readonly erasedVolumes: number;
  /** When the framework last asked to change a reservation or a volume, or 0. */
  readonly lastOperation: number;
  readonly heldOffers: readonly HeldOffer[];
  /** The longest time for which the framework kept an offer that it then answered. */
  readonly slowestAnswer: number;
}

/** An offer whose resources Mesos still keeps from everyone else. */
export interface HeldOffer {
  readonly id: string;
  readonly age: number;
  /** How long ago the framework sent an answer, which Mesos evidently has not got. */
  readonly answered?: number;
}

/**
 * @param messages the calls and events of the test's frameworks, and the answers to their KILL calls
 * @param taken when the leading master was asked for its state
 * @param drilled when the test was told that the drill is over, if it has been
 */
export function footprintOf(
  messages: readonly Message[],
  state: OperatorState,
  taken: number,
  drilled = Infinity,
  fault?: StepFault,
): Footprint {
  // The state would contradict what came after it.
  const known = afterFault(messages, fault).filter(({ at }) => Date.parse(at) <= taken);
  const resources = (state.get_agents?.agents ?? []).flatMap(({ total_resources = [] }) => total_resources);
  const reserved = new Map<string, number>();
  for (const one of resources.filter(isDynamicallyReserved))
    reserved.set(one.name, Math.round(((reserved.get(one.name) ?? 0) + amountOf(one)) * 1000) / 1000);
  const operation = known.findLast((message) =>
    operationsIn(message).some((one) => !textAt(one, "type").startsWith("LAUNCH")),
  );
  return {
    began: known[0] === undefined ? taken : Date.parse(known[0].at),
    taken,
    launches: launchesOf(known, state, drilled, fault),
    reserved: Object.fromEntries(reserved),
    volumes: resources.filter(({ disk }) => disk?.persistence !== undefined).length,
    erasedVolumes: erasedVolumes(known.filter((one) => one.kind === "event" || hasArrived(one))),
    lastOperation: operation === undefined ? 0 : Date.parse(operation.at),
    ...offersOf(known, state, taken),
  };
}

function isDynamicallyReserved({ reservation, reservations = [] }: OperatorResource): boolean {
  return reservation !== undefined || reservations.some(({ type }) => type === "DYNAMIC");
}

function amountOf({ scalar, ranges, set }: OperatorResource): number {
  const inRanges = ranges?.range?.reduce((sum, { begin, end }) => sum + (end - begin) + 1, 0);
  return scalar?.value ?? inRanges ?? set?.item?.length ?? 0;
}

/** The state cannot show this, because an empty volume may have taken the place and even the id of the old one. */
function erasedVolumes(messages: readonly Message[]): number {
  const idsIn = (resources: readonly Json[]): string[] =>
    resources.map((one) => textAt(one, "disk", "persistence", "id")).filter((id) => id !== "");
  const volumesOfTask = new Map<string, string[]>();
  const used = new Set<string>();
  let erased = 0;
  for (const message of messages) {
    const destroyed = idsIn(operationsIn(message).flatMap((one) => listAt(one, "destroy", "volumes")));
    erased += destroyed.filter((id) => used.delete(id)).length;
    for (const { id, info } of launchedIn(message))
      volumesOfTask.set(id, idsIn([...listAt(info, "resources"), ...listAt(info, "executor", "resources")]));
    const status = statusIn(message);
    if (status?.state === "TASK_RUNNING") for (const id of volumesOfTask.get(status.task) ?? []) used.add(id);
  }
  return erased;
}

function offersOf(
  messages: readonly Message[],
  state: OperatorState,
  taken: number,
): Pick<Footprint, "heldOffers" | "slowestAnswer"> {
  const made = new Map<string, number>();
  const answered = new Map<string, number>();
  let slowestAnswer = 0;
  for (const message of messages)
    for (const id of offersIn(message)) {
      const at = Date.parse(message.at);
      if (message.type === "OFFERS") made.set(id, at);
      else if (message.kind === "call") {
        answered.set(id, at);
        slowestAnswer = Math.max(slowestAnswer, at - (made.get(id) ?? at));
      }
    }
  const outstanding = (state.get_frameworks?.frameworks ?? []).flatMap(({ offers = [] }) => offers);
  const heldOffers = outstanding.flatMap(({ id: { value: id } }) => {
    const since = made.get(id);
    const answer = answered.get(id);
    if (since === undefined) return [];
    return { id, age: taken - since, ...(answer === undefined ? {} : { answered: taken - answer }) };
  });
  return { heldOffers, slowestAnswer };
}
