import * as path from "node:path";
import { namesLoopback, type Machine } from "../proxy/machine";
import { passwordRedaction, proxyRemedy, type ProxySettings } from "../proxy/settings";

/** Finds the user's module proxy, in the environment or in the file that `go env -w` writes. */
export function goSettings({ env, home, read }: Machine, proxy: ProxySettings): ProxySettings {
  const folders = [
    env.XDG_CONFIG_HOME ?? path.join(home, ".config"),
    path.join(home, "Library", "Application Support"),
  ];
  const files =
    env.GOENV === undefined ? folders.map((folder) => path.join(folder, "go", "env")) : [env.GOENV];
  const saved = files.map((file) => /^\s*GOPROXY=(\S+)/m.exec(read(file)?.toString() ?? "")?.[1]);
  // Leave out `direct`, which needs git.
  const servers = ([env.GOPROXY, ...saved].find(Boolean)?.split(/[,|]/) ?? []).filter(
    (one) => one !== "direct",
  );
  return {
    env: { ...proxy.env, ...(servers.length === 0 ? {} : { GOPROXY: servers.join("|") }) },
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
    : (proxyRemedy(output, proxy) ?? "check the network, https_proxy and GOPROXY");
  return `${output.split("\n").at(-1) ?? ""}\n${remedy}`;
}
