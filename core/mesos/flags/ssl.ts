// How libprocess reads its TLS settings. Source: apache/mesos docs/ssl.md, 3rdparty/libprocess/src/openssl.cpp.
import { atLeast, inRange, isVersion, releaseOf } from "../versions";
import { everyFlagName, flagRow } from "./flags";

type Environment = Readonly<Record<string, unknown>>;

const prefixes = ["LIBPROCESS_SSL_", "SSL_"];

/** The settings that name a process's own files. */
export const sslFiles = ["KEY_FILE", "CERT_FILE", "CA_FILE"] as const;

/** The image sources whose agents are known to support tokens for executors, which need a build with OpenSSL. */
export const sourcesWithTokens: readonly string[] = ["apache", "clusterd", "simulator"];

/** The settings that 1.10 renamed, with the names that all releases know. */
export const earlierSslNames: Readonly<Partial<Record<string, string>>> = {
  REQUIRE_CLIENT_CERT: "REQUIRE_CERT",
  VERIFY_SERVER_CERT: "VERIFY_CERT",
};

/** Lists the settings of all releases, such as `CERT_FILE`. */
export function sslSettings(): string[] {
  return everyFlagName("ssl").map((name) => name.toUpperCase());
}

export function hasSslSetting(version: string, setting: string): boolean {
  return flagRow("ssl", setting.toLowerCase())?.ranges.some((range) => inRange(version, range)) === true;
}

/** Returns the first release with a setting, unless the current ones lack it. */
export function sslSettingSince(setting: string): string | undefined {
  const [first, last] = flagRow("ssl", setting.toLowerCase())?.ranges.at(-1) ?? [];
  return first !== undefined && last === "master" ? releaseOf(first) : undefined;
}

/** Returns the variable that sets a TLS setting such as `CERT_FILE`, if there is one. */
export function sslVariable(env: Environment, setting: string): string | undefined {
  return prefixes.map((prefix) => `${prefix}${setting}`).find((name) => Object.hasOwn(env, name));
}

export function sslSetting(env: Environment, setting: string): string | undefined {
  const value = env[sslVariable(env, setting) ?? ""];
  return typeof value === "string" ? value : undefined;
}

/** Returns the variables that are TLS settings. Mesos ignores `SSL_X` if `LIBPROCESS_SSL_X` is set too. */
export function sslVariables(env: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(env).filter(
      ([name]) =>
        prefixes.some((prefix) => name.startsWith(prefix)) && !Object.hasOwn(env, `LIBPROCESS_${name}`),
    ),
  );
}

/** Whether a process speaks no TLS, both TLS and plain HTTP, or only TLS. */
export function tlsMode(env: Environment): "off" | "optional" | "only" {
  if (!isOn(env, "ENABLED")) return "off";
  return isOn(env, "SUPPORT_DOWNGRADE") ? "optional" : "only";
}

/** Whether a process refuses clients without a certificate. The setting was renamed in 1.10. */
export function requiresClientCertificates(env: Environment): boolean {
  return isOn(env, "REQUIRE_CERT") || isOn(env, "REQUIRE_CLIENT_CERT");
}

/** Whether a process checks the certificates of the servers that it connects to. */
export function verifiesServers(env: Environment): boolean {
  return requiresClientCertificates(env) || isOn(env, "VERIFY_CERT") || isOn(env, "VERIFY_SERVER_CERT");
}

/** Whether a setting is explicitly turned off. */
export function isOff(env: Environment, setting: string): boolean {
  return /^(?:false|0)$/.test(sslSetting(env, setting) ?? "");
}

/**
 * Returns what a scheduler of a release needs besides the LIBPROCESS_SSL_* settings. Before 1.2, the v1 scheduler
 * library chooses its scheme by SSL_ENABLED alone (apache/mesos src/scheduler/scheduler.cpp). Other programs read that
 * name too, so later releases do not get it.
 */
export function schedulerSslVariables(version: string): Record<string, string> {
  return isVersion(version) && !atLeast(version, "1.2.0-rc1") ? { SSL_ENABLED: "true" } : {};
}

function isOn(env: Environment, setting: string): boolean {
  return /^(?:true|1|)$/.test(sslSetting(env, setting) ?? "false");
}
