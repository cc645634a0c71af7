import { createHash } from "node:crypto";
import type * as docker from "@pulumi/docker";
import type { ContainerPlan } from "../plan/types";

/**
 * A container of the user's has not started when the provider reads it back, so its ports seem to be missing. Docker
 * also fills in the gaps of a health check from the image. `settingsLabel` replaces the container if either changes.
 */
export const unreliableSettings = ["ports", "healthcheck"];

/** Returns the arguments that only the user's containers have. The readiness check starts them. */
export function userArguments({ healthcheck, user }: ContainerPlan): Partial<docker.ContainerArgs> {
  const check = healthcheck && {
    ...(healthcheck.test.length === 0 ? {} : { tests: [...healthcheck.test] }),
    interval: `${healthcheck.interval}ms`,
    timeout: `${healthcheck.timeout}ms`,
    startPeriod: `${healthcheck.startPeriod}ms`,
    retries: healthcheck.retries,
  };
  return {
    start: false,
    mustRun: false,
    ...(check === undefined ? {} : { healthcheck: check }),
    ...(user === undefined ? {} : { user }),
  };
}

/** A label that changes with the settings whose removal or change the provider would overlook. */
export function settingsLabel(plan: ContainerPlan): Record<string, string> {
  const { entrypoint, argv, publish, healthcheck, user, mounts, hostMounts, uploads } = plan;
  const paths = uploads.map(({ path }) => path);
  const text = JSON.stringify([entrypoint, argv, publish, healthcheck, user, mounts, hostMounts, paths]);
  return { "mesos-matrix.settings": createHash("sha256").update(text).digest("hex").slice(0, 12) };
}
