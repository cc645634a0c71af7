import { readsFileUrls } from "./env-rules";
import { acceptsFlag, flagRow, flagType, type MesosRole } from "./flags";

/** Flags that name a credentials file, and whether that file holds a list of credentials or just one. */
const CREDENTIALS: Readonly<Record<string, "list" | "one">> = {
  credentials: "list",
  http_credentials: "list",
  credential: "one",
};

/** Flags whose file must be kept secret. */
const SECRET = [...Object.keys(CREDENTIALS), "executor_secret_key", "jwt_secret_key"];

/**
 * Flags that are declared as `string` until 0.21.2, although Mesos treats them as paths
 * (src/credentials/credentials.hpp).
 */
const ALWAYS_PATHS = ["credentials", "credential", "whitelist"];

/**
 * Returns how to pass a file to a flag: as a plain path, or as a `file://` URL whose content becomes the value. Returns
 * undefined if the flag does not accept a file in this version.
 * Source: stout flags/parse.hpp (JSON, every version), src/{master,slave}/flags.cpp.
 */
export function flagFileForm(role: MesosRole, version: string, name: string): "path" | "url" | undefined {
  const type = flagType(role, version, name);
  if (type === "path" || (type !== undefined && ALWAYS_PATHS.includes(name))) return "path";
  return type === "json" ? "url" : undefined;
}

/**
 * Whether a flag's environment variable may be set to a `file://` URL. If this Mesos version lacks the flag but other
 * versions have it, the URL is allowed, because the variable is ignored. libprocess variables may never be set to a
 * URL. Some of them, such as LIBPROCESS_SSL_KEY_FILE, expect a path and would use the file's content as that path.
 * Source: stout flags/fetch.hpp, libprocess ssl/flags.hpp, src/{master,slave}/main.cpp.
 */
export function variableMayNameFile(role: MesosRole, version: string, name: string): boolean {
  if (!acceptsFlag(role, version, name)) return flagRow(role, name) !== undefined;
  return readsFileUrls(version) || flagFileForm(role, version, name) !== undefined;
}

/** Whether a flag's file always contains secrets, even if the user did not mark it as secret. */
export function flagFileIsSecret(name: string): boolean {
  return SECRET.includes(name);
}

/** Whether a flag's file holds a list of credentials or a single one. Returns undefined for any other flag. */
export function credentialsIn(name: string): "list" | "one" | undefined {
  return Object.hasOwn(CREDENTIALS, name) ? CREDENTIALS[name] : undefined;
}
