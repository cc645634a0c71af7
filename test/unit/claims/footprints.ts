import { type BaselineFacts, stepsIn } from "../../../automation/drills/claims/baseline-facts";
import { statusIn } from "../../../automation/observation/exchange/fields";
import type { StepFault } from "../../../automation/drills/claims/outcome/fault";
import { footprintOf } from "../../../automation/drills/claims/outcome/footprint";
import type { Message } from "../../../automation/observation/exchange/message";
import type { OperatorResource, OperatorState } from "../../../core/observation/operator-state";
import { exchangeOf, type Sent } from "./wire";

/** What a simulated master knows beyond the updates that it has sent. */
export interface Untold {
  /** States by task id, such as `RUNNING`, or `KILLED REASON_FRAMEWORK_REMOVED`. Null if it has forgotten the task. */
  readonly tasks?: Readonly<Record<string, string | null>>;
  readonly resources?: readonly OperatorResource[];
  readonly offers?: readonly string[];
}

export function stateAfter(messages: readonly Message[], untold: Untold = {}): OperatorState {
  const told = messages.flatMap((one) => statusIn(one) ?? []).filter(({ uuid }) => uuid !== "");
  const states = {
    ...Object.fromEntries(told.map(({ task, state }) => [task, state.slice(5)])),
    ...untold.tasks,
  };
  const framework_id = { value: messages.at(-1)?.framework ?? "" };
  const tasks = Object.entries(states).flatMap(([id, text]) => {
    const [state, reason = ""] = text?.split(" ") ?? [];
    return state
      ? { task_id: { value: id }, framework_id, state: `TASK_${state}`, statuses: [{ reason }] }
      : [];
  });
  const offers = (untold.offers ?? []).map((value) => ({ id: { value } }));
  return {
    get_tasks: { tasks },
    get_frameworks: { frameworks: [{ framework_info: { name: "web" }, offers }] },
    get_agents: { agents: [{ agent_info: {}, total_resources: untold.resources ?? [] }] },
  };
}

export interface Run extends Untold {
  readonly wire: readonly Sent[];
  /** The second at which the test is notified that the drill is over. */
  readonly drilled?: number;
  /** The second at which the test ends, by default five seconds later. */
  readonly ended?: number;
  readonly atEnd?: Untold;
}

export function observed(
  { wire, drilled = 20, ended = drilled + 5, atEnd, ...untold }: Run,
  faultIn?: (messages: readonly Message[]) => StepFault,
) {
  const { messages } = exchangeOf(
    0,
    wire.toSorted((a, b) => a.second - b.second),
  );
  const fault = faultIn?.(messages);
  const told = drilled * 1000;
  const early = messages.filter(({ at }) => Date.parse(at) <= told);
  return {
    messages,
    drilled: footprintOf(messages, stateAfter(early, untold), told, undefined, fault),
    ended: footprintOf(messages, stateAfter(messages, atEnd ?? untold), ended * 1000, told, fault),
  };
}

export function baselineFacts(wire: readonly Sent[]): BaselineFacts {
  const { messages, ...footprints } = observed({ wire });
  return { gap: undefined, footprints, ...stepsIn(messages, footprints.drilled.taken) };
}
