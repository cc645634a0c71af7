import { logicalName } from "../logical-names";
import type { Remains } from "../recovered-plan";
import type { ClusterPlan, UploadPlan } from "../types";
import { impactOfOperations, withImpact } from "./losses/impacts";
import type { Change, ResourceOperation } from "./types";

/**
 * Describes the containers that are replaced only because the content of a secret or a file has changed, which no plan
 * shows. The description names the file, but not its content.
 * @param operations what the plans' difference already explains
 * @param contents the current secrets and files, by the names that the plan uses for them
 */
export function contentChanges(
  plan: ClusterPlan,
  operations: readonly ResourceOperation[],
  { containers }: Remains,
  contents: Readonly<Record<string, string>>,
): Change[] {
  return plan.containers.flatMap((container): Change[] => {
    const key = logicalName(plan, container);
    if (operations.some((one) => one.kind === "container" && one.key === key)) return [];
    const changed = container.uploads.filter((upload) => {
      const [was, is] = [containers.get(key)?.uploads.get(upload.path), contents[sourceOf(upload)]];
      return was !== undefined && is !== undefined && was !== is;
    });
    if (changed.length === 0) return [];
    const reasons = changed
      .map(sourceOf)
      .map((source) => ({ what: `new content of ${source}`, key: source }));
    const touched = [{ kind: "container", key, operation: "replace" } as const];
    const change = { subject: container.key, reasons, touched, consequences: [], dangers: [] };
    return [withImpact(change, impactOfOperations(plan, touched))];
  });
}

function sourceOf(upload: UploadPlan): string {
  if ("content" in upload) return "";
  return "file" in upload ? upload.file : upload.secret;
}
