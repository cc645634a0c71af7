import { ownerName } from "../../../plan/changes/owners";
import type { PlanInputs } from "../../../plan/inputs";
import type { ClusterPlan, ReadinessNode } from "../../../plan/types";
import { askEach, askNode } from "../../../readiness/ask";
import { buildIn } from "../../../readiness/observe";
import { located } from "../../clusters/inventory/host-addresses";
import type { Build } from "../../report/run-report";
import { clip } from "../../report/text";
import { type Warning, warningsWith } from "../../report/warnings";

/** An image chooses what it reports, so its length needs a limit. */
const longestText = 100;

interface ReportedBuilds {
  readonly builds: readonly Build[];
  /** One for each build that is missing because its node did not answer. */
  readonly warnings: readonly Warning[];
}

/**
 * Asks one master and one agent of each image which build of Mesos they run. Never rejects.
 * @param upgrade the images that the nodes have changed to, if they have
 */
export async function reportedBuilds(
  plan: ClusterPlan,
  upgrade?: PlanInputs["images"],
): Promise<ReportedBuilds> {
  const { readiness, containers } = located(plan);
  const imageOf = ({ key, role }: ReadinessNode): string =>
    upgrade?.[ownerName({ key, role })]?.id ??
    containers.find((container) => container.key === key)?.image ??
    "";
  const mesos = readiness.nodes.filter(({ role }) => role === "master" || role === "agent");
  const nodes = [...new Map(mesos.map((node) => [`${node.role} ${imageOf(node)}`, node])).values()];
  const answers = await askEach(readiness, nodes, (seen, links) => askNode(seen, "/version", links));
  const builds = answers.flatMap(({ node, value }): Build[] => {
    const { version, commit, built } = buildIn(value);
    if (version === undefined) return [];
    return [
      {
        role: node.role === "master" ? "masters" : "agents",
        version: clip(version, longestText),
        ...(commit === undefined ? {} : { commit: clip(commit, longestText) }),
        ...(built === undefined ? {} : { built: clip(built, longestText) }),
        image: imageOf(node),
        ...(upgrade === undefined ? {} : { upgraded: true }),
      },
    ];
  });
  const unknown = answers.flatMap(({ failure }) =>
    failure === undefined ? [] : `${failure}, so the report does not name its build`,
  );
  return { builds, warnings: warningsWith("unanswered-node", unknown) };
}
