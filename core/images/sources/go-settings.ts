import * as path from "node:path";
import type { DownloadSettings } from "../build/download-job";
import { namesLoopback, type DownloadEnvironment } from "../proxy/machine";
import { passwordRedaction, proxyRemedy, type ProxySettings } from "../proxy/settings";

/** Finds the user's module proxy, in the environment or in the file that `go env -w` writes, and its login. */
export function goSettings({ env, home, read }: DownloadEnvironment, proxy: ProxySettings): DownloadSettings {
  const folders = [
    env.XDG_CONFIG_HOME ?? path.join(home, ".config"),
    path.join(home, "Library", "Application Support"),
  ];
  const files =
    env.GOENV === undefined ? folders.map((folder) => path.join(folder, "go", "env")) : [env.GOENV];
  const saved = files.map((file) => /^\s*GOPROXY=(\S+)/m.exec(read(file)?.toString() ?? "")?.[1]);
  const setting = [env.GOPROXY, ...saved].find(Boolean);
  const servers = setting?.split(/[,|]/) ?? [];
  const logins =
    read(env.NETRC ?? path.join(home, ".netrc"))
      ?.toString()
      .split(/\b(?=(?:machine|default)\s)/) ?? [];
  const isOfServer = (login: string): boolean =>
    servers.some((server) => URL.parse(server)?.hostname === (/^machine\s+([^\s:]+)/.exec(login)?.[1] ?? ""));
  return {
    files: { netrc: logins.filter(isOfServer).join("\n") },
    env: { ...proxy.env, NETRC: "/job/netrc", ...(setting === undefined ? {} : { GOPROXY: setting }) },
    loopback: proxy.loopback || servers.some(namesLoopback),
    redact: (text) => passwordRedaction(servers)(proxy.redact(text)),
  };
}

/** Explains why Go, or a module, could not be downloaded. */
export function goFailure(output: string, proxy: ProxySettings): string {
  const [, altered] = /verifying (\S+): checksum mismatch/.exec(output) ?? [];
  if (altered !== undefined)
    return `${altered} is not the published module (the checksum differs)\ncheck whether a proxy, or the server in GOPROXY, alters downloads`;
  const remedy = output.includes("x509:")
    ? "set SSL_CERT_FILE to the file of the module proxy's certificate authority"
    : (proxyRemedy(output, proxy) ?? "check the network, and that GOPROXY names a proxy with this module");
  return `${output.split("\n").at(-1) ?? ""}\n${remedy}`;
}
