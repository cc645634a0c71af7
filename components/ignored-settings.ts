import { createHash } from "node:crypto";
import type { ContainerPlan } from "../core/model/plan";
import { settingsArguments } from "./user-container";

/** How to keep Pulumi from replacing a container whose settings the provider reads back in another form. */
export interface IgnoredSettings {
  readonly ignoreChanges: readonly string[];
  /** Labels that change with the planned settings, so that a real change still replaces the container. */
  readonly labels: Readonly<Record<string, string>>;
}

export function ignoredSettings(plan: ContainerPlan, onPodman: boolean): IgnoredSettings {
  const kinds = [
    ...(plan.role === "user" ? [userSettings(plan)] : []),
    ...(onPodman && isPrivileged(plan) ? [podmanPrivileges(plan)] : []),
  ];
  return {
    ignoreChanges: kinds.flatMap(({ ignored }) => ignored),
    labels: Object.fromEntries(kinds.map(({ label, planned }) => [label, hashOf(planned)])),
  };
}

interface Kind {
  readonly ignored: readonly string[];
  readonly label: string;
  readonly planned: readonly unknown[];
}

/**
 * A container of the user's has not started when the provider reads it back, so its ports seem to be missing. Docker
 * also fills in the gaps of a health check from the image. The label also covers the settings whose removal the provider
 * would overlook, and those that it reads back in another form.
 */
function userSettings(plan: ContainerPlan): Kind {
  const { entrypoint, argv, publish, healthcheck, user, mounts, hostMounts, uploads } = plan;
  const paths = uploads.map(({ path }) => path);
  const passedOn = Object.entries(settingsArguments(plan));
  // Docker derives a limit for swap from the one for memory.
  const derived = plan.settings?.mem_limit === undefined ? [] : ["memorySwap"];
  // A stored plan may have the keys in another order.
  const limits = Object.entries(plan.logging ?? {}).sort();
  return {
    ignored: [...new Set(["ports", "healthcheck", ...passedOn.map(([name]) => name), ...derived])],
    label: "mesos-matrix.settings",
    planned: [
      entrypoint,
      argv,
      publish,
      healthcheck,
      user,
      mounts,
      hostMounts,
      paths,
      ...passedOn,
      ...limits,
    ],
  };
}

function isPrivileged({ capabilities, securityOptions = [], sharesMounts }: ContainerPlan): boolean {
  return capabilities.length > 0 || securityOptions.length > 0 || sharesMounts === true;
}

/**
 * Podman reports capabilities without their prefix, and a shared mount as an ordinary volume, so an update after a
 * refresh would replace a privileged agent and end its tasks.
 */
function podmanPrivileges({ capabilities, securityOptions = [], sharesMounts }: ContainerPlan): Kind {
  return {
    ignored: ["capabilities", "securityOpts", "mounts"],
    label: "mesos-matrix.privileges",
    planned: [capabilities, securityOptions, sharesMounts === true],
  };
}

function hashOf(values: readonly unknown[]): string {
  return createHash("sha256").update(JSON.stringify(values)).digest("hex").slice(0, 12);
}
