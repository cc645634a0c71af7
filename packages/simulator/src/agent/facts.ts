import type { HttpReply } from "../http/message";
import type { Received } from "../libprocess/message";
import type { LoggingLevel } from "../logging-level";
import type { Acls } from "../security/acls";
import type { JudgedExecutorCall } from "./executors/executor-api";
import type { AgentState } from "./model";
import type { NestedContainers } from "./containers/nested";
import type { AgentSurroundings } from "./views/views";

/** What the routes see of the running agent. */
export interface AgentFacts {
  readonly state: AgentState;
  readonly around: AgentSurroundings;
  readonly now: number;
  readonly logging: LoggingLevel;
  readonly nested: NestedContainers;
  /** Absent where everybody may do everything. */
  readonly acls?: Acls | undefined;
  /** Carries out a call of `/api/v1/executor` that was found valid. */
  readonly execute: (call: Exclude<JudgedExecutorCall, { kind: "refused" }>) => HttpReply;
  /** Takes a message of a libprocess peer. */
  readonly fromPeer: (received: Received) => void;
}
