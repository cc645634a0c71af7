import type { HostLinks } from "../../../core/connection/host-links";
import type { SecretFilter } from "../../../core/redaction/filter";
import { redactJson } from "../../../core/redaction/in-json";
import type { ClusterPlan } from "../../../core/model/plan";
import { type NodeAnswer, askEach, askNode } from "../../../core/observation/ask";
import type { NodeObservation } from "../../../core/observation/observation";

/**
 * Teaches a filter the values that masters and agents still know, in place of a record. Never rejects.
 * @returns a warning if any node's values are missing
 */
export async function learnFromNodes(
  { readiness }: ClusterPlan,
  filter: SecretFilter,
  signal?: AbortSignal,
): Promise<string[]> {
  const nodes = readiness.nodes.filter(({ role }) => role === "master" || role === "agent");
  const answers = await askEach(readiness, nodes, (seen, links) => stateOf(seen, links, signal), signal);
  for (const { value } of answers) redactJson(value, filter);
  // Only the leading master has a state to show.
  const hasMasterState = answers.some(({ node, failure }) => node.role === "master" && failure === undefined);
  const failures = answers.flatMap(({ node, failure = [] }) =>
    node.role === "master" && hasMasterState ? [] : failure,
  );
  return failures.length === 0 ? [] : [`tasks' values may not be hidden: ${failures.join("; ")}`];
}

/** An agent copies a task's variables and URIs to the executor that it makes for it, but /state leaves them out. */
async function stateOf(
  seen: NodeObservation,
  links: HostLinks,
  signal?: AbortSignal,
): Promise<NodeAnswer<unknown>> {
  const full = seen.node.role === "agent" ? await askNode(seen, "GET_STATE", links, signal) : undefined;
  return full?.value === undefined ? askNode(seen, "/state", links) : full;
}
