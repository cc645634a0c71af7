import { usesDocker } from "../model/spec/nodes";
import type { ClusterSpec } from "../model/spec/spec";
import { planCluster } from "../plan/cluster";
import { keepUnedited } from "./keep/keep-unedited";
import { hasFixedEnsemble } from "../plan/living-containers";
import type { PlanInputs } from "../model/inputs";
import type { ClusterPlan } from "../model/plan";
import { hasFixedPorts, withFixedPorts, withPortsOf } from "../placement/fixed-ports";
import { userAddressesIn } from "../placement/addresses-and-ports";
import type { RequestOptions } from "./request";
import { workDirsOf } from "./work-dirs";

/** Plans a running cluster as if it got only new containers. */
export function freshPlan(deployed: ClusterPlan, spec: ClusterSpec, inputs: PlanInputs): ClusterPlan {
  return planCluster(spec, {
    ...inputs,
    fixedEnsemble: hasFixedEnsemble(deployed),
    userAddresses: userAddressesIn(deployed),
    workDirs: inputs.workDirs ?? workDirsOf(deployed),
  });
}

/** Plans the update of a running cluster, which keeps its addresses, ports, work_dirs and unedited containers. */
export function planUpdate(
  deployed: ClusterPlan,
  spec: ClusterSpec,
  inputs: PlanInputs,
  { refresh, fixedPorts = hasFixedPorts(deployed) }: Pick<RequestOptions, "refresh" | "fixedPorts"> = {},
  wanted = freshPlan(deployed, spec, inputs),
): ClusterPlan {
  const published = fixedPorts ? withFixedPorts(wanted) : withPortsOf(deployed, wanted);
  const plan = keepUnedited(deployed, published, refresh);
  if (!spec.agents.some((group) => usesDocker(spec, group))) return plan;
  // Earlier mesos-matrix releases required cgroup v1 for Docker tasks. Keep that requirement, since dropping it would
  // rerun the host setup scripts.
  const onV1 = deployed.setups.filter(({ needs }) => needs.cgroupV1).map(({ host }) => host);
  const setups = plan.setups.map((setup) =>
    onV1.includes(setup.host) ? { ...setup, needs: { ...setup.needs, cgroupV1: true } } : setup,
  );
  return { ...plan, setups };
}
