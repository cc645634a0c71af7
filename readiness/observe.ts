import { STATUS_CODES } from "node:http";
import type { ReadinessNode, ReadinessPlan, Role } from "../plan/types";
import { getAsUser, getFromNode, type Asked } from "../engine/authorized-get";
import { containerStates, type ContainerState } from "../engine/container-state";
import { unmetConditions } from "./services";
import { type HostLink, type HostLinks, linkOf } from "../engine/hosts";
import { queryMarathon } from "./marathon";
import type { NodeObservation } from "./observation";
import { isUserReady } from "./judge-user";

/** The endpoint that shows which master leads and which agents are registered. */
const METRICS = "/metrics/snapshot";

/**
 * Inspects every container and queries every master and agent, on all hosts in parallel. Results are in plan
 * order.
 * @param unasked roles whose containers are inspected, but not queried
 */
export async function observe(
  plan: ReadinessPlan,
  links: HostLinks,
  signal?: AbortSignal,
  unasked: readonly Role[] = [],
): Promise<NodeObservation[]> {
  const states = new Map(
    await Promise.all(
      plan.hosts.map(async ({ key }): Promise<[string, Map<string, ContainerState>]> => {
        const names = plan.nodes.filter(({ host }) => host === key).map(({ container }) => container);
        return [key, await containerStates(names, { engine: linkOf(links, key).engine, signal })];
      }),
    ),
  );
  return Promise.all(
    plan.nodes.map((node) =>
      observeNode(node, linkOf(links, node.host), states.get(node.host)?.get(node.container), unasked),
    ),
  );
}

/** Queries one node, if its container is running. */
export async function observeNode(
  node: ReadinessNode,
  link: HostLink,
  container: ContainerState | undefined,
  unasked: readonly Role[],
): Promise<NodeObservation> {
  const silent = { node, container, healthy: false, metrics: {}, version: undefined, unmet: [] };
  if (node.role === "user") return { ...silent, healthy: isUserReady(node, container), error: undefined };
  if (container?.status !== "running" || unasked.includes(node.role)) return { ...silent, error: undefined };
  if (node.role === "zookeeper" || node.role === "docker-proxy")
    return { ...silent, healthy: true, error: undefined };
  if (node.role === "mesos-dns" || node.role === "load-balancer") {
    const unmet = await unmetConditions(node, link, container);
    return { ...silent, healthy: unmet.length === 0, error: undefined, unmet };
  }
  try {
    const route = await link.route(node, container);
    if (route === undefined) return { ...silent, error: `port ${node.port} is not published` };
    if (node.role === "marathon") return { ...silent, ...(await queryMarathon(route)) };
    // Query /health first, so that a node that is not listening yet costs only one connection.
    const to = { route, node, engine: link.engine };
    const health = await getFromNode(to, "/health");
    const error = health.status === 200 ? undefined : `/health answers ${describe(health.status)}`;
    // Do not query the metrics until /health exists. At startup, Mesos exposes the metrics endpoint just before
    // authentication is ready, and crashes if a request arrives in between (process::initialize in
    // 3rdparty/libprocess/src/process.cpp).
    if (health.status === 404) return { ...silent, error };
    const [metrics, build] = await Promise.all([getAsUser(to, METRICS), reportedBuild(to)]);
    return {
      node,
      container,
      healthy: health.status === 200,
      metrics: metrics.status === 200 ? (JSON.parse(metrics.body) as Record<string, number>) : {},
      ...build,
      unmet: isAccessDenied(metrics.status)
        ? [`${node.key} shows ${METRICS} (${describe(metrics.status)})`]
        : [],
      error,
    };
  } catch (error) {
    return { ...silent, error: reason(error) };
  }
}

/** Whether an HTTP status means that the user's authentication settings block the readiness check. */
function isAccessDenied(status: number): boolean {
  return status === 401 || status === 403;
}

/**
 * Fetches a node's version, commit and build date. `/version` was added in Mesos 0.26. Older releases report them in
 * `/state.json`, which was removed in 1.8.
 */
export async function reportedBuild(
  to: Asked,
): Promise<Pick<NodeObservation, "version" | "commit" | "tag" | "built">> {
  const text = (value: unknown): string | undefined =>
    typeof value === "string" && value !== "" ? value : undefined;
  for (const path of ["/version", "/state.json"]) {
    const body = (await getJson(to, path)) as Readonly<Record<string, unknown>> | undefined;
    const { version, git_sha: commit, git_tag: tag, build_date: built } = body ?? {};
    if (typeof version === "string")
      return { version, commit: text(commit), tag: text(tag), built: text(built) };
  }
  return { version: undefined };
}

async function getJson(to: Asked, path: string): Promise<unknown> {
  const { status, body } = await getFromNode(to, path);
  return status === 200 ? (JSON.parse(body) as unknown) : undefined;
}

function describe(status: number): string {
  return `${status} ${STATUS_CODES[status] ?? ""}`.trim();
}

function reason(error: unknown): string {
  const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  if (!(cause instanceof Error)) return String(cause);
  return cause.name === "TimeoutError" ? "no answer in time" : cause.message;
}
