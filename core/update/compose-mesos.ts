import { stringsOf } from "../base/json";
import { flowEntries } from "../base/yaml-text";
import type { ClusterSpec } from "../model/spec/spec";
import type { ClusterPlan } from "../model/plan";
import { usableName } from "../validation/container-names";

/**
 * Earlier releases started a Compose file's Mesos like any other service. Recognising it must not remove containers
 * whose settings the user has not changed.
 * @returns the reason to refuse the update, if the cluster has a container for a recognised service
 */
export function composeMesosRefusal(
  { name, composeReview }: ClusterSpec,
  deployed: ClusterPlan | undefined,
): string | undefined {
  const { recognised = {} } = composeReview ?? {};
  const running = stringsOf(recognised).filter((service) =>
    deployed?.containers.some(({ role, key }) => role === "user" && key === usableName(service)),
  );
  if (running.length === 0) return undefined;
  const none = Object.fromEntries(Object.keys(recognised).map((role) => [role, []]));
  return [
    `nothing changed: ${name} runs its Compose file's own Mesos (${running.join(", ")})`,
    `to replace it, write beside containers.file: ${flowEntries(recognised)}`,
    `to keep it, write there: ${flowEntries(none)}`,
  ].join("\n");
}
