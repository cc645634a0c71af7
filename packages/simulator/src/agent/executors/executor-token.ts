import { readFileSync, statSync } from "node:fs";
import { acceptsFlag } from "../../../../../core/mesos/flags/flags";
import { FatalError } from "../../fatal";
import type { Flags } from "../../flags/flags";
import type { Identity } from "../../http/message";
import type { Log } from "../../log";
import { signToken } from "../../security/jwt";
import type { Executor } from "../model";

/**
 * The key that signs the tokens of executors, where the agent has one. Throws {@link FatalError} where Mesos does not start.
 * Source: Slave::initialize in src/slave/slave.cpp.
 */
export function readTokenKey(flags: Flags, log: Log): Buffer | undefined {
  const renamed = acceptsFlag("agent", flags.version, "jwt_secret_key");
  const name = renamed ? "jwt_secret_key" : "executor_secret_key";
  const path = flags.text(name)?.replace(/^file:\/\//, "");
  if (path === undefined) {
    if (!flags.boolean(false, "authenticate_http_executors")) return undefined;
    throw new FatalError(`--${name} must be specified when --authenticate_http_executors is set to true`);
  }
  try {
    if ((statSync(path).mode & 0o007) !== 0) {
      log(
        `Permissions on executor secret key file '${path}' are too open: others may read or change it`,
        "W",
      );
    }
    return readFileSync(path);
  } catch (cause) {
    throw new FatalError(`Failed to read the file specified by --${name}`, { cause });
  }
}

/** What an executor proves with who it is. Source: Slave::generateSecret in src/slave/slave.cpp. */
export function executorToken({ frameworkId, id, containerId }: Executor, key: Buffer): string {
  return signToken({ fid: frameworkId, eid: id, cid: containerId }, key);
}

/** Why who asks may not speak for an executor; anybody may where nobody has to prove who he is. Source: verifyExecutorClaims in src/slave/http.cpp. */
export function claimsError({ principal, claims }: Identity, executor: Executor): string | undefined {
  if (principal === undefined && claims === undefined) return undefined;
  const who = principal ?? JSON.stringify({ claims: Object.fromEntries(claims ?? []) });
  const lacks = `Authenticated principal '${who}' does not contain`;
  if (claims?.get("fid") !== executor.frameworkId) {
    return `${lacks} an 'fid' claim with the framework ID ${executor.frameworkId}, which is set in the call`;
  }
  if (claims.get("eid") !== executor.id) {
    return `${lacks} an 'eid' claim with the executor ID ${executor.id}, which is set in the call`;
  }
  if (claims.get("cid") === executor.containerId) return undefined;
  return `${lacks} a 'cid' claim with the correct active ContainerID`;
}
