// Mesos answers 200 and silently leaves out what its ACLs hide, so an empty list proves nothing by itself. Its metrics
// are never filtered, so a list is complete if it has as many entries as they count.
import type { HostLinks } from "../../../core/connection/host-links";
import type { HttpAnswer } from "../../../core/engine/http-get";
import { PreconditionError } from "../../../core/base/errors";
import type { ReadinessPlan } from "../../../core/model/plan";
import { queryTarget, send } from "../../../core/observation/ask";
import { judge } from "../../../core/readiness/judge";
import type { NodeObservation } from "../../../core/observation/observation";
import { observe } from "../../../core/observation/observe";
import { type Counts, deniedText, type Endpoint, hiddenText, listedIn, shortfall } from "./unlisted";
import { reportsRecovery } from "./judge";

/** A node's answer to a request for its state. */
export interface StateAnswer {
  /** The HTTP status, if the node failed the request. */
  readonly status?: number;
  readonly state?: unknown;
  /** If the node hides anything from us, a description and the remedy. */
  readonly hidden?: string;
}

type Query = (endpoint: Endpoint | "/metrics/snapshot") => Promise<HttpAnswer>;

/** A metrics snapshot is not atomic, so a shortfall counts only once it has shown this many times. */
const shortfallsNeeded = 3;
/** Limits the comparisons on a node whose tasks keep changing. */
const maxRounds = 8;
/** How many times to query the nodes if one of them does not answer. */
const attempts = 3;

/**
 * Checks that the leading master and the agents show everything that the claims read. A node that never answers is
 * left to the claims, which report it.
 * @throws PreconditionError if ACLs or authentication hide frameworks or tasks
 */
export async function requireFullView(
  plan: ReadinessPlan,
  links: HostLinks,
  signal: AbortSignal,
): Promise<void> {
  if (!reportsRecovery(plan.nodes)) return;
  const nodes = plan.nodes.filter(({ role }) => role === "master" || role === "agent");
  for (let attempt = 1; attempt <= attempts; attempt++) {
    const seen = await observe({ ...plan, nodes }, links, signal);
    const { leader } = judge(seen);
    const answers = await Promise.all(
      seen
        .filter(({ node }) => node === leader || node.role === "agent")
        .map((one) => queryState(one, "GET_STATE", links)),
    );
    const [hidden] = answers.flatMap((answer) => answer.hidden ?? []);
    if (hidden !== undefined) throw new PreconditionError(hidden);
    if (leader !== undefined && answers.every(({ state }) => state !== undefined)) return;
  }
}

/** Fetches the state of a node that has just been observed. The answer is empty if the node does not respond. */
export async function queryState(
  seen: NodeObservation,
  endpoint: Endpoint,
  links: HostLinks,
): Promise<StateAnswer> {
  // Without its metrics, any list would look complete.
  if (Object.keys(seen.metrics).length === 0) return {};
  try {
    const asked = await queryTarget(seen, links);
    return asked === undefined ? {} : await checkedState(seen, endpoint, (request) => send(asked, request));
  } catch {
    return {};
  }
}

/** Fetches a node's state, and compares it with the metrics from just before and just after. */
async function checkedState(
  { node, metrics }: Pick<NodeObservation, "node" | "metrics">,
  endpoint: Endpoint,
  query: Query,
): Promise<StateAnswer> {
  let before = metrics;
  let shortfalls = 0;
  for (let round = 1; ; round++) {
    const { status, body } = await query(endpoint);
    if (status === 401 || status === 403) return { hidden: deniedText(node, endpoint, status) };
    if (status !== 200) return { status };
    const state = JSON.parse(body) as unknown;
    const listed = listedIn(endpoint, state);
    // Most answers are complete, and need no second snapshot.
    if (isNone(shortfall(node.role, before, listed, before))) return { state };
    const snapshot = await query("/metrics/snapshot");
    if (snapshot.status !== 200) return {};
    const after = JSON.parse(snapshot.body) as NodeObservation["metrics"];
    const missing = shortfall(node.role, before, listed, after);
    // A change between the snapshots can mask a hidden entry, so compare again even if nothing is missing for certain.
    if (!isNone(missing)) shortfalls++;
    if (shortfalls === shortfallsNeeded) return { state, hidden: hiddenText(node, endpoint, missing) };
    if (round === maxRounds) return { state };
    before = after;
  }
}

function isNone({ frameworks, tasks }: Counts): boolean {
  return frameworks === 0 && tasks === 0;
}
