import { createHash } from "node:crypto";
import type { ContainerPlan } from "../plan/types";

/** How to keep Pulumi from replacing a container whose settings the provider reads back in another form. */
export interface IgnoredSettings {
  readonly ignoreChanges: readonly string[];
  /** Labels that change with the ignored settings, so that a real change still replaces the container. */
  readonly labels: Readonly<Record<string, string>>;
}

/**
 * Podman reports capabilities without their prefix, and a shared mount as an ordinary volume, so an update after a
 * refresh would replace a privileged agent and end its tasks. Returns undefined for a container without privileges.
 */
export function podmanPrivileges(plan: ContainerPlan): IgnoredSettings | undefined {
  const { capabilities, securityOptions = [], sharesMounts = false } = plan;
  if (capabilities.length === 0 && securityOptions.length === 0 && !sharesMounts) return undefined;
  const text = JSON.stringify([capabilities, securityOptions, sharesMounts]);
  return {
    ignoreChanges: ["capabilities", "securityOpts", "mounts"],
    labels: { "mesos-matrix.privileges": createHash("sha256").update(text).digest("hex").slice(0, 12) },
  };
}
