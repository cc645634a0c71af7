import { readdir, rm, symlink, writeFile } from "node:fs/promises";
import * as path from "node:path";
import { clientConfigFolder } from "../../engine/engine-choice";
import { engineInfo } from "../../engine/docker-queries";
import { tempFolder } from "../../system/temp-folders";
import { readClientConfig } from "../../engine/client-config";
import { proxySettings, type ProxySettings } from "./settings";
import { hostVariable } from "../../engine/docker-address";

/** Returns the proxy settings that containers use for downloads while building an image. */
export async function containerProxy(): Promise<ProxySettings> {
  const { proxies } = await readClientConfig();
  const client = proxies?.[hostVariable() ?? "default"] ?? proxies?.default;
  const settings = proxySettings(process.env, client);
  if (!settings.loopback || !(await engineIsInVm())) return settings;
  return proxySettings(process.env, client, "host.docker.internal");
}

/**
 * Runs `work` with a docker client config that has no proxies. The client would otherwise add its proxy URLs to
 * each container's environment, and `docker commit` would store them in the image, passwords included.
 * @param work receives the folder for `docker --config`, or undefined if the user's config has no proxies
 */
export async function withoutClientProxies<T>(work: (config: string | undefined) => Promise<T>): Promise<T> {
  const { proxies, currentContext, HttpHeaders } = await readClientConfig();
  if (proxies === undefined) return work(undefined);
  const folder = tempFolder("client");
  try {
    await writeFile(path.join(folder, "config.json"), JSON.stringify({ currentContext, HttpHeaders }));
    // Docker contexts and TLS certificates are stored next to config.json, and the client still needs them.
    for (const name of await readdir(clientConfigFolder())) {
      if (name === "contexts" || name.endsWith(".pem"))
        await symlink(path.join(clientConfigFolder(), name), path.join(folder, name));
    }
    return await work(folder);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/**
 * Whether the engine runs in a virtual machine, where host networking cannot reach this machine's loopback address.
 * Builds then reach a proxy there as `host.docker.internal`, which has not been tested with Docker Desktop.
 */
async function engineIsInVm(): Promise<boolean> {
  if (process.platform !== "linux") return true;
  return (await engineInfo()).OperatingSystem?.includes("Docker Desktop") === true;
}
