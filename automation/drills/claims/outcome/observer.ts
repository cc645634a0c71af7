import { withHosts } from "../../../../core/connection/host-links";
import type { ReadinessPlan } from "../../../../core/model/plan";
import { leaderState } from "../../../../core/observation/ask";
import type { Message } from "../../../observation/exchange/message";
import type { Recording } from "../../../observation/exchange/recording";
import { isOfTest } from "../steps";
import type { StepFault } from "./fault";
import { type Footprint, footprintOf } from "./footprint";

/** Gathers the facts of the claim `outcome`, in the same way for a baseline and a step. */
export interface Observer extends Disposable {
  /** The calls and events of the test's frameworks so far, and the answers to KILL. No secrets are hidden in them. */
  readonly messages: () => Promise<readonly Message[]>;
  /** The same without waiting for the recorder, which is enough right after a footprint. */
  readonly seen: readonly Message[];
  /** Why the record is incomplete, if it is. */
  readonly gap: () => string | undefined;
  /**
   * Returns undefined if no leading master answers.
   * @param drilled when the test was told that the drill is over, if it has been
   */
  readonly footprint: (drilled?: number, fault?: StepFault) => Promise<Footprint | undefined>;
}

export function observerOf(recording: Recording, plan: ReadinessPlan, signal: AbortSignal): Observer {
  const all: Message[] = [];
  const listening = recording.listen((line) => {
    if (line.kind === "gap" || !isOfTest(line)) return;
    if (line.kind === "call" || line.kind === "event" || line.type === "KILL") all.push(line);
  });
  const messages = (): Promise<Message[]> => recording.catchUp().then(() => all);
  return {
    messages,
    seen: all,
    gap: () => recording.gaps.find(({ minor }) => minor !== true)?.text,
    footprint: async (drilled, fault) => {
      const taken = Date.now();
      const { value: state } = await withHosts(plan.hosts, (links) => leaderState(plan, links, signal));
      await recording.catchUp();
      return state && footprintOf(all, state, taken, drilled, fault);
    },
    [Symbol.dispose]: () => listening[Symbol.dispose](),
  };
}
