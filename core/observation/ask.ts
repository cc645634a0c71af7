// The client for a running cluster's masters and agents. A node that could not be asked yields a failure that says
// why, so that no caller can mistake it for a node with nothing to list.
import { type Asked, getAsUser, postAsUser } from "../connection/authorized-get";
import { type HostLinks, linkOf, withHosts } from "../connection/host-links";
import type { HttpAnswer } from "../engine/http-get";
import type { ReadinessNode, ReadinessPlan } from "../model/plan";
import { leaderAmong, type NodeObservation } from "./observation";
import { describeStatus, failureReason, observe, observeContainers } from "./observe";
import type { OperatorState } from "./operator-state";

/** A path to GET, or a call of the v1 operator API. */
export type NodeRequest = `/${string}` | "GET_STATE" | "GET_MASTER";

/** A node's JSON response, or the reason why there is none. */
export type NodeAnswer<T> =
  | { readonly value: T; readonly failure?: undefined }
  | { readonly value?: undefined; readonly failure: string };

/** Mesos has had `/state` since 0.25, and `/version` since 0.26. */
const olderPaths: Readonly<Record<string, string>> = { "/state": "/state.json", "/version": "/state.json" };

/** Observes the masters, and returns the leader. Undefined unless exactly one master leads. */
export async function findLeader(
  plan: ReadinessPlan,
  links: HostLinks,
  signal?: AbortSignal,
): Promise<NodeObservation | undefined> {
  return leaderAmong(await observe(mastersOf(plan), links, signal));
}

/**
 * Fetches JSON from the leading master. Returns undefined if there is no leader.
 * @throws if the leader does not answer
 */
export function queryLeader(plan: ReadinessPlan, request: NodeRequest): Promise<unknown> {
  return withHosts(plan.hosts, async (links) => {
    const leader = await findLeader(plan, links);
    if (leader === undefined) return undefined;
    const { value, failure } = await askNode(leader, request, links);
    if (failure !== undefined) throw new Error(failure);
    return value;
  });
}

/**
 * Fetches the leading master's state. A standby answers with a redirect, so asking all masters finds the leader
 * without the wait for their metrics.
 */
export async function leaderState(
  plan: ReadinessPlan,
  links: HostLinks,
  signal?: AbortSignal,
): Promise<NodeAnswer<OperatorState>> {
  const answers = await observeContainers(mastersOf(plan), links, signal).then(
    (masters) => Promise.all(masters.map((one) => askNode<OperatorState>(one, "GET_STATE", links, signal))),
    (error: unknown) => [{ failure: failureReason(error) }],
  );
  const answered = answers.find(({ failure }) => failure === undefined);
  return answered ?? { failure: answers.map(({ failure }) => failure).join("; ") };
}

/** Asks several nodes at once, each host over its own connection. Results are in the order of `nodes`. Never rejects. */
export async function askEach<T>(
  plan: ReadinessPlan,
  nodes: readonly ReadinessNode[],
  question: (seen: NodeObservation, links: HostLinks) => Promise<NodeAnswer<T>>,
  signal?: AbortSignal,
): Promise<(NodeAnswer<T> & { readonly node: ReadinessNode })[]> {
  const perHost = plan.hosts.map(async (host) => {
    const own = nodes.filter((node) => node.host === host.key);
    if (own.length === 0) return [];
    const askAll = async (links: HostLinks): Promise<(NodeAnswer<T> & { node: ReadinessNode })[]> => {
      const seen = await observeContainers({ ...plan, nodes: own }, links, signal);
      return Promise.all(seen.map(async (one) => ({ node: one.node, ...(await question(one, links)) })));
    };
    return withHosts([host], askAll, signal).catch((error: unknown) =>
      own.map((node) => ({ node, ...unreachable(node, error) })),
    );
  });
  const answers = (await Promise.all(perHost)).flat();
  return answers.toSorted((a, b) => nodes.indexOf(a.node) - nodes.indexOf(b.node));
}

/** Sends a request to a node that has just been observed. Never rejects. */
export async function askNode<T>(
  seen: NodeObservation,
  request: NodeRequest,
  links: HostLinks,
  signal?: AbortSignal,
): Promise<NodeAnswer<T>> {
  const { node, container } = seen;
  if (container?.status !== "running")
    return unreachable(node, `its container is ${container?.status ?? "missing"}`);
  try {
    const to = await queryTarget(seen, links);
    if (to === undefined) return unreachable(node, `port ${node.port} is not published`);
    const response = await send(to, request, signal);
    if (response.status === 200) return { value: parseResponse(request, response) as T };
    return { failure: `${node.key} answered ${request} with ${describeStatus(response.status)}` };
  } catch (error) {
    return unreachable(node, error);
  }
}

/** Looks up how to send requests to a node. Returns undefined if the node has no container or is unreachable. */
export async function queryTarget(
  { node, container }: NodeObservation,
  links: HostLinks,
): Promise<Asked | undefined> {
  if (container === undefined) return undefined;
  const link = linkOf(links, node.host);
  const route = await link.route(node, container);
  return route && { route, node, engine: link.engine };
}

/** Sends a request for a caller that needs the status, or polls one node. Rejects if there is no response. */
export async function send(to: Asked, request: NodeRequest, signal?: AbortSignal): Promise<HttpAnswer> {
  if (!request.startsWith("/")) return postAsUser(to, "/api/v1", { type: request }, signal);
  const response = await getAsUser(to, request);
  const older = olderPaths[request];
  return response.status === 404 && older !== undefined ? getAsUser(to, older) : response;
}

/** Parses a successful response. The operator API wraps its result in a field named after the call. */
export function parseResponse(request: NodeRequest, { body }: HttpAnswer): unknown {
  const content = JSON.parse(body) as Readonly<Record<string, unknown>>;
  return request.startsWith("/") ? content : (content[request.toLowerCase()] ?? {});
}

function mastersOf(plan: ReadinessPlan): ReadinessPlan {
  return { ...plan, nodes: plan.nodes.filter(({ role }) => role === "master") };
}

function unreachable({ key }: ReadinessNode, cause: unknown): { readonly failure: string } {
  return { failure: `${key} could not be asked (${failureReason(cause).split("\n", 1)[0] ?? ""})` };
}
