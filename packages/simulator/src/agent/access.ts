import type { Flags } from "../flags/flags";
import type { Log } from "../log";
import { aclsOf } from "../security/acl-flag";
import { readCredential, readCredentials } from "../security/credentials";
import { httpAccess, type HttpAccess } from "../security/http-access";
import { secretsOf } from "../security/secrets";
import type { AuthenticationConfig } from "./model";
import { readTokenKey } from "./executors/executor-token";

/** Whom an agent lets in, and by what masters let it in. */
export interface AgentAccess {
  readonly http: HttpAccess;
  readonly authentication: AuthenticationConfig | undefined;
}

/** Reads what the flags say of credentials. Throws FatalError where Mesos does not start with them. */
export function agentAccess(flags: Flags, log: Log): AgentAccess {
  const { version } = flags;
  const own = flags.text("credential");
  const file = flags.text("http_credentials");
  const credentials =
    file === undefined ? undefined : readCredentials(version, "http_credentials", file, log);
  return {
    authentication:
      own === undefined
        ? undefined
        : {
            credential: readCredential(version, own, log),
            minTimeoutMs: flags.duration(5_000, "authentication_timeout_min"),
            maxTimeoutMs: flags.duration(60_000, "authentication_timeout_max"),
          },
    http: httpAccess(
      flags,
      {
        secrets: credentials === undefined ? undefined : secretsOf(credentials),
        tokenKey: readTokenKey(flags, log),
      },
      aclsOf(flags, log),
    ),
  };
}
