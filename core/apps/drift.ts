import { posix } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { withTextValues } from "../model/spec/app-values";
import type { JsonObject, JsonValue } from "../model/spec/spec";
import { isList, objects } from "../model/spec/app-json";
import { isMapping } from "../base/json";

type Value = JsonValue | undefined;

/** Matches the app settings whose keys are user-defined, such as `env`. Drift detection compares all of their keys. */
const FREE_FORM = /(?:^|\.)(?:env|labels|secrets)$/;
/** The app settings that Marathon stores as sets, and may therefore return in a different order. */
const SETS = new Set(["constraints", "healthChecks", "acceptedResourceRoles"]);
/** Matches the port settings for which Marathon picks a port if the app specifies 0. */
const CHOSEN_PORT = /^portDefinitions\.port$|\.servicePort$/;

/** Lists the settings in which a deployed app differs from its definition, such as `container.docker.image`. */
export function changedSettings(shown: JsonObject, given: JsonObject): string[] {
  const comparable = (app: JsonObject): JsonObject => ({
    ...inNewNotation(withTextValues(app)),
    upgradeStrategy: app.upgradeStrategy ?? defaultUpgradeStrategy(app),
    dependencies: [],
  });
  return [
    ...new Set(differences(comparable(shown), comparable(given), "")),
    ...(hasSameDependencies(shown, given) ? [] : ["dependencies"]),
  ];
}

/**
 * Returns the default values of the given settings. To reset a setting, its default must be sent explicitly, because
 * before Marathon 1.4 a PUT leaves omitted settings unchanged.
 */
export function resetsFor(settings: readonly string[]): JsonObject {
  return Object.fromEntries(
    settings.flatMap((setting) => {
      const [value = null, ...others] = DEFAULTS.get(setting) ?? [];
      return value === null || others.length > 0 || setting.includes(".") ? [] : [[setting, value]];
    }),
  );
}

function differences(shown: Value, given: Value, path: string): string[] {
  if (FREE_FORM.test(path)) return isDeepStrictEqual(shown ?? {}, given ?? {}) ? [] : [path];
  const left = shown ?? {};
  const right = given ?? {};
  if (isMapping(left) && isMapping(right)) {
    const keys = new Set([...Object.keys(left), ...Object.keys(right)]);
    return [...keys].flatMap((key) =>
      differences(left[key], right[key], path === "" ? key : `${path}.${key}`),
    );
  }
  if (isEmpty(shown) || isEmpty(given)) {
    const other = isEmpty(shown) ? given : shown;
    const isDefault = DEFAULTS.get(path)?.some((value) => isDeepStrictEqual(value, other)) ?? true;
    return isEmpty(other) || isDefault ? [] : [path];
  }
  if (isList(shown) && isList(given)) {
    const matches = (item: JsonValue, i: number): boolean =>
      (SETS.has(path) ? shown : [shown[i]]).some((other) =>
        isList(item) ? isDeepStrictEqual(other, item) : differences(other, item, path).length === 0,
      );
    return shown.length === given.length && given.every(matches) ? [] : [path];
  }
  return shown === given || (given === 0 && CHOSEN_PORT.test(path)) ? [] : [path];
}

function isEmpty(value: Value): boolean {
  return (value ?? "") === "" || (isList(value) && value.length === 0);
}

/**
 * Whether a deployed app has the same dependencies as its definition. Marathon may return a relative id unchanged,
 * resolved against the app, or resolved against the app's group, depending on the release and the endpoint. All
 * three forms count as a match.
 */
function hasSameDependencies(shown: JsonObject, given: JsonObject): boolean {
  const ids = ({ dependencies }: JsonObject): string[] =>
    isList(dependencies) ? dependencies.filter((id) => typeof id === "string") : [];
  const own = typeof given.id === "string" ? given.id : "/";
  const wanted = ids(given).map((id) => [
    id,
    ...[own, posix.dirname(own), "/"].map((base) => posix.resolve(base, id)),
  ]);
  const found = ids(shown);
  return (
    wanted.every((forms) => forms.some((id) => found.includes(id))) &&
    found.every((id) => wanted.flat().includes(id))
  );
}

/** Maps the old network names in `container.docker.network` to the current network modes. */
const MODES: Readonly<Record<string, string>> = {
  HOST: "host",
  BRIDGE: "container/bridge",
  USER: "container",
};

/**
 * Converts an app to the notation of Marathon 1.5 and later. Those releases accept the old notation too, but their API
 * returns only the new one. Source: mesosphere/marathon
 * src/main/scala/mesosphere/marathon/api/v2/AppNormalization.scala.
 */
function inNewNotation(app: JsonObject): JsonObject {
  const { uris, ports, portDefinitions, requirePorts = false, ipAddress, ...rest } = app;
  const { docker, portMappings, ...container } = isMapping(app.container) ? app.container : {};
  const { network, portMappings: oldMappings, ...image } = isMapping(docker) ? docker : {};
  const declared = objects(app.networks);
  const networks = declared.length > 0 ? declared : [oldNetwork(network, ipAddress)];
  const fetch = objects(app.fetch);
  const common = {
    ...rest,
    networks,
    fetch: fetch.length === 0 && isList(uris) ? uris.map((uri) => ({ uri })) : fetch,
    container: { ...container, docker: image },
  };
  // Marathon stores an app's ports as portDefinitions if it uses the host network, and as portMappings otherwise.
  if (networks.every(({ mode }) => mode === "host")) {
    const definitions = portDefinitions ?? (isList(ports) ? ports : [0]).map((port) => ({ port }));
    return { ...common, requirePorts, portDefinitions: definitions };
  }
  return { ...common, container: { ...common.container, portMappings: portMappings ?? oldMappings ?? [] } };
}

function oldNetwork(network: JsonValue | undefined, ipAddress: JsonValue | undefined): JsonObject {
  const name = isMapping(ipAddress) ? { name: ipAddress.networkName ?? null } : undefined;
  if (typeof network === "string") return { mode: MODES[network] ?? network, ...name };
  return name ?? { mode: "host" };
}

/**
 * Marathon's default for each app setting. A setting has several values if its default depends on the release. Settings
 * that are not listed here are compared only if both the definition and the deployed app have them. That way, a default
 * added by a later release does not count as a change.
 * Source: mesosphere/marathon docs/docs/rest-api/public/api/v2/types/ at 1.7.216 and 1.10.26.
 */
const DEFAULTS: ReadonlyMap<string, readonly JsonValue[]> = new Map(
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
function defaultUpgradeStrategy({ container }: JsonObject): JsonObject {
  const volumes = isMapping(container) ? objects(container.volumes) : [];
  return volumes.some((volume) => "persistent" in volume || "external" in volume)
    ? { minimumHealthCapacity: 0.5, maximumOverCapacity: 0 }
    : { minimumHealthCapacity: 1, maximumOverCapacity: 1 };
}
