import type { MasterMessage } from "../protocol";
import type { JsonObject } from "../wire/json";
import { registryOf, type Registry } from "./registry-form";
import { frameworkKey, type Agent, type Framework, type MasterState } from "./model";

/** What the state machine wants done. */
export type Effect =
  | { readonly kind: "event"; readonly connection: string; readonly event: JsonObject }
  | { readonly kind: "close"; readonly connection: string }
  | { readonly kind: "link-driver"; readonly pid: string }
  /** A libprocess message, to whoever it is. */
  | { readonly kind: "send"; readonly pid: string; readonly type: string; readonly message: JsonObject }
  | { readonly kind: "link"; readonly agentId: string; readonly ip: string; readonly port: number }
  | { readonly kind: "unlink"; readonly agentId: string }
  | { readonly kind: "agent"; readonly agentId: string; readonly message: MasterMessage }
  | { readonly kind: "store"; readonly registry: Registry }
  | { readonly kind: "log"; readonly text: string };

/** Thousands of tasks that end together must not have thousands of allocations made. */
const MOMENT_MS = 50;

/** One step of the machine: the time it happens at, and what it wants done. */
export class Step {
  readonly effects: Effect[] = [];

  constructor(
    readonly state: MasterState,
    readonly now: number,
  ) {}

  log(text: string): void {
    this.effects.push({ kind: "log", text });
  }

  /** Sends an event where the framework is subscribed. */
  event(framework: Framework, event: JsonObject): void {
    if (framework.connection === undefined) return;
    this.effects.push({ kind: "event", connection: framework.connection, event });
    this.count(`${frameworkKey(framework)}events`);
    if (typeof event.type === "string")
      this.count(`${frameworkKey(framework)}events/${event.type.toLowerCase()}`);
  }

  /** Tells an agent, where it is connected. */
  tell(agent: Agent, message: MasterMessage): void {
    if (agent.connected) this.effects.push({ kind: "agent", agentId: agent.id, message });
  }

  /** Has the registry as it is now stored. */
  store(): void {
    this.effects.push({ kind: "store", registry: registryOf(this.state) });
  }

  count(key: string, more = 1): void {
    this.state.counters.set(key, (this.state.counters.get(key) ?? 0) + more);
  }

  /** Has offers made at once. */
  allocateNow(): void {
    this.state.allocateAt = this.now;
  }

  /** Has offers made soon: one time for all that happens within a moment. */
  allocateSoon(): void {
    const { state, now } = this;
    state.allocateAt = Math.min(state.allocateAt, Math.max(now, state.allocatedAt + MOMENT_MS));
  }
}
