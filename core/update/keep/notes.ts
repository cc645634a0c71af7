// Warns about what a cluster lacks because it keeps its containers, and says how to renew them.
import { advise } from "../../base/advice";
import { same } from "../../base/same";
import { list } from "../../base/text";
import type { ClusterPlan, ContainerPlan } from "../../model/plan";
import type { ClusterSpec } from "../../model/spec/spec";
import { certifiedNames, mesosDnsNamesBeside, wrapperOf } from "./own-choices";
import { lacksDockerProxy, lacksResolver } from "./withheld-features";

const endsTasks = "it recreates the agents, which ends their tasks";

/** Says how to ask for new containers, both with the CLI and with a program's stack. */
function renewalRemedy(effect = endsTasks): string {
  return `up --refresh-images fixes that, as does MESOS_MATRIX_REFRESH_IMAGES=true ${advise("pulumi", "up")}; ${effect}`;
}

/** @param fresh the plan that the cluster would have if it kept no container */
export function keptNotes(spec: ClusterSpec, plan: ClusterPlan, fresh: ClusterPlan): string[] {
  const ofProxy = `${plan.cluster} has no Docker proxies, so its Docker tasks listen on this machine's address rather than their agents'\n${renewalRemedy()}`;
  return [
    ...agentNotes(plan, fresh),
    ...(lacksDockerProxy(spec, plan.containers) ? [ofProxy] : []),
    ...taskNetworkNotes(plan),
    ...certificateNotes(plan),
  ];
}

/** Maps each limitation of an outdated agent to the container settings that reveal it. */
const agentLacks: Readonly<Record<string, (agent: ContainerPlan) => unknown>> = {
  "isolators may lack rights": ({ capabilities, securityOptions }) => [capabilities, securityOptions],
  "persistent volumes do not reach Docker tasks": ({ sharesMounts }) => sharesMounts,
  "Mesos cannot find the tasks' cgroups": ({ hostCgroups }) => hostCgroups,
  "Docker tasks may fail with Engine 26 or later": (agent) => agent.networkOf ?? wrapperOf(agent)?.path,
};

function agentNotes({ cluster, containers }: ClusterPlan, fresh: ClusterPlan): string[] {
  const lacking = containers.flatMap((kept) => {
    const now = fresh.containers.find(({ key }) => key === kept.key) ?? kept;
    const lacks = Object.entries(agentLacks).filter(([, partOf]) => !same(partOf(kept), partOf(now)));
    return lacks.map(([lack]) => ({ key: kept.key, lack }));
  });
  if (lacking.length === 0) return [];
  const agents = list([...new Set(lacking.map(({ key }) => key))], 4);
  const lacks = list([...new Set(lacking.map(({ lack }) => lack))]);
  return [`warning: the containers of ${agents} in ${cluster} are outdated: ${lacks}\n${renewalRemedy()}`];
}

/** Warns about what a cluster's tasks cannot reach. */
export function taskNetworkNotes(plan: ClusterPlan): string[] {
  const { dockerProxy: proxy } = plan.images;
  const isCutOff = proxy !== undefined && proxy.source !== "unresolved" && proxy.attachesTasks !== true;
  const lacks = [
    ...(lacksResolver(plan) ? ["tasks do not resolve the names of Mesos-DNS"] : []),
    ...(isCutOff ? ["BRIDGE tasks do not reach the cluster"] : []),
  ];
  if (lacks.length === 0) return [];
  return [`warning: an earlier release created ${plan.cluster}: ${lacks.join(", and ")}\n${renewalRemedy()}`];
}

/** Warns about masters whose certificates lack a name of Mesos-DNS. */
export function certificateNotes({ containers, readiness }: ClusterPlan): string[] {
  const leader = readiness.nodes.find(({ role }) => role === "mesos-dns")?.dns?.name;
  if (leader === undefined) return [];
  const lacking = containers.flatMap((container) => {
    const names = container.role === "master" ? certifiedNames(container) : undefined;
    const missing = mesosDnsNamesBeside(leader).find((name) => names?.includes(name) === false);
    return missing === undefined ? [] : { key: container.key, missing };
  });
  const [first] = lacking;
  if (first === undefined) return [];
  const keys = lacking.map(({ key }) => key).join(", ");
  return [
    `warning: TLS clients cannot verify ${keys} by the names of Mesos-DNS, such as ${first.missing}\n` +
      renewalRemedy("it recreates the masters with new certificates, and keeps their data"),
  ];
}
