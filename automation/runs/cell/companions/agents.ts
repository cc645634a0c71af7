import { askEach, askNode } from "../../../../core/observation/ask";
import { located } from "../../../../core/records/host-record";
import type { Json } from "../../../observation/exchange/message";
import { warningsWith } from "../../../report/warnings";
import { AgentCensus } from "../../test/agent-census";
import type { Cell } from "../cell";
import type { Companion } from "./companion";

/** Asks the masters for their agents and tasks: before the test, after it, and whenever the exchange shows a new agent. */
export function agentsTakingPart({ plan, recording, signal }: Cell): Companion {
  const { readiness, network } = located(plan);
  const census = new AgentCensus({ readiness, network });
  const masters = readiness.nodes.filter(({ role }) => role === "master");
  /** Resolves to the reason if no master answered. A standby answers with a redirect. */
  const look = async (isBefore = false): Promise<string | undefined> => {
    const answers = await askEach(
      readiness,
      masters,
      (seen, links) => askNode<Json>(seen, "/state", links, signal),
      signal,
    );
    for (const { value } of answers) if (value !== undefined) census.addState(value, isBefore);
    return answers.every(({ value }) => value === undefined) ? answers[0]?.failure : undefined;
  };
  // Ask at once, while the recorder is still starting.
  let looking = look(true);
  let listening: Disposable | undefined;
  let failure: string | undefined;
  return {
    async start() {
      await looking;
      listening = recording?.listen((message) => {
        if (message.kind !== "gap" && census.addMessage(message)) looking = looking.then(() => look());
      });
    },
    async afterCommand() {
      if (!signal.aborted) failure = await look();
    },
    async end() {
      listening?.[Symbol.dispose]();
      await looking;
      const gap =
        recording === undefined && failure !== undefined
          ? `${failure}, so the report may lack agents and their tasks`
          : undefined;
      return { agents: census.agents(), warnings: warningsWith("unanswered-node", gap) };
    },
  };
}
