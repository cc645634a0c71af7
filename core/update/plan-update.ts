import { usesDocker } from "../model/spec/nodes";
import type { ClusterSpec } from "../model/spec/spec";
import { keepingEarlierLogs } from "../kept/defaults";
import { planCluster } from "../plan/cluster";
import { earlierAgents } from "../kept/agent-rights";
import { keepingEarlierSettings, keepingVarRun, withEarlierSettings } from "../kept/container-settings";
import { hasFixedEnsemble } from "../plan/living-containers";
import type { PlanInputs } from "../model/inputs";
import type { ClusterPlan } from "../model/plan";
import { userAddressesIn } from "../placement/user-container-addresses";
import { workDirsOf } from "./work-dirs";

/**
 * Plans an update of a running cluster. Defaults from an earlier mesos-matrix release are kept if changing them would
 * replace a container.
 */
export function planUpdate(deployed: ClusterPlan, spec: ClusterSpec, inputs: PlanInputs): ClusterPlan {
  const fixedEnsemble = hasFixedEnsemble(deployed);
  const earlierDefaults = deployed.mesosDefaults !== true;
  const workDirs = inputs.workDirs ?? workDirsOf(deployed);
  const asDeployed = { fixedEnsemble, earlierDefaults, userAddresses: userAddressesIn(deployed), workDirs };
  const planWith = (earlier: readonly string[]): ClusterPlan => {
    const planned = (keepVarRun: readonly string[]): ClusterPlan =>
      keepingEarlierLogs(
        planCluster(spec, { ...inputs, ...asDeployed, keepVarRun, earlierAgents: earlier }),
        deployed,
      );
    const keepVarRun = keepingVarRun(deployed, (keys) =>
      withEarlierSettings(planned(keys), deployed, inputs),
    );
    return keepingEarlierSettings(planned(keepVarRun), deployed, inputs);
  };
  const plan = planWith(inputs.earlierAgents ?? earlierAgents(deployed, planWith));
  if (!spec.agents.some((group) => usesDocker(spec, group))) return plan;
  // Earlier mesos-matrix releases required cgroup v1 for Docker tasks. Keep that requirement, since dropping it would
  // rerun the host setup scripts.
  const onV1 = deployed.setups.filter(({ needs }) => needs.cgroupV1).map(({ host }) => host);
  const setups = plan.setups.map((setup) =>
    onV1.includes(setup.host) ? { ...setup, needs: { ...setup.needs, cgroupV1: true } } : setup,
  );
  return { ...plan, setups };
}
