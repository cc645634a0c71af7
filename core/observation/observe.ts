import { STATUS_CODES } from "node:http";
import type { ReadinessNode, ReadinessPlan, Role } from "../model/plan";
import { getAsUser, getFromNode, type Asked } from "../connection/authorized-get";
import { containerStates, type ContainerState } from "../engine/container-state";
import { unmetConditions } from "./services";
import { type HostLink, type HostLinks, linkOf } from "../connection/host-links";
import { queryMarathon } from "./marathon";
import type { NodeObservation } from "./observation";
import { isUserReady } from "./judge-user";
import { isError } from "../base/errors";
import { quoteLines } from "../engine/container-log";
import { withoutLogNoise } from "../mesos/log-noise";
import { withoutStackTraces } from "./stack-traces";

type ReportedBuild = Pick<NodeObservation, "version" | "commit" | "tag" | "built">;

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
  const hosts = plan.hosts.filter(({ key }) => plan.nodes.some(({ host }) => host === key));
  const states = new Map(
    await Promise.all(
      hosts.map(async ({ key }): Promise<[string, Map<string, ContainerState>]> => {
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

/** Observes every node by querying Docker rather than the nodes themselves. */
export function observeContainers(
  plan: ReadinessPlan,
  links: HostLinks,
  signal?: AbortSignal,
): Promise<NodeObservation[]> {
  const everyRole = plan.nodes.map(({ role }) => role);
  return observe(plan, links, signal, everyRole);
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
  if (["zookeeper", "docker-proxy", "resolver"].includes(node.role))
    return { ...silent, healthy: true, error: undefined };
  if (node.role === "leader-proxy" || node.role === "mesos-dns" || node.role === "load-balancer") {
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
    const error = health.status === 200 ? undefined : `/health answers ${describeStatus(health.status)}`;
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
        ? [`${node.key} shows ${METRICS} (${describeStatus(metrics.status)})`]
        : [],
      error,
    };
  } catch (error) {
    return { ...silent, error: failureReason(error) };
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
async function reportedBuild(to: Asked): Promise<ReportedBuild> {
  for (const path of ["/version", "/state.json"]) {
    const build = buildIn(await getJson(to, path));
    if (build.version !== undefined) return build;
  }
  return { version: undefined };
}

/** Reads the build from a response to `/version` or `/state.json`. */
export function buildIn(body: unknown): ReportedBuild {
  const text = (value: unknown): string | undefined =>
    typeof value === "string" && value !== "" ? value : undefined;
  const { version, git_sha, git_tag, build_date } = (body ?? {}) as Readonly<Record<string, unknown>>;
  if (typeof version !== "string") return { version: undefined };
  return { version, commit: text(git_sha), tag: text(git_tag), built: text(build_date) };
}

async function getJson(to: Asked, path: string): Promise<unknown> {
  const { status, body } = await getFromNode(to, path);
  return status === 200 ? (JSON.parse(body) as unknown) : undefined;
}

export function describeStatus(status: number): string {
  return `${status} ${STATUS_CODES[status] ?? ""}`.trim();
}

export function failureReason(error: unknown): string {
  const cause = isError(error) && isError(error.cause) ? error.cause : error;
  if (!isError(cause)) return String(cause);
  return cause.name === "TimeoutError" ? "no answer in time" : cause.message;
}

/** How many log lines to read. This is enough to reach back past a Java stack trace with several causes. */
const linesRead = 500;

/** Returns the last lines of a node's log, without stack traces and other boilerplate. */
export async function logExcerpt(node: ReadinessNode, count: number, engine?: string): Promise<string[]> {
  const shorten = node.role === "user" ? withoutStackTraces : withoutLogNoise;
  return shorten(await quoteLines(node, linesRead, engine)).slice(-count);
}
