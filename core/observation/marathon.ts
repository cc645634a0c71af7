import { httpGet, type Route } from "../engine/http-get";
import type { NodeObservation } from "./observation";

/** Queries `/ping`, which any running Marathon answers, and `/v2/info`, which needs a leader. */
export async function queryMarathon(
  route: Route,
): Promise<Pick<NodeObservation, "healthy" | "version" | "error" | "marathon">> {
  const ping = await httpGet(route, "/ping");
  const info = await httpGet(route, "/v2/info");
  const healthy = ping.status === 200;
  const error = healthy ? undefined : `/ping answers ${ping.status}`;
  if (info.status !== 200) return { healthy, version: undefined, error, marathon: undefined };
  const {
    version,
    leader,
    frameworkId,
    marathon_config: config,
  } = JSON.parse(info.body) as Record<string, unknown>;
  const master = text((config as { mesos_leader_ui_url?: unknown } | undefined)?.mesos_leader_ui_url);
  return {
    healthy,
    version: text(version),
    error,
    marathon: { leader: text(leader), frameworkId: text(frameworkId), master },
  };
}

function text(value: unknown): string | undefined {
  return typeof value === "string" && value !== "" ? value : undefined;
}
