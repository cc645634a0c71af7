import { durationSeconds } from "./flags/flag-values";

/** The timeout and retry count that the master uses to ping agents if the cluster sets `timings: fast`. */
export const fastPings = { timeout: "1secs", count: "4" } as const;

/** A master's health check of its agents, in seconds. */
export interface AgentPings {
  readonly interval: number;
  /** How long the master waits for an unresponsive agent before it considers the agent lost. */
  readonly timeout: number;
  /**
   * How long an agent can be down without any risk. After that it may miss its last ping, and then the master gives it
   * up even if it has registered again.
   */
  readonly safeAbsence: number;
}

/** Docker's times leave out the end of an agent's process, and its start. */
const unmeasuredSeconds = 5;

/**
 * The defaults are the same in all releases. Source: SlaveObserver in apache/mesos src/master/master.cpp, and
 * src/master/constants.hpp.
 * @param flag returns the value of a master's flag, if it is set
 */
export function agentPings(flag: (name: string) => string | undefined, fast = false): AgentPings {
  const usual = fast ? fastPings : { timeout: "15secs", count: "5" };
  const interval =
    durationSeconds(flag("agent_ping_timeout") ?? flag("slave_ping_timeout") ?? usual.timeout) ?? 0;
  const count = Number(flag("max_agent_ping_timeouts") ?? flag("max_slave_ping_timeouts") ?? usual.count);
  return { interval, timeout: interval * count, safeAbsence: interval * (count - 1) };
}

/** Returns for how many seconds the master may still give up an agent that is active again after `absence` seconds. */
export function secondsInDoubt({ interval, timeout, safeAbsence }: AgentPings, absence: number): number {
  return absence + unmeasuredSeconds > safeAbsence && absence < timeout + interval ? interval : 0;
}
