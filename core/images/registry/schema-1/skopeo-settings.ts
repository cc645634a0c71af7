import { BlockList, isIP } from "node:net";
import type { DockerInfo } from "../../../engine/docker-types";
import { proxySettings, type ProxySettings } from "../../proxy/settings";
import { hub } from "../login";

/** How an engine reaches registries, as `docker info` reports it. */
export type EngineRoutes = Pick<DockerInfo, "HttpProxy" | "HttpsProxy" | "NoProxy" | "RegistryConfig">;

/**
 * Chooses skopeo's proxy. The engine's proxy is preferred, because the engine has just reached the registry
 * through it. If that proxy needs credentials, the user's settings are used instead, because `docker info`
 * masks credentials.
 */
export function proxyFor(
  { HttpProxy, HttpsProxy, NoProxy }: EngineRoutes,
  users: ProxySettings,
): ProxySettings {
  if ([HttpProxy, HttpsProxy].some((address) => address?.includes("@"))) return users;
  return proxySettings({ http_proxy: HttpProxy, https_proxy: HttpsProxy, no_proxy: NoProxy });
}

/** Returns the mirrors that the engine uses for a registry. Docker supports mirrors only for Docker Hub. */
export function mirrorsOf(host: string, { RegistryConfig }: EngineRoutes): URL[] {
  return host === hub ? (RegistryConfig?.Mirrors ?? []).map((mirror) => new URL(mirror)) : [];
}

/** Builds a registries.conf with the engine's mirrors. Plain HTTP is allowed only if the engine allows it too. */
export function registriesConf(host: string, engine: EngineRoutes): string {
  const table = (name: string, location: string, insecure: boolean): string =>
    `[[${name}]]\nlocation = ${JSON.stringify(location)}\ninsecure = ${insecure}\n`;
  const mirrors = mirrorsOf(host, engine).map((url) =>
    table(
      "registry.mirror",
      url.host + url.pathname.replace(/\/$/, ""),
      url.protocol === "http:" || isInsecure(url.host, engine),
    ),
  );
  return [table("registry", host, isInsecure(host, engine)), ...mirrors].join("");
}

function isInsecure(host: string, { RegistryConfig }: EngineRoutes): boolean {
  const listed = RegistryConfig?.IndexConfigs?.[host];
  if (listed !== undefined) return !listed.Secure;
  const name = host.replace(/:\d+$/, "").replace(/^\[|\]$/g, "");
  const address = name === "localhost" ? "127.0.0.1" : name;
  const family = (ip: string): "ipv4" | "ipv6" => (isIP(ip) === 6 ? "ipv6" : "ipv4");
  const ranges = new BlockList();
  for (const range of RegistryConfig?.InsecureRegistryCIDRs ?? []) {
    const [network = "", bits] = range.split("/");
    ranges.addSubnet(network, Number(bits), family(network));
  }
  return isIP(address) !== 0 && ranges.check(address, family(address));
}
