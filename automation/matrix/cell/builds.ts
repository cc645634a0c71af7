import { withHosts } from "../../../engine/hosts";
import type { PlanInputs } from "../../../plan/inputs";
import type { ClusterPlan, ReadinessNode } from "../../../plan/types";
import { queryTarget } from "../../../readiness/ask";
import { observe, reportedBuild } from "../../../readiness/observe";
import { located } from "../../inventory/host-addresses";
import type { Build } from "../../report/run-report";
import { clip } from "../../report/text";

/** An image chooses what it reports, so its length needs a limit. */
const longestText = 100;

/**
 * Asks one master and one agent of each image which build of Mesos they run. Leaves out a node that does not answer,
 * and never rejects.
 * @param upgrade the images that the nodes have changed to in place, if they have
 */
export async function reportedBuilds(plan: ClusterPlan, upgrade?: PlanInputs["images"]): Promise<Build[]> {
  const { readiness, containers } = located(plan);
  const imageOf = ({ key, role }: ReadinessNode): string =>
    upgrade?.[role === "master" ? "masters" : "agents[0]"]?.id ??
    containers.find((container) => container.key === key)?.image ??
    "";
  const mesos = readiness.nodes.filter(({ role }) => role === "master" || role === "agent");
  const nodes = [...new Map(mesos.map((node) => [`${node.role} ${imageOf(node)}`, node])).values()];
  const hosts = readiness.hosts.filter(({ key }) => nodes.some(({ host }) => host === key));
  return withHosts(hosts, async (links) => {
    const seen = await observe({ ...readiness, hosts, nodes }, links, undefined, ["master", "agent"]);
    const answers = await Promise.allSettled(
      seen.map(async (one): Promise<Build[]> => {
        const target = await queryTarget(one, links);
        const { version, commit, built } = target === undefined ? {} : await reportedBuild(target);
        if (version === undefined) return [];
        return [
          {
            role: one.node.role === "master" ? "masters" : "agents",
            version: clip(version, longestText),
            ...(commit === undefined ? {} : { commit: clip(commit, longestText) }),
            ...(built === undefined ? {} : { built: clip(built, longestText) }),
            image: imageOf(one.node),
            ...(upgrade === undefined ? {} : { upgraded: true }),
          },
        ];
      }),
    );
    return answers.flatMap((answer) => (answer.status === "fulfilled" ? answer.value : []));
  }).catch(() => []);
}
