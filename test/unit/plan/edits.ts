import { parseCluster } from "../../../core/config/cluster/cluster-file";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { changesBetween } from "../../../core/update/changes/changes";
import type { Reason } from "../../../core/model/changes";
import { editedPlan } from "../../../core/update/edited-plan";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import type { ClusterPlan } from "../../../core/model/plan";
import { samplePlan } from "../fixtures";

/** A cluster of real Mesos 1.11.0, unless the settings say otherwise. */
export function specOf(settings: object): ClusterSpec {
  const cluster = { mesos: { version: "1.11.0", image: "apache" }, ...settings };
  const text = JSON.stringify({ apiVersion: "mesos-matrix/v1", kind: "Cluster", name: "test", cluster });
  return parseCluster(text, "test.yaml", { defaultName: "test" });
}

export function planOf(settings: object): ClusterPlan {
  return samplePlan(specOf(settings));
}

export function planAfter(before: ClusterPlan, settings: object): ClusterPlan {
  const spec = specOf(settings);
  return editedPlan(before, spec, unresolvedInputs(spec, undefined, before));
}

/** Plans an edit, and gathers the losses, promises and dangers of all its changes. */
export function edit(from: object, to: object) {
  const before = planOf(from);
  const after = planAfter(before, to);
  const { changes, operations } = changesBetween(before, after);
  return {
    before,
    after,
    changes,
    operations,
    losses: changes.flatMap(({ losses }) => losses),
    kept: changes.flatMap(({ kept }) => kept),
    dangers: changes.flatMap(({ dangers }) => dangers),
  };
}

/** Changes all containers of a role in a plan, for what no setting can express. */
export function withAll(plan: ClusterPlan, role: string, change: object): ClusterPlan {
  const containers = plan.containers.map((one) => (one.role === role ? { ...one, ...change } : one));
  return { ...plan, containers };
}

/** Changes one of a plan's hosts in the same way. */
export function withHost(plan: ClusterPlan, index: number, change: object): ClusterPlan {
  const hosts = plan.hosts.map((host, i) => (i === index ? { ...host, ...change } : host));
  return { ...plan, hosts, readiness: { ...plan.readiness, hosts } };
}

/** Leaves out of each reason the edit behind it, which the tests of the rows check. */
export function plainReasons(reasons: readonly Reason[] = []): Reason[] {
  return reasons.map(({ what, key }) => ({ what, key }));
}
