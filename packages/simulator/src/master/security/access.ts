import { randomBytes } from "node:crypto";
import { authenticationHas } from "../../releases/authentication";
import { FatalError } from "../../fatal";
import type { Flags } from "../../flags/flags";
import type { Log } from "../../log";
import { aclsOf } from "../../security/acl-flag";
import type { Acls } from "../../security/acls";
import { readCredentials } from "../../security/credentials";
import { httpAccess, type HttpAccess } from "../../security/http-access";
import { secretsOf } from "../../security/secrets";
import type { AuthenticationConfig } from "./authentication-state";

/** Whom a master lets in. */
export interface MasterAccess {
  readonly http: HttpAccess;
  readonly authentication: AuthenticationConfig;
  readonly acls: Acls | undefined;
}

/** Reads what the flags say of credentials. Throws FatalError where Mesos does not start with them. */
export function masterAccess(flags: Flags, log: Log): MasterAccess {
  const { version } = flags;
  const file = flags.text("credentials");
  const credentials = file === undefined ? undefined : readCredentials(version, "credentials", file, log);
  const secrets = credentials === undefined ? undefined : secretsOf(credentials);
  const drivers = flags.boolean(false, "authenticate_frameworks", "authenticate");
  const agents = flags.boolean(false, "authenticate_agents", "authenticate_slaves");
  if ((drivers || agents) && secrets === undefined) {
    if (!authenticationHas("startsWithoutCredentials", version)) {
      throw new FatalError("Authentication requires a credentials file (see --credentials flag)");
    }
    log("No credentials provided, authentication requests will be refused", "W");
  }
  const authenticator = flags.text("authenticators") ?? "crammd5";
  if (authenticator !== "crammd5") {
    throw new FatalError(
      `Authenticator '${authenticator}' not found (compare to 'crammd5'; the simulator loads no modules)`,
    );
  }
  const acls = aclsOf(flags, log);
  return {
    acls,
    http: httpAccess(flags, { secrets }, acls),
    authentication: {
      drivers,
      agents,
      secrets: secrets ?? new Map<string, string>(),
      key: randomBytes(32).toString("hex"),
      timeoutMs: flags.duration(5_000, "authentication_v0_timeout"),
    },
  };
}
