import { defaultSocket, hostVariable } from "./docker-address";
import { inspectImages } from "./docker-queries";
import { readClientConfig } from "./client-config";

/**
 * Returns the environment variables that a container gets implicitly, from its image and from the proxy settings in the
 * docker client's config.
 */
export async function impliedEnvironment(image: string): Promise<Record<string, string>> {
  const [inspected] = await inspectImages([image]);
  const own = (inspected?.Config?.Env ?? []).map((entry) => /^([^=]*)=?(.*)$/s.exec(entry)?.slice(1) ?? []);
  return { ...(Object.fromEntries(own) as Record<string, string>), ...(await clientProxies()) };
}

/**
 * Reads the proxy variables from the docker client's config: `httpProxy` becomes `http_proxy` and `HTTP_PROXY`, and so
 * on. Source: docker/cli cli/config/configfile/file.go.
 */
async function clientProxies(): Promise<Record<string, string>> {
  const { proxies } = await readClientConfig();
  const settings = proxies?.[hostVariable() ?? `unix://${defaultSocket}`] ?? proxies?.default ?? {};
  return Object.fromEntries(
    Object.entries(settings).flatMap(([key, value]) => {
      const name = key.replace(/Proxy$/, "_proxy");
      return typeof value === "string" ? [name, name.toUpperCase()].map((one) => [one, value] as const) : [];
    }),
  );
}
