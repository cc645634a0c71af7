import type { PlanInputs } from "../../../../core/model/inputs";
import type { ClusterPlan, ReadinessNode } from "../../../../core/model/plan";
import { askEach, askNode } from "../../../../core/observation/ask";
import { buildIn } from "../../../../core/observation/observe";
import { located } from "../../../../core/records/host-record";
import type { Build } from "../../../report/run-report";
import { clip } from "../../../../core/base/text";
import { type Warning, warningsWith } from "../../../report/warnings";
import type { Cell } from "../cell";
import type { Companion } from "./companion";
import { ownerName } from "../../../../core/model/changes";

/** An image chooses what it reports, so its length needs a limit. */
const longestText = 100;

interface ReportedBuilds {
  readonly builds: readonly Build[];
  /** One for each build that is missing because its node did not answer. */
  readonly warnings: readonly Warning[];
}

/** Notes which builds of Mesos the test runs against: before it starts, and again after an upgrade. */
export function reportedBuilds({ plan, job }: Cell): Companion {
  // Ask at once, while the recorder is still starting.
  const before = askForBuilds(plan);
  return {
    async start() {
      await before;
    },
    async end({ upgrade }) {
      const all = [await before];
      if (upgrade?.over === true) all.push(await askForBuilds(plan, job.upgrade?.images));
      return {
        builds: all.flatMap(({ builds }) => builds),
        warnings: all.flatMap(({ warnings }) => warnings),
      };
    },
  };
}

/**
 * Asks one master and one agent of each image which build of Mesos they run. Never rejects.
 * @param upgrade the images that the nodes have changed to, if they have
 */
async function askForBuilds(plan: ClusterPlan, upgrade?: PlanInputs["images"]): Promise<ReportedBuilds> {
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
