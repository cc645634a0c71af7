import { advise } from "../../base/advice";
import { type Fault, formatPath, type Path, show } from "../../validation/fault";
import { isMapping, valueAt } from "../../base/json";
import { isVariablePath } from "../../model/spec/app-variables";

/**
 * The placeholder for a value that has not been decrypted. A cluster that contains it can be
 * validated and planned, but not started.
 */
export const STILL_ENCRYPTED = "[secret]";

/** Takes the place of an encrypted value during validation. */
export const secretPlaceholder = { secret: { file: STILL_ENCRYPTED } } as const;

/** Finds the paths of all `secure: <ciphertext>` mappings nested in a value. */
export function encryptedPaths(value: unknown, path: Path = []): Path[] {
  if (Array.isArray(value)) return value.flatMap((item, i) => encryptedPaths(item, [...path, i]));
  if (!isMapping(value)) return [];
  const keys = Object.keys(value);
  if (keys.length === 1 && typeof value.secure === "string") return [path];
  return keys.flatMap((key) => encryptedPaths(value[key], [...path, key]));
}

/**
 * Whether the value at `path` may be encrypted. Encryption is allowed for flags, the registry password, and the
 * environment variables of masters, agents, containers and apps. It is not allowed for Marathon's variables: Marathon cannot read them
 * from a file, so `docker inspect` would reveal their values.
 */
export function mayBeEncrypted(path: Path): boolean {
  const [role, second] = path;
  if (role === "registry") return path.length === 2 && second === "password";
  if (role === "flags") return path.length === 2;
  if (role === "containers")
    return path.length === 4 && path[2] === "environment" && typeof path[3] === "string";
  if (role === "apps") return typeof second === "number" && isVariablePath(path.slice(2));
  if (role === "marathon") return path.length === 3 && second === "flags";
  const rest =
    role === "masters" ? path.slice(1) : role === "agents" && typeof second === "number" ? path.slice(2) : [];
  return rest.length === 2 && (rest[0] === "env" || rest[0] === "flags");
}

/**
 * Checks that an encrypted value is allowed at `path` in the cluster config, and that it decrypts to a string. `key` is
 * the stack config key that holds the cluster, and `decrypted` is the decrypted cluster, if available. Messages never
 * include the secret.
 */
export function encryptedValueFaults(path: Path, key: string, decrypted: unknown): Fault[] {
  const place: Pick<Fault, "path" | "at"> = { path: ["config", key, ...path], at: "value" };
  if (!mayBeEncrypted(path)) {
    return [{ ...place, ...refusal(path, key) }];
  }
  if (decrypted === undefined || typeof valueAt(decrypted, path) === "string") return [];
  const message = "Pulumi returned no text for this encrypted value";
  const variable = /^\w+$/.test(String(path.at(-1))) ? path : [...path.slice(0, -1), "NAME"];
  return [
    {
      ...place,
      message,
      remedy: `set it again: ${setSecret(`${key}.${formatPath(variable)}`)}`,
    },
  ];
}

/** Reports an encrypted value at `path` in a project's Pulumi.yaml. */
export function encryptedInProject(path: Path, key: string): Fault {
  return {
    path,
    at: "value",
    message: "this value is encrypted, but Pulumi decrypts only the values in a stack's own config",
    remedy: `write { secret: { env: NAME } } instead, or move ${key} to the stack's config`,
  };
}

function refusal(path: Path, key: string): Pick<Fault, "message" | "remedy"> {
  if (path.length === 0) {
    return {
      message: "the whole cluster is encrypted, so it cannot be read or reviewed",
      remedy: `write the cluster in clear text, and encrypt single values: ${setSecret(`${key}.masters.flags.credentials`)}`,
    };
  }
  if (path[0] === "marathon" && path[1] === "env") {
    return {
      message: `${show(path.at(-1))} would be visible in docker inspect, because Marathon cannot read a variable from a file`,
      remedy: `encrypt a flag that names a file: ${setSecret(`${key}.marathon.flags.mesos_authentication_secret_file`)}`,
    };
  }
  return {
    message:
      "only a registry's password and the values of env and flags may be encrypted, because the plan shows everything else",
    remedy: "write the value in clear text",
  };
}

/** Replaces each encrypted value with a placeholder, or removes the value if it is not allowed to be encrypted. */
export function withoutEncrypted(value: unknown, sealed: readonly Path[]): unknown {
  const isSealed = new Map(sealed.map((path) => [formatPath(path), mayBeEncrypted(path)]));
  const copy = (at: unknown, path: Path): unknown => {
    const allowed = isSealed.get(formatPath(path));
    // Mark the value as a secret even before decryption, so that validation can reject it where secrets are not
    // allowed.
    if (allowed === true) return secretPlaceholder;
    // Use a placeholder for an encrypted environment variable even if encryption is not allowed there. Removing the
    // value would cause a second error that says it is missing.
    if (allowed === false) return path.at(-2) === "env" ? STILL_ENCRYPTED : undefined;
    if (Array.isArray(at)) return at.map((item, i) => copy(item, [...path, i]) ?? {});
    if (!isMapping(at)) return at;
    return Object.fromEntries(Object.entries(at).map(([key, child]) => [key, copy(child, [...path, key])]));
  };
  return copy(value, []) ?? {};
}

function setSecret(path: string): string {
  return advise("pulumi", "config", "set", "--secret", "--path", path);
}
