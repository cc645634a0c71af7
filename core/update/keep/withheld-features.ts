// Features that a running cluster does not get by itself, because adding them would replace its containers.
import type { ClusterSpec } from "../../model/spec/spec";
import type { ClusterPlan, ContainerPlan } from "../../model/plan";
import { engineSocket } from "../../model/node-paths";
import { wantsDockerProxy } from "../../model/spec/nodes";
import { leaderAddressUse, leaderName } from "../../model/spec/leader-address";
import { tlsMode } from "../../mesos/flags/ssl";
import type { PlanInputs } from "../../model/inputs";
import { leaderProxyOf } from "../../model/node-settings";

/** A new name replaces a node, so a cluster of an earlier release gets none until the user writes the roles. */
export function keepingWithoutNames(spec: ClusterSpec, deployed: ClusterPlan | undefined): ClusterSpec {
  const { nodeNames = [], ...rest } = spec;
  if (deployed === undefined || !nodeNames.some(({ isImplied }) => isImplied)) return spec;
  const hasNames = deployed.containers.some(({ role, aliases }) => role !== "user" && aliases !== undefined);
  return hasNames || deployed.containers.every(({ role }) => role !== "user") ? spec : rest;
}

/** Whether an earlier release gave a cluster Mesos-DNS without a resolver. Adding one would replace its agents. */
export function lacksResolver(plan: Pick<ClusterPlan, "containers"> | undefined): boolean {
  const roles = plan?.containers.map(({ role }) => role) ?? [];
  return roles.includes("mesos-dns") && !roles.includes("resolver");
}

/** Whether agents that would get a Docker proxy mount the engine's socket instead. Adding one would replace them. */
export function lacksDockerProxy(
  spec: ClusterSpec,
  containers: readonly Pick<ContainerPlan, "role" | "hostMounts">[],
): boolean {
  return (
    spec.agents.some((group) => wantsDockerProxy(spec, group)) &&
    containers.every(({ role }) => role !== "docker-proxy") &&
    containers.some(
      ({ role, hostMounts }) => role === "agent" && hostMounts.some(({ path }) => path === engineSocket),
    )
  );
}

/**
 * An earlier release ignored `leader.mesos` in a container or an app. Such a cluster stays without the proxy until the
 * user asks for it, because masters with TLS would be replaced for the sake of their certificates.
 */
export function keepingWithoutLeader(spec: ClusterSpec, deployed: ClusterPlan | undefined): ClusterSpec {
  if (leaderAddressUse(spec) !== "implied" || deployed === undefined || leaderProxyOf(deployed)) return spec;
  const hadName = JSON.stringify([deployed.containers, deployed.apps]).includes(leaderName);
  return hadName ? { ...spec, leaderAddress: false } : spec;
}

/** Returns the deployed images that may be reused. */
export function keptImages(
  spec: ClusterSpec,
  deployed: ClusterPlan | undefined,
): PlanInputs["images"] | undefined {
  if (deployed === undefined) return undefined;
  const outdated = [...lackingTls(spec, deployed), ...(losesTaskWrites(deployed) ? ["dockerProxy"] : [])];
  return Object.fromEntries(Object.entries(deployed.images).filter(([owner]) => !outdated.includes(owner)));
}

/**
 * Whether Docker tasks lose what they write to a persistent volume, because the engine has refused an agent's shared mounts,
 * and its proxy is too old to make up for that. An agent without security options dates from before we asked for them.
 */
export function losesTaskWrites({ images, containers }: ClusterPlan): boolean {
  const { dockerProxy: proxy } = images;
  if (proxy === undefined || proxy.source === "unresolved" || proxy.bindsVolumes === true) return false;
  return containers.some(
    ({ networkOf, securityOptions, sharesMounts }) =>
      networkOf !== undefined && securityOptions !== undefined && sharesMounts !== true,
  );
}

/** An `apache` image of an earlier mesos-matrix release has no TLS. Turning TLS on replaces its containers anyway. */
function lackingTls(spec: ClusterSpec, deployed: ClusterPlan): string[] {
  if (deployed.containers.some(({ env }) => tlsMode(env) !== "off")) return [];
  return [spec.masters, ...spec.agents].flatMap(({ image, env }, i) =>
    image.kind === "apache" && (spec.tls === true || tlsMode(env) !== "off")
      ? [i === 0 ? "masters" : `agents[${i - 1}]`]
      : [],
  );
}
