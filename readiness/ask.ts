import type { ReadinessPlan } from "../plan/types";
import { type Asked, getAsUser } from "../engine/authorized-get";
import { type HostLinks, linkOf, withHosts } from "../engine/hosts";
import { judge } from "./judge";
import type { NodeObservation } from "./observation";
import { observe } from "./observe";

/** Fetches JSON from a node. Returns undefined if the node is missing or the status is not 200. */
export async function queryNode(
  seen: NodeObservation | undefined,
  path: string,
  links: HostLinks,
): Promise<unknown> {
  const asked = await queryTarget(seen, links);
  if (asked === undefined) return undefined;
  const { status, body } = await getAsUser(asked, path);
  return status === 200 ? (JSON.parse(body) as unknown) : undefined;
}

/**
 * Looks up how to send requests to a node. Returns undefined if the node has no container or is unreachable.
 */
export async function queryTarget(
  seen: NodeObservation | undefined,
  links: HostLinks,
): Promise<Asked | undefined> {
  if (seen?.container === undefined) return undefined;
  const { node, container } = seen;
  const link = linkOf(links, node.host);
  const route = await link.route(node, container);
  return route && { route, node, engine: link.engine };
}

/** Fetches JSON from the leading master. Returns undefined if there is no leader. */
export function queryLeader(plan: ReadinessPlan, path: string): Promise<unknown> {
  return withHosts(plan.hosts, async (links) => {
    const seen = await observe(plan, links);
    const { leader } = judge(seen);
    return queryNode(
      seen.find(({ node }) => node.key === leader?.key),
      path,
      links,
    );
  });
}
