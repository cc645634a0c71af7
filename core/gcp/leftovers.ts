import { advise } from "../base/advice";
import { printable } from "../base/text";
import { exportState } from "../pulumi/stack-state";
import { googleRefusalsIn } from "./refusals";

/** The `--target` pattern that selects a stack's machines. */
export const machineUrns = "**:Instance::*";

/**
 * Builds a message about the resources that remain in Google Cloud after a failed removal. It explains why they
 * remain and how to remove them.
 * @param failure Pulumi's error message
 */
export async function gcpLeftoversMessage(name: string, failure: string): Promise<string> {
  const exported = await exportState(name).catch(() => undefined);
  const left = (exported?.deployment.resources ?? [])
    .filter(({ type }) => type.startsWith("gcp:"))
    .map(({ type, outputs }) => {
      const { name: id = "", email = id, project } = outputs as Record<string, string | undefined>;
      return { project, text: `${type.replace(/^.*\/|:\w+$/g, "")} ${email}` };
    });
  const refusals = googleRefusalsIn(failure, left[0]?.project ?? "PROJECT");
  return [
    left.length === 0
      ? `the machines of ${name}`
      : `${left.map(({ text }) => text).join(", ")} in Google Cloud`,
    ...(refusals.length > 0 ? refusals : [printable(failure.split("\n")[0] ?? "")]),
    `To remove the rest, run: ${advise("down", { name, kind: "lasting" })}`,
  ].join("\n");
}
