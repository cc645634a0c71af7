import type { JsonObject, JsonValue } from "../config/spec";
import { objects } from "../config/services/app-json";
import { isMapping } from "../base/json";

/**
 * Marathon's default for each app setting. A setting has several values if its default depends on the release. Settings
 * that are not listed here are compared only if both the definition and the deployed app have them. That way, a default
 * added by a later release does not count as a change.
 * Source: mesosphere/marathon docs/docs/rest-api/public/api/v2/types/ at 1.7.216 and 1.10.26.
 */
export const DEFAULTS: ReadonlyMap<string, readonly JsonValue[]> = new Map(
  Object.entries({
    cmd: [null],
    args: [null],
    user: [null],
    executor: [""],
    instances: [1],
    cpus: [1],
    mem: [128],
    disk: [0],
    gpus: [0],
    env: [{}],
    labels: [{}],
    secrets: [{}],
    constraints: [[]],
    dependencies: [[]],
    fetch: [[]],
    acceptedResourceRoles: [null, ["*"]],
    backoffSeconds: [1],
    backoffFactor: [1.15],
    maxLaunchDelaySeconds: [3600, 300],
    taskKillGracePeriodSeconds: [null],
    killSelection: ["YOUNGEST_FIRST"],
    tty: [null, false],
    "unreachableStrategy.inactiveAfterSeconds": [0, 300],
    "unreachableStrategy.expungeAfterSeconds": [0, 600],
    "portDefinitions.labels": [{}],
    "portDefinitions.protocol": ["tcp"],
    readinessChecks: [[]],
    healthChecks: [[]],
    "healthChecks.protocol": ["HTTP"],
    "healthChecks.path": [null, "/"],
    "healthChecks.port": [null],
    "healthChecks.portIndex": [null, 0],
    "healthChecks.gracePeriodSeconds": [300],
    "healthChecks.intervalSeconds": [60],
    "healthChecks.timeoutSeconds": [20],
    "healthChecks.maxConsecutiveFailures": [3],
    "container.volumes": [[]],
    "container.portMappings.labels": [{}],
    "container.docker.image": [null],
    "container.docker.parameters": [[]],
    "container.docker.privileged": [false],
    "container.docker.forcePullImage": [false],
  }),
);

/**
 * Returns an app's default upgrade strategy. The default is different for apps with persistent or external volumes,
 * because they cannot run old and new tasks side by side.
 */
export function defaultUpgradeStrategy({ container }: JsonObject): JsonObject {
  const volumes = isMapping(container) ? objects(container.volumes) : [];
  return volumes.some((volume) => "persistent" in volume || "external" in volume)
    ? { minimumHealthCapacity: 0.5, maximumOverCapacity: 0 }
    : { minimumHealthCapacity: 1, maximumOverCapacity: 1 };
}
