import { duplicateIdFindings } from "./apps";
import { appSpecs } from "./exported-apps";
import type { ClusterInput } from "../cluster/cluster-schema";
import { parseDuration } from "../../validation/duration";
import type { Fault, Path, View } from "../../validation/fault";
import { serviceImage } from "../images/image-source";
import { mesosDnsFaults } from "./mesos-dns-config";
import type { AppSpec, ClusterSpec, MarathonSpec } from "../../model/spec/spec";
import { buildEnv, buildFlags } from "../flags/spec-values";
import { isMapping, valueAt } from "../../base/json";
import { mapVariables } from "../../model/spec/app-variables";
import { LOAD_BALANCER_IMAGES, MARATHON_IMAGES, MESOS_DNS_IMAGES } from "./service-rules";

const APPS_TIMEOUT = 300;

/** The parts of a spec that describe services on top of Mesos. */
export type Services = Pick<ClusterSpec, "marathon" | "mesosDns" | "loadBalancer" | "apps" | "appsTimeout">;

/** Builds the service specs, filling in defaults. */
export function buildServices(
  input: Pick<ClusterInput, keyof Services>,
  secretAt: (path: Path) => string | undefined,
): Services {
  return {
    marathon: marathonOf(input.marathon, secretAt),
    mesosDns: mesosDnsOf(input.mesosDns),
    loadBalancer: loadBalancerOf(input.loadBalancer),
    apps: (input.apps ?? []).flatMap((app, i): AppSpec[] => {
      if (app.file !== undefined) return [{ file: app.file }];
      const decrypted = mapVariables(app, ({ value, path }) => {
        const known = secretAt(["apps", i, ...path]);
        return known === undefined ? value : { secret: { value: known } };
      });
      return appSpecs(decrypted);
    }),
    appsTimeout: parseDuration(input.appsTimeout ?? "") ?? APPS_TIMEOUT,
  };
}

/**
 * Checks the services in a raw cluster config. For example, a cluster that has apps must also have Marathon. Error
 * paths are relative to the whole document.
 */
export function serviceFaults(view: View): Fault[] {
  const cluster = view.value;
  if (!isMapping(cluster)) return [];
  const needing = ["apps", "loadBalancer"].filter((key) => {
    const value = cluster[key];
    return value !== undefined && !(Array.isArray(value) && value.length === 0);
  });
  const alone = cluster.marathon !== undefined ? [] : needing;
  const what: Readonly<Record<string, string>> = {
    apps: "apps need Marathon, and this cluster has none",
    loadBalancer: "the load balancer serves Marathon's apps, and this cluster has no Marathon",
  };
  const apps = Array.isArray(cluster.apps) ? cluster.apps : [];
  const twice = duplicateIdFindings(apps).map(({ path, finding }): Fault => ({
    path: view.toDocument(["apps", ...path]),
    at: "value",
    ...finding,
  }));
  return [
    ...alone.map((key): Fault => ({
      path: view.toDocument([key]),
      at: "key",
      message: what[key] ?? "",
      remedy: 'add marathon: "1.8.244"',
    })),
    ...twice,
    ...mesosDnsFaults(view),
  ];
}

/** Reports services whose version is not set and has no default. */
export function serviceVersionsMissing(view: View): Fault[] {
  const examples = { marathon: ["Marathon", "1.8.244"], mesosDns: ["Mesos-DNS", "0.6.0"] } as const;
  return Object.entries(examples).flatMap(([key, [name, version]]): Fault[] => {
    const service = valueAt(view.value, [key]);
    if (!isMapping(service) || service.version !== undefined) return [];
    return [
      {
        path: view.toDocument([key, "version"]),
        at: "value",
        kind: "missing",
        message: `no version is given for ${name}`,
        remedy:
          Object.keys(service).length === 0
            ? `add ${key}: { version: "${version}" }`
            : `add version: "${version}" below ${key}:`,
      },
    ];
  });
}

function marathonOf(
  input: ClusterInput["marathon"],
  secretAt: (path: Path) => string | undefined,
): MarathonSpec | undefined {
  if (input === undefined) return undefined;
  const { count, version = "", image, flags, env } = typeof input === "string" ? { version: input } : input;
  return {
    count: count ?? 1,
    version,
    image: serviceImage(image, version, MARATHON_IMAGES) ?? { kind: "mesosphere" },
    flags: buildFlags(flags, (key) => secretAt(["marathon", "flags", key])),
    env: buildEnv(env, (key) => secretAt(["marathon", "env", key])),
  };
}

function mesosDnsOf(input: ClusterInput["mesosDns"]): ClusterSpec["mesosDns"] {
  if (input === undefined) return undefined;
  const { version = "", image, domain, config } = typeof input === "string" ? { version: input } : input;
  return {
    version,
    image: serviceImage(image, version, MESOS_DNS_IMAGES),
    domain: domain ?? "mesos",
    config: config ?? {},
  };
}

function loadBalancerOf(input: ClusterInput["loadBalancer"]): ClusterSpec["loadBalancer"] {
  if (input === undefined) return undefined;
  const { version, image, groups, mode, command } = typeof input === "string" ? { version: input } : input;
  return {
    version,
    image: serviceImage(image, version ?? "", LOAD_BALANCER_IMAGES) ?? { kind: "haproxy" },
    groups: groups ?? ["external"],
    mode: mode === "poll" ? "poll" : "events",
    ...(command === undefined ? {} : { command }),
  };
}
