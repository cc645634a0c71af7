import type { AgentMessage } from "../protocol";
import type { FrameworkInfo, SchedulerCall } from "../wire/messages";
import type { DriverMessage } from "./drivers/driver-calls";
import type { SubscribeOptions } from "./frameworks";
import type { Registry } from "./registry-form";

/** What happens to a master. */
export type MasterEvent =
  /** It leads, and knows what the registry held. */
  | { readonly kind: "recovered"; readonly registry: Registry }
  | { readonly kind: "agent"; readonly message: AgentMessage }
  /** The link to an agent broke. */
  | { readonly kind: "exited"; readonly agentId: string }
  | {
      readonly kind: "subscribe";
      readonly connection: string;
      readonly framework: FrameworkInfo;
      readonly options?: SubscribeOptions;
    }
  /** A message that a driver sent, from its pid. */
  | { readonly kind: "driver"; readonly from: string; readonly message: DriverMessage }
  /** The event stream of a framework or an operator, or the link to a driver broke. */
  | { readonly kind: "disconnected"; readonly connection: string }
  /** A call that was found valid, of a framework that is subscribed. */
  | { readonly kind: "call"; readonly frameworkId: string; readonly call: SchedulerCall }
  /** Something is due: see `nextDue` in machine.ts. */
  | { readonly kind: "tick" };
