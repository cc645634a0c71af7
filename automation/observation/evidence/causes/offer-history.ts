// Follows each framework's offers through a record of the exchange.
import { isActive } from "../../../../core/observation/operator-state";
import { detailsOf, launchedIn, offersIn, statusIn } from "../../exchange/fields";
import { hasArrived } from "../../exchange/delivery";
import { type Json, jsonAt, listAt, type Message, textAt } from "../../exchange/message";
import { sum } from "../../../../core/base/collections";

/** A framework that first subscribed during the test, as it was at the end. Times are epoch milliseconds. */
export interface OfferHistory {
  name: string;
  roles: readonly string[];
  capabilities: readonly string[];
  readonly subscribed: number;
  /** When it last got an offer, answered one, or heard of a task. */
  lastActive: number;
  tornDown: number | undefined;
  /** By id. */
  readonly offers: Map<string, ReceivedOffer>;
  /** The resources of each task that it launched, by id. The list is empty once the task has ended. */
  readonly tasks: Map<string, readonly Json[]>;
  suppressed: readonly string[];
  /** Whether its latest REVIVE did not arrive. */
  isReviveLost: boolean;
}

export interface ReceivedOffer {
  readonly role: string;
  readonly resources: readonly Json[];
  isOpen: boolean;
  /** The filter with which the framework answered, unless it has revived the role since. */
  refusal?: { readonly seconds: number; readonly until: number } | undefined;
}

/** Returns the frameworks in the order in which they subscribed. */
export function offerHistories(messages: readonly Message[]): OfferHistory[] {
  const all = new Map<string | undefined, OfferHistory>();
  const subscriptions = new Map<string | number | undefined, Json | undefined>();
  for (const message of messages) {
    const { kind, type, id, pid, inReplyTo, framework, at } = message;
    if (kind !== "call" && kind !== "event") continue;
    if (type === "REVIVE") Object.assign(all.get(framework) ?? {}, { isReviveLost: !hasArrived(message) });
    if (!hasArrived(message)) continue;
    if (type === "SUBSCRIBE") subscriptions.set(pid ?? id, detailsOf(message));
    else if (type === "SUBSCRIBED") {
      const subscription = subscriptions.get(pid ?? inReplyTo);
      // A framework that comes with its id, as Marathon does after a failover, may have had offers before the record began.
      if (!all.has(framework) && textAt(subscription, "framework_info", "id", "value") === "")
        all.set(framework, newHistory(Date.parse(at)));
      configure(all.get(framework), subscription);
    } else follow(all.get(framework), message);
  }
  return [...all.values()];
}

/** Adds up one scalar resource. */
export function amountIn(resources: readonly Json[], name: string): number {
  const own = resources.filter((one) => textAt(one, "name") === name);
  return sum(own.map((one) => Number(jsonAt(one, "scalar", "value")) || 0));
}

function newHistory(at: number): OfferHistory {
  return {
    name: "",
    roles: [],
    capabilities: [],
    subscribed: at,
    lastActive: at,
    tornDown: undefined,
    offers: new Map(),
    tasks: new Map(),
    suppressed: [],
    isReviveLost: false,
  };
}

/** Applies a SUBSCRIBE or an UPDATE_FRAMEWORK. */
function configure(history: OfferHistory | undefined, details: Json | undefined): void {
  if (history === undefined) return;
  const info = jsonAt(details, "framework_info");
  history.name = textAt(info, "name");
  history.capabilities = listAt(info, "capabilities").map((one) => textAt(one, "type"));
  history.roles = history.capabilities.includes("MULTI_ROLE")
    ? textsAt(info, "roles")
    : [textAt(info, "role") || "*"];
  history.suppressed = textsAt(details, "suppressed_roles");
}

function follow(history: OfferHistory | undefined, message: Message): void {
  if (history === undefined) return;
  const at = Date.parse(message.at);
  const details = detailsOf(message);
  const { offers, tasks } = history;
  // A call that names no role is about all of them.
  const named = textsAt(details, "roles");
  const roles = named.length > 0 ? named : history.roles;
  switch (message.type) {
    case "OFFERS":
      history.lastActive = at;
      for (const offer of listAt(details, "offers")) {
        const role = textAt(offer, "allocation_info", "role") || (history.roles[0] ?? "*");
        offers.set(textAt(offer, "id", "value"), {
          role,
          resources: listAt(offer, "resources"),
          isOpen: true,
        });
      }
      return;
    case "ACCEPT":
    case "DECLINE":
    case "RESCIND": {
      history.lastActive = at;
      const seconds = Number(jsonAt(details, "filters", "refuse_seconds"));
      const refusal = seconds > 0 ? { seconds, until: at + seconds * 1000 } : undefined;
      for (const id of offersIn(message)) Object.assign(offers.get(id) ?? {}, { isOpen: false, refusal });
      for (const { id, info } of launchedIn(message))
        tasks.set(id, [...listAt(info, "resources"), ...listAt(info, "executor", "resources")]);
      return;
    }
    case "UPDATE": {
      const { task = "", state = "", uuid = "" } = statusIn(message) ?? {};
      // An answer to a reconciliation, which has no uuid, is no sign of progress.
      if (uuid !== "") history.lastActive = at;
      if (tasks.has(task) && !isActive(state)) tasks.set(task, []);
      return;
    }
    case "SUPPRESS":
      history.suppressed = [...history.suppressed, ...roles];
      return;
    case "REVIVE":
      history.suppressed = history.suppressed.filter((role) => !roles.includes(role));
      for (const offer of offers.values()) if (roles.includes(offer.role)) offer.refusal = undefined;
      return;
    case "UPDATE_FRAMEWORK":
      configure(history, details);
      return;
    case "TEARDOWN":
      history.tornDown ??= at;
  }
}

function textsAt(value: Json | undefined, field: string): string[] {
  return listAt(value, field).filter((one) => typeof one === "string");
}
