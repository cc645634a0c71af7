import { readdir, readFile } from "node:fs/promises";
import * as os from "node:os";
import * as path from "node:path";
import { getCACertificates } from "node:tls";
import { clientConfigFolder } from "../../../engine/engine-choice";
import { runProgram } from "../../../system/program";
import { readClientConfig, type RegistryAuth } from "../../../engine/client-config";
import type { Registry } from "../../../model/spec/image-references";
import { basic, loginFor, loginKey, registryHost } from "../login";

/** The timeout in seconds for a credential helper. It is long enough for the user to answer a keychain prompt. */
const helperTimeout = 60;

/**
 * Builds an auth.json for these registries. A login in the cluster's config takes precedence over one from
 * `docker login`.
 */
export async function authFile(
  hosts: readonly string[],
  registry: Registry | undefined,
  signal: AbortSignal | undefined,
): Promise<string> {
  const auths: Record<string, RegistryAuth | undefined> = {};
  for (const host of hosts) {
    const own = loginFor(host, registry);
    auths[host] = own === undefined ? await savedLogin(host, signal) : { auth: basic(own) };
  }
  return JSON.stringify({ auths });
}

/**
 * Collects this machine's CA certificates and Docker's certificates for these registries, keyed by their path
 * in skopeo's folder.
 */
export async function certificateFiles(hosts: readonly string[]): Promise<Record<string, string>> {
  const files: Record<string, string> = {
    "authorities/machine.pem": [...getCACertificates("system"), ...getCACertificates("extra")].join("\n"),
  };
  // These are the certificate folders of a rootful engine, a rootless engine and Docker Desktop.
  for (const home of ["/etc/docker", path.join(os.homedir(), ".config", "docker"), clientConfigFolder()]) {
    for (const host of hosts) {
      const folder = path.join(home, "certs.d", host);
      for (const [i, name] of (await readdir(folder).catch(() => [])).sort().entries()) {
        const content = await readFile(path.join(folder, name), "utf8").catch(() => undefined);
        const safeName = /^[\w.-]+$/.test(name) ? name : `${i}${path.extname(name)}`;
        if (content !== undefined) files[`certs.d/${host}/${safeName}`] = content;
      }
    }
  }
  return files;
}

/**
 * Reads the login saved by `docker login`. If the credential helper fails or has no login, this continues without
 * one, as the docker client does.
 */
async function savedLogin(host: string, signal: AbortSignal | undefined): Promise<RegistryAuth | undefined> {
  const { auths = {}, credHelpers = {}, credsStore = "" } = await readClientConfig();
  const key = loginKey(host);
  const helper = credHelpers[key] ?? credsStore;
  if (helper === "")
    return Object.entries(auths).find(
      ([name]) => registryHost(name.replace(/^https?:\/\//, "")) === host,
    )?.[1];
  const { stdout } = await runProgram(`docker-credential-${helper}`, ["get"], {
    input: key,
    timeout: helperTimeout,
    signal,
  });
  try {
    const { Username: username, Secret: password } = JSON.parse(stdout) as Record<
      "Username" | "Secret",
      string
    >;
    if (username === "<token>") return { auth: basic({ username, password: "" }), identitytoken: password };
    return password === "" ? undefined : { auth: basic({ username, password }) };
  } catch {
    return undefined;
  }
}
