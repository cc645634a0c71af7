import { rm, writeFile } from "node:fs/promises";
import * as path from "node:path";
import type { Registry } from "../../model/spec/image-references";
import { tempFolder } from "../../system/temp-folders";

/** Docker Hub's name in image references and in the docker client. */
export const hub = "docker.io";

/** Extracts the host, such as `registry.example.com:5000`, from a registry address or an image name. */
export function registryHost(address: string): string {
  const [host = ""] = address.split("/");
  return host === "index.docker.io" ? hub : host;
}

/** Returns the login under `registry:`, if that is the registry at this host. */
export function loginFor(host: string, registry: Registry | undefined): Registry["login"] {
  return registry !== undefined && registryHost(registry.address) === host ? registry.login : undefined;
}

/**
 * The key under which the client's config stores a login. Source: docker/cli cli/config/configfile/file.go,
 * getAuthConfigKey.
 */
export function loginKey(address: string): string {
  const host = registryHost(address);
  return host === hub ? "https://index.docker.io/v1/" : host;
}

/**
 * Logs the docker client in to a registry while `work` runs. The login is stored in a private temporary
 * folder, and never appears on a command line.
 * @param work gets the folder for `docker --config`, or undefined if there is no login
 */
export async function withLogin<T>(
  registry: Registry | undefined,
  work: (config: string | undefined) => Promise<T>,
): Promise<T> {
  if (registry?.login === undefined) return work(undefined);
  const folder = tempFolder("login");
  try {
    const auths = { [loginKey(registry.address)]: { auth: basic(registry.login) } };
    await writeFile(path.join(folder, "config.json"), JSON.stringify({ auths }), { mode: 0o600 });
    return await work(folder);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Encodes a login for HTTP basic authentication (RFC 7617). */
export function basic({ username, password }: NonNullable<Registry["login"]>): string {
  return Buffer.from(`${username}:${password}`).toString("base64");
}
