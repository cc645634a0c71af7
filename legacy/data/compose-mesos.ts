import { usableName } from "../../core/config/containers/names";
import { stringsOf } from "../../core/base/json";
import type { ClusterSpec } from "../../core/config/spec";
import { flowEntries } from "../../core/config/yaml/flow-text";
import { PreconditionError } from "../../core/base/errors";
import type { ClusterPlan } from "../../core/plan/types";

/**
 * Earlier releases started a Compose file's Mesos like any other service. Recognising it must not remove containers
 * whose settings the user has not changed.
 * @throws PreconditionError if the cluster has a container for a recognised service
 */
export function requireWrittenRoles(
  { name, composeReview }: ClusterSpec,
  deployed: ClusterPlan | undefined,
): void {
  const { recognised = {} } = composeReview ?? {};
  const running = stringsOf(recognised).filter((service) =>
    deployed?.containers.some(({ role, key }) => role === "user" && key === usableName(service)),
  );
  if (running.length === 0) return;
  const none = Object.fromEntries(Object.keys(recognised).map((role) => [role, []]));
  throw new PreconditionError(
    [
      `nothing changed: ${name} runs its Compose file's own Mesos (${running.join(", ")})`,
      `to replace it, write beside containers.file: ${flowEntries(recognised)}`,
      `to keep it, write there: ${flowEntries(none)}`,
    ].join("\n"),
  );
}
