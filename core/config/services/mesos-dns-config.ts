import {
  mesosDnsIpSources,
  mesosDnsKeys,
  mesosDnsKeyType,
  mesosDnsRelease,
  type MesosDnsKeyType,
} from "../../mesos/services/mesos-dns";
import { type Fault, type Finding, show, type View } from "../../validation/fault";
import { isMapping, valueAt } from "../../base/json";
import { oneOf } from "../../base/text";
import { missingImageFinding } from "../../validation/image-rules";
import { mesosDnsVersionRule } from "./service-rules";
import { isOwnImage, sourceName } from "../images/image-source";
import { render } from "../../validation/mistake";

/** The Mesos-DNS config keys that are reserved for mesos-matrix. Each entry says where the key's value comes from. */
const RESERVED: Readonly<Record<string, string>> = {
  zk: "the cluster's ZooKeeper",
  masters: "the cluster's masters",
  domain: "mesosDns.domain",
  port: "the cluster's plan",
  httpport: "the cluster's plan",
  listener: "the container's address",
  httpListener: "the container's address",
  dnson: "readiness, which asks over DNS",
  httpon: "readiness, which asks over HTTP",
};

const WANTED: Readonly<Record<MesosDnsKeyType, string>> = {
  text: "text",
  number: "a whole number of 0 or more",
  flag: "true or false",
  list: "a list of text",
  mapping: "a mapping",
};

/** Keys whose value must be at least 1. If one is 0, Mesos-DNS panics (a zero-length ticker) or never answers. */
const AT_LEAST_ONE = ["refreshSeconds", "timeout", "stateTimeoutSeconds"];

/**
 * Checks that the chosen Mesos-DNS version supports the settings under `mesosDns.config`. The check is needed because
 * Mesos-DNS silently ignores unknown keys. Error paths are relative to the whole document.
 */
export function mesosDnsFaults(view: View): Fault[] {
  const dns = valueAt(view.value, ["mesosDns"]);
  const version = isMapping(dns) ? dns.version : dns;
  if (typeof version !== "string") return [];
  const missing = imageFaults(view, version, isMapping(dns) ? dns : undefined);
  if (mesosDnsRelease(version) === undefined) return missing;
  const config = isMapping(dns) && isMapping(dns.config) ? dns.config : {};
  const faults = Object.entries(config).flatMap(([key, value]): Fault[] => {
    const path = view.toDocument(["mesosDns", "config", key]);
    const name = nameFinding(version, key);
    if (name !== undefined) return [{ path, at: "key", ...name }];
    const finding = valueFinding(version, key, value);
    return finding === undefined ? [] : [{ path, at: "value", ...finding }];
  });
  return [...missing, ...faults, ...resolverFaults(view, version, config)];
}

/** @param dns the settings, unless only a version is given */
function imageFaults(
  view: View,
  version: string,
  dns: Readonly<Record<string, unknown>> | undefined,
): Fault[] {
  if (mesosDnsVersionRule(version) !== undefined || isOwnImage(dns?.image)) return [];
  const finding = missingImageFinding(version, sourceName(dns?.image));
  const path = view.toDocument(dns === undefined ? ["mesosDns"] : ["mesosDns", "version"]);
  return finding === undefined ? [] : [{ path, at: "value", ...finding }];
}

function nameFinding(version: string, key: string): Finding | undefined {
  if (mesosDnsKeyType(version, key) === undefined) {
    const expected = `a key of Mesos-DNS ${version}, which would ignore it silently`;
    return render({ kind: "unknown-key", given: key, expected, known: mesosDnsKeys(version) });
  }
  const owner = RESERVED[key];
  if (owner !== undefined) return { message: `${key} is set from ${owner}`, remedy: "remove it" };
  if (key !== "mesosCredentials") return undefined;
  return {
    message: "mesosCredentials holds a secret, and the config of Mesos-DNS is not a secret file",
    remedy: "leave the masters' state readable, or use an image of your own that has them",
  };
}

function valueFinding(version: string, key: string, value: unknown): Finding | undefined {
  const type = mesosDnsKeyType(version, key) ?? "text";
  const example = AT_LEAST_ONE.includes(key) ? "1" : "what its documentation says";
  if (!isOfType(value, type)) {
    return { message: `${show(value)} was given, but ${key} is ${WANTED[type]}`, remedy: `write ${example}` };
  }
  if (AT_LEAST_ONE.includes(key) && value === 0) {
    return { message: `${key} must be at least 1 second`, remedy: "write 1" };
  }
  if (key === "IPSources") return ipSourcesFinding(value as string[]);
  return key === "resolvers" ? resolversFinding(value as string[]) : undefined;
}

function isOfType(value: unknown, type: MesosDnsKeyType): boolean {
  switch (type) {
    case "text":
      return typeof value === "string";
    case "number":
      return Number.isInteger(value) && (value as number) >= 0;
    case "flag":
      return typeof value === "boolean";
    case "list":
      return Array.isArray(value) && value.every((item) => typeof item === "string");
    case "mapping":
      return isMapping(value);
  }
}

function ipSourcesFinding(sources: readonly string[]): Finding | undefined {
  const wrong = sources.find((name) => !(mesosDnsIpSources as readonly string[]).includes(name));
  if (wrong === undefined && sources.length > 0 && new Set(sources).size === sources.length) return undefined;
  return {
    message:
      wrong === undefined
        ? "IPSources must name each source once"
        : `${show(wrong)} is not a source of addresses`,
    remedy: `write some of ${oneOf(mesosDnsIpSources)}`,
  };
}

/** Reports a resolver that is invalid or listed twice, because either would make Mesos-DNS exit at startup. */
function resolversFinding(resolvers: readonly string[]): Finding | undefined {
  const wrong = resolvers.find((text) => !/^\d{1,3}(?:\.\d{1,3}){3}(?::\d{1,5})?$/.test(text));
  if (wrong === undefined && new Set(resolvers).size === resolvers.length) return undefined;
  return {
    message:
      wrong === undefined ? "a resolver appears twice" : `${show(wrong)} is not an IP address or IP:port`,
    remedy: "write [10.0.0.2], the addresses of your own DNS servers",
  };
}

/**
 * Requires explicit resolvers for the earliest Mesos-DNS releases. These releases always forward unknown names, and
 * would otherwise send them to Google's DNS servers.
 */
function resolverFaults(
  view: View,
  version: string,
  config: Readonly<Record<string, unknown>>,
): readonly Fault[] {
  if (mesosDnsKeyType(version, "externalon") !== undefined || config.resolvers !== undefined) return [];
  return [
    {
      path: view.toDocument(["mesosDns"]),
      at: "value",
      message: `Mesos-DNS ${version} forwards all other names, to 8.8.8.8 unless resolvers are set`,
      remedy:
        "write mesosDns: { config: { resolvers: [...] } } with your own DNS servers, or use 0.1.2 or newer",
    },
  ];
}
