import { readFile } from "node:fs/promises";
import * as path from "node:path";
import { clientConfigFolder } from "./engine-choice";
import { parseJson } from "../base/json";

/** An entry of `auths`. The docker client and skopeo use the same format. */
export interface RegistryAuth {
  readonly auth?: string;
  readonly identitytoken?: string;
}

/** An entry of `proxies` in the docker client's config.json. */
export interface ClientProxies {
  readonly httpProxy?: string;
  readonly httpsProxy?: string;
  readonly allProxy?: string;
  readonly noProxy?: string;
}

/** The docker client's config.json. */
interface ClientConfig {
  readonly currentContext?: string;
  readonly HttpHeaders?: unknown;
  /** Proxy settings, keyed by the engine's address or `default`. */
  readonly proxies?: Readonly<Record<string, ClientProxies>>;
  /** The login for each registry. Logins that are stored by a credential helper are not included. */
  readonly auths?: Readonly<Record<string, RegistryAuth>>;
  /** The credential helper for each registry, and the default helper for all other registries. */
  readonly credHelpers?: Readonly<Record<string, string>>;
  readonly credsStore?: string;
}

/** Reads the docker client's config file. An unreadable file is ignored, just as the client ignores it. */
export async function readClientConfig(): Promise<ClientConfig> {
  const text = await readFile(path.join(clientConfigFolder(), "config.json"), "utf8").catch(() => "");
  return parseJson(text) ?? {};
}
