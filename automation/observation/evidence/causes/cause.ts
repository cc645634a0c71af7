import { hasArrived } from "../../exchange/delivery";
import type { Message } from "../../exchange/message";
import { shownId } from "../../../report/text";
import type { Evidence, FrameworkState, LogLine, NodeEvidence } from "../evidence";

/** A known cause of failure, and how to detect it. */
export interface Cause {
  /** The id appears in reports, so it must not change. */
  readonly id: string;
  readonly title: string;
  /** A reference to where this symptom is documented. */
  readonly source: string;
  /**
   * Describes the cause, with its remedy on a second line, or returns undefined if the evidence does not
   * match.
   */
  readonly find: (evidence: Evidence) => string | undefined;
}

/** Searches the nodes' logs for the first matching line, and returns the line and its node. */
export function firstLine(
  nodes: readonly NodeEvidence[],
  pattern: RegExp,
): { readonly node: NodeEvidence; readonly match: RegExpExecArray } | undefined {
  for (const node of nodes) {
    const match = firstMatch(node.log, pattern);
    if (match !== undefined) return { node, match };
  }
  return undefined;
}

export function firstMatch(lines: readonly LogLine[], pattern: RegExp): RegExpExecArray | undefined {
  for (const { text } of lines) {
    const match = pattern.exec(text);
    if (match !== null) return match;
  }
  return undefined;
}

/** Returns a suffix such as ` of Mesos 1.8.0`, or an empty string if the node has no version. */
export function versionSuffix({ version }: NodeEvidence): string {
  return version === undefined ? "" : ` of Mesos ${version}`;
}

export function nodesWithRole(evidence: Evidence, role: NodeEvidence["plan"]["role"]): NodeEvidence[] {
  return evidence.nodes.filter((node) => node.plan.role === role);
}

/**
 * Returns the test's failure message with the test names removed. A name such as "restarts a task that failed"
 * could otherwise be mistaken for an error.
 */
export function failureMessageOf(test: Evidence["test"]): string | undefined {
  return test?.outcome?.complaint ?? test?.outcome?.message;
}

/** Whether the test timed out, or says that it gave up waiting. */
export function gaveUpWaiting({ test }: Evidence): boolean {
  const signs = /timed?[ -]?out|deadline|\bwait(?:ed|ing)\b|(?<!FAILED )\bin \d+ ?m?s\b/i;
  return test?.outcome?.timedOut === true || signs.test(complaintOf(test));
}

/**
 * Whether the test's failure is about offers or resources. Having no tasks does not show that a framework wanted an
 * offer: an idle one has none either, and declines, filters or suppresses its offers.
 */
export function wantedOffers({ test }: Evidence): boolean {
  return /(?<![\w/.-])(?:offer(?:s|ed)?|resources)(?![\w/-])/i.test(complaintOf(test));
}

/** The rest of a test's output does not count, because a healthy framework logs offers and timeouts too. */
function complaintOf(test: Evidence["test"]): string {
  if (test?.outcome?.code === 0 && !test.outcome.timedOut) return "";
  return failureMessageOf(test) ?? test?.lines.at(-1)?.text ?? "";
}

/** Whether the same test has passed on the same agents, as the baselines of a drill at a message have. */
export function hadSameOffersWithoutFault({ test }: Evidence): boolean {
  return test?.drill?.claims?.some(({ id }) => id === "outcome") === true;
}

/** Returns the active and completed frameworks that any of the masters report. */
export function frameworksOf(evidence: Evidence): FrameworkState[] {
  return nodesWithRole(evidence, "master").flatMap(({ state }) => [
    ...(state?.frameworks ?? []),
    ...(state?.completed_frameworks ?? []),
  ]);
}

export function hasTasks({ tasks = [], completed_tasks: completed = [] }: FrameworkState): boolean {
  return tasks.length + completed.length > 0;
}

export function frameworkName({ name = "" }: Pick<FrameworkState, "name">): string {
  return name === "" ? "without a name" : shownId(name);
}

/** The recorded messages that arrived. They do not show that no other did. */
export function messagesOf({ exchange }: Evidence): readonly Message[] {
  return exchange?.messages.filter(hasArrived) ?? [];
}

/** The messages that arrived, or undefined if any may be missing. */
export function completeExchange(evidence: Evidence): readonly Message[] | undefined {
  return everythingSent(evidence)?.filter(hasArrived);
}

/** The same with the messages that were lost. They show what a framework tried to do. */
export function everythingSent({ exchange }: Evidence): readonly Message[] | undefined {
  return exchange?.gaps.every(({ minor }) => minor === true) === true ? exchange.messages : undefined;
}

/** Says how to correct `LIBPROCESS_IP`, if the libmesos scheduler that announces `address` is in a container of the user's. */
export function libprocessRemedy(evidence: Evidence, address: string): string | undefined {
  const [ip = ""] = address.split(":");
  const { plan } =
    nodesWithRole(evidence, "user").find(
      ({ env, log }) =>
        ["LIBPROCESS_IP", "LIBPROCESS_ADVERTISE_IP"].some((name) => env.includes(`${name}=${ip}`)) ||
        firstMatch(log, /driver bound to loopback interface/) !== undefined,
    ) ?? {};
  return (
    plan &&
    `leave the LIBPROCESS_ variables to us: check containers.${plan.key}.environment and its entrypoint`
  );
}
