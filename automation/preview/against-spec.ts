import { reviewCluster } from "../../config/compatibility/review";
import type { ClusterSpec } from "../../config/spec";
import { changesBetween, emptyPlan } from "../../plan/changes/changes";
import { planCluster } from "../../plan/cluster";
import { withLivingContainers } from "../../plan/living-containers";
import { unresolvedInputs } from "../../plan/sample-inputs";
import { overlaps } from "../../plan/subnet-choice";
import type { ClusterComparison } from "./against-deployed";

/**
 * Compares two configs without querying Docker, a registry or Pulumi. The result includes a note that says what
 * could not be checked.
 * @param before the earlier config, or undefined if there was none
 */
export function againstSpec(
  before: ClusterSpec | undefined,
  after: ClusterSpec,
): Omit<ClusterComparison, "against" | "doubts"> {
  const [was, is] = [subnetOf(before), subnetOf(after)];
  const moves = was !== undefined && is !== undefined && !overlaps(was, is);
  const inputs = unresolvedInputs(after);
  const plan = planCluster(after, inputs);
  // A running cluster keeps its addresses, unless it has to be recreated in another subnet.
  const network = moves || before?.target.kind !== after.target.kind ? {} : { subnet: inputs.subnet };
  const old =
    before === undefined
      ? emptyPlan(plan)
      : planCluster({ ...before, name: after.name }, { ...unresolvedInputs(before), ...network });
  const subnetRemarks =
    before === undefined || is === undefined || is === was
      ? []
      : [
          `\`up\` refuses a running cluster whose addresses are outside target.subnet ${is}: run \`down\` first`,
        ];
  const renamed =
    before === undefined || before.name === after.name
      ? []
      : [
          `the cluster was named ${before.name}: what is deployed under that name stays, and ${after.name} is another cluster`,
        ];
  const { changes, steps } = changesBetween(old, withLivingContainers(plan, old));
  return {
    changes,
    steps,
    review: reviewCluster(after),
    pulumi: undefined,
    remarks: [
      ...renamed,
      ...subnetRemarks,
      "this compares two configs only: moved tags, the contents of files and secrets, and the deployed cluster are not checked",
    ],
  };
}

function subnetOf(spec: ClusterSpec | undefined): string | undefined {
  return spec?.target.kind === "local" ? spec.target.subnet : undefined;
}
