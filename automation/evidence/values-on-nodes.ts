import { postAsUser } from "../../engine/authorized-get";
import { type HostLinks, withHosts } from "../../engine/hosts";
import type { SecretFilter } from "../../plan/hidden/filter";
import { hideInJson } from "../../plan/hidden/in-json";
import type { ClusterPlan } from "../../plan/types";
import { queryNode, queryTarget } from "../../readiness/ask";
import type { NodeObservation } from "../../readiness/observation";
import { observe } from "../../readiness/observe";

/** Teaches a filter the values that masters and agents still know, in place of a record. Never rejects. */
export async function learnFromNodes(
  { readiness }: ClusterPlan,
  filter: SecretFilter,
  signal?: AbortSignal,
): Promise<void> {
  const nodes = readiness.nodes.filter(({ role }) => role === "master" || role === "agent");
  const work = async (links: HostLinks): Promise<void> => {
    const seen = await observe({ ...readiness, nodes }, links, signal, ["master", "agent"]);
    await Promise.allSettled(seen.map(async (one) => hideInJson(await stateOf(one, links, signal), filter)));
  };
  await withHosts(readiness.hosts, work, signal).catch(() => undefined);
}

/** An agent copies a task's variables and URIs to the executor that it makes for it, but /state leaves them out. */
async function stateOf(seen: NodeObservation, links: HostLinks, signal?: AbortSignal): Promise<unknown> {
  const agent = seen.node.role === "agent" ? await queryTarget(seen, links) : undefined;
  const answer = agent && (await postAsUser(agent, "/api/v1", { type: "GET_STATE" }, signal));
  return answer?.status === 200 ? (JSON.parse(answer.body) as unknown) : queryNode(seen, "/state", links);
}
