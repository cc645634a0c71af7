import type { HttpReply, HttpRequest, RequestHead } from "../http/message";
import type { LoggingLevel } from "../logging-level";
import type { Received } from "../libprocess/message";
import type { AgentMessage } from "../protocol";
import type { Codec } from "../wire/codec";
import type { MasterVitals } from "./views/metrics";
import type { MasterState } from "./model";
import type { Step } from "./step";
import type { Surroundings } from "./views/views";
import type { Sight } from "../security/sight";

/** What the routes see of the running master. */
export interface MasterFacts {
  readonly state: MasterState;
  readonly around: Surroundings;
  readonly vitals: MasterVitals;
  /** It leads and has recovered the registry. */
  readonly ready: boolean;
  readonly logging: LoggingLevel;
  /** Takes what an agent says, with the headers that tell whether it said so before. */
  readonly fromAgent: (message: AgentMessage, headers: RequestHead["headers"]) => void;
  /** Takes what a driver says. */
  readonly fromDriver: (message: Received) => void;
  /** Answers `/api/v1/scheduler`. */
  readonly schedule: (request: HttpRequest) => HttpReply;
  /** Answers SUBSCRIBE of the operator API, in the encoding asked for. */
  readonly watch: (codec: Codec, principal: string | undefined) => HttpReply;
  /** Has an operator change something, as a step of the state machine. */
  readonly operate: <T>(change: (step: Step) => T) => T;
}

/** What answers to calls see: the master, and whom the call comes from. */
export interface CallFacts extends MasterFacts {
  readonly principal: string | undefined;
  /** What the caller may see. */
  readonly sight: Sight;
}
