import type { EngineEvent, Evidence } from "../evidence";
import type { Cause } from "./cause";
import { clusterCauses } from "./cluster";
import { engineStopped } from "./engine";
import { loggedCrash } from "./logged-crash";
import { despiteFailovers } from "./marathon";
import { securedCauses } from "./secured";
import { endCauses, startCauses } from "./start";
import { testCauses } from "./test";
import { unknownCause } from "../../../report/summary";
import type { LikelyCause } from "../facts";
import { userContainerFailed } from "./user-containers";
import { containerMisconfigured } from "./logged-problem";
import { otherMaster } from "./other-master";
import { testNodeIn } from "../../../../core/model/user-dependencies";

/**
 * The detectors for all known causes of failure. The first match wins, so specific detectors come before
 * those that only look at exit codes.
 */
export const causes: readonly Cause[] = [
  engineStopped,
  userContainerFailed,
  ...startCauses,
  ...clusterCauses,
  ...endCauses.map(despiteFailovers),
  ...securedCauses,
  otherMaster,
  ...testCauses,
  containerMisconfigured,
  loggedCrash,
];

/**
 * Returns the first known cause of failure that matches the evidence. If none matches, returns `unknown`
 * rather than a guess.
 */
export function likelyCause(gathered: Evidence): LikelyCause {
  const evidence = withoutEndOfService({
    ...gathered,
    engine: gathered.engine.filter((one) => !wasIntended(one, gathered)),
  });
  for (const { id, find } of causes) {
    const text = find(evidence);
    if (text !== undefined) return { id, text };
  }
  return {
    id: unknownCause,
    text: `not known\n  read test.log and story.txt in ${evidence.folder ?? evidence.plan.cluster}/, or run again with --keep on-failure and inspect the cluster`,
  };
}

/** The exit of `test.service` is the failure itself. Only a failed start or a lack of memory is a cause. */
function withoutEndOfService(evidence: Evidence): Evidence {
  const { plan, nodes, engine } = evidence;
  const key = testNodeIn(plan.readiness.nodes)?.key;
  const service = nodes.find((node) => node.plan.key === key);
  if (service?.finalState === undefined || service.finalState.outOfMemory || service.finalState.error !== "")
    return evidence;
  const finalState = { status: "running", exitCode: 0, restarts: 0, outOfMemory: false, error: "" };
  return {
    ...evidence,
    nodes: nodes.map((node) => (node === service ? { ...node, finalState } : node)),
    engine: engine.filter(({ node }) => node !== key),
  };
}

/** A fault that the cell's drill or the test itself asked for is not a cause. */
function wasIntended({ at, node }: EngineEvent, { test }: Evidence): boolean {
  const faults = (test?.faults ?? []).filter(({ nodes }) => nodes.includes(node));
  return [...faults, ...(test?.drill === undefined ? [] : [test.drill])].some(
    ({ started, ended = at }) => at >= started && at <= ended,
  );
}
