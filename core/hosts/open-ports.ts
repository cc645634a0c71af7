import { appDefinitions } from "../model/spec/app-definition";
import type { Mapping } from "../base/json";
import { exposedBalancer, openPortLines, openPorts, type ServicePort } from "../placement/service-ports";
import type { ClusterPlan } from "../model/plan";
import { askEach, askNode } from "../observation/ask";

/** The service ports that a cluster's firewall leaves open, and the lines that tell the user. */
export interface OpenPorts {
  readonly ports: readonly (ServicePort & { readonly host: string })[];
  readonly lines: readonly string[];
}

/** Queries Marathon, which chooses most ports and also has the apps that were deployed by hand. Never rejects. */
export async function findOpenPorts(plan: ClusterPlan): Promise<OpenPorts> {
  if (exposedBalancer(plan) === undefined) return { ports: [], lines: [] };
  const marathons = plan.readiness.nodes.filter(({ role }) => role === "marathon");
  const answers = await askEach(plan.readiness, marathons, (seen, links) =>
    askNode<{ apps?: Mapping[] }>(seen, "/v2/apps", links),
  );
  // Without Marathon, the load balancer goes on serving its last routes.
  return openPortsOf(plan, answers.find(({ value }) => value !== undefined)?.value?.apps);
}

/** @param apps by default, those of the plan */
export function openPortsOf(plan: ClusterPlan, apps?: readonly Mapping[]): OpenPorts {
  const balancer = exposedBalancer(plan);
  if (balancer === undefined) return { ports: [], lines: [] };
  const planned = plan.apps.flatMap(({ definition }) => appDefinitions(definition)).map(([, app]) => app);
  const open = openPorts(balancer, apps ?? planned);
  return {
    ports: open.map((one) => ({ ...one, host: balancer.host.key })),
    lines: openPortLines(balancer, open),
  };
}
