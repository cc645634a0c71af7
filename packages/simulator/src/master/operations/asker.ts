import type { FrameworkInfo } from "../../wire/messages";
import type { Agent } from "../model";

/** Who asks for an operation, and where. */
export interface Asker {
  readonly tag: string;
  readonly agent: Agent;
  readonly principal: string | undefined;
  /** A framework, and the role that the resources were offered to; an operator where there is none. */
  readonly framework?: { readonly id: string; readonly info: FrameworkInfo; readonly role: string };
}
