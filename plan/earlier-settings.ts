import { logToStderr } from "./containers/mesos-dns";
import { retainedContainers } from "./var-run";
import type { ClusterPlan, ContainerPlan } from "./types";

// Some container settings are outside the user's control, because they come from a newer mesos-matrix release or a
// host's /etc/hosts. Changes to these settings are applied only when a container is replaced for another reason.

/** Returns a copy of the plan in which all settings outside the user's control keep their deployed values. */
export function withEarlierSettings(plan: ClusterPlan, deployed: ClusterPlan): ClusterPlan {
  const containers = plan.containers.map((container) => {
    const old = deployed.containers.find(({ key }) => key === container.key);
    return old === undefined ? container : withPreviousDefaults(container, old);
  });
  return { ...plan, containers };
}

/**
 * Defers changes to settings outside the user's control. A container gets the new values only if it is being replaced
 * anyway.
 */
export function keepingEarlierSettings(plan: ClusterPlan, deployed: ClusterPlan): ClusterPlan {
  const earlier = withEarlierSettings(plan, deployed);
  const staying = retainedContainers(earlier, deployed);
  const containers = plan.containers.map((container, i) =>
    staying.includes(container.key) ? (earlier.containers[i] ?? container) : container,
  );
  return { ...plan, containers };
}

function withPreviousDefaults(container: ContainerPlan, old: ContainerPlan): ContainerPlan {
  const loggedToFiles = old.role === "mesos-dns" && !old.argv.includes(logToStderr);
  return {
    ...container,
    extraHosts: old.extraHosts,
    argv: loggedToFiles ? container.argv.filter((arg) => arg !== logToStderr) : container.argv,
  };
}
