import { unescape } from "node:querystring";
import { redaction } from "../../redaction/redact";
import type { ClientProxies } from "../../engine/client-config";

type Variables = Readonly<Record<string, string | undefined>>;

/** The proxy settings that programs use to reach the internet. */
export interface ProxySettings {
  /**
   * The proxy variables in both lower and upper case, because some programs read only one of the two forms.
   * Empty if there is no proxy.
   */
  readonly env: Readonly<Record<string, string>>;
  /** Whether a proxy has a loopback address. A container can reach such a proxy only with host networking. */
  readonly loopback: boolean;
  /** Removes the proxy passwords from text. */
  readonly redact: (text: string) => string;
}

/**
 * Splits a proxy URL into scheme, credentials, host and the rest. `URL` cannot be used, because people leave
 * `@` and `#` in passwords unescaped.
 */
export const proxyAddress = /^(\w+:\/\/)(.*@)?(\[[^\]]*\]|[^:/]*)(.*)$/;
const loopbackHost = /^(?:localhost|127\.\d+\.\d+\.\d+|0\.0\.0\.0|\[::1\])$/i;

/**
 * Chooses the proxy settings for downloads.
 * @param client the proxies in the docker client's config; they override the environment, because the user
 * set them specifically for containers
 * @param hostName the name by which containers reach this machine, if the engine runs in a virtual machine
 */
export function proxySettings(env: Variables, client?: ClientProxies, hostName?: string): ProxySettings {
  const configured = {
    http_proxy: client?.httpProxy,
    https_proxy: client?.httpsProxy,
    all_proxy: client?.allProxy,
    no_proxy: client?.noProxy,
  };
  const source: Variables = [client?.httpProxy, client?.httpsProxy, client?.allProxy].some(Boolean)
    ? configured
    : env;
  const variable = (name: string): string | undefined =>
    [source[name], source[name.toUpperCase()]].map((value) => value?.trim()).find(Boolean);
  const address = (name: string): string | undefined => reachable(variable(name), hostName);
  const all = address("all_proxy");
  // Use all_proxy as a fallback for the other proxy variables, because apt does not read it.
  const fallback = all?.startsWith("http") === true ? all : undefined;
  const proxies = Object.entries({
    http_proxy: address("http_proxy") ?? fallback,
    https_proxy: address("https_proxy") ?? fallback,
    all_proxy: all,
  }).flatMap(([name, value]) => (value === undefined ? [] : [[name, value] as const]));
  const direct = new Set([...(variable("no_proxy")?.split(/[\s,]+/) ?? []), "localhost", "127.0.0.1"]);
  const noProxy = direct.has("*") ? "*" : [...direct].filter(Boolean).join(",");
  const variables = proxies.length === 0 ? [] : [...proxies, ["no_proxy", noProxy] as const];
  const addresses = proxies.map(([, value]) => value);
  return {
    env: Object.fromEntries(
      variables.flatMap(([name, value]) => [name, name.toUpperCase()].map((key) => [key, value])),
    ),
    loopback: addresses.some((one) => loopbackHost.test(proxyAddress.exec(one)?.[3] ?? "")),
    redact: passwordRedaction(addresses),
  };
}

/** Adds the scheme that apt requires, and replaces a loopback host with `hostName`. */
function reachable(address: string | undefined, hostName: string | undefined): string | undefined {
  if (address === undefined) return undefined;
  const complete = /^\w+:\/\//.test(address) ? address : `http://${address}`;
  const [, scheme = "", login = "", host = "", rest = ""] = proxyAddress.exec(complete) ?? [];
  return hostName !== undefined && loopbackHost.test(host) ? `${scheme}${login}${hostName}${rest}` : complete;
}

/**
 * Returns a function that redacts the passwords in these URLs. It finds each password as written, in URL-decoded
 * form, and as encoded in an HTTP header.
 */
export function passwordRedaction(addresses: readonly string[]): (text: string) => string {
  const logins = addresses.flatMap((address) => /^(?:\w+:\/\/)?([^:]*:.+)@/.exec(address)?.[1] ?? []);
  const secrets = logins.flatMap((login) => {
    const password = login.slice(login.indexOf(":") + 1);
    return [password, unescape(password), Buffer.from(unescape(login)).toString("base64")];
  });
  const redact = redaction(secrets);
  // Redact whole `user:password@` strings first, because `redaction` skips very short passwords.
  const withoutLogin = (text: string, login: string): string =>
    text.replaceAll(`${login}@`, () => `${login.slice(0, login.indexOf(":"))}:[secret]@`);
  return (text) => redact(logins.reduce(withoutLogin, text));
}

/** Matches the errors that apt, curl and pip print when they cannot connect. */
const networkFailure =
  /could not (?:resolve|connect)|(?:failed|unable) to (?:fetch|connect)|failure resolving|name resolution|ProxyError|Proxy Authentication/i;

/** Suggests a remedy if a container's output shows a failed download. */
export function proxyRemedy(output: string, { env, redact }: ProxySettings): string | undefined {
  if (!networkFailure.test(output)) return undefined;
  const proxy = env.http_proxy ?? env.https_proxy ?? env.all_proxy;
  if (proxy === undefined)
    return "A download failed. If you are behind a proxy, set http_proxy and https_proxy.";
  if (env.http_proxy === undefined && output.includes("http://"))
    return "A download failed. If plain HTTP needs your proxy too, as apt does, set http_proxy.";
  return (
    `A download failed with the proxy ${redact(proxy)}. Check its address and login; ` +
    'if containers need another address, set "proxies" in ~/.docker/config.json.'
  );
}
