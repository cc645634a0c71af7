import { isAuthorizable } from "../releases/acls";
import { authenticationHas, httpRealm } from "../releases/authentication";
import { endpointGuard, everyEndpoint, type AuthCategory } from "../../../../core/mesos/api/endpoints";
import { acceptsFlag, type MesosRole } from "../../../../core/mesos/flags/flags";
import { atLeast, inRange } from "../../../../core/mesos/versions";
import { FatalError } from "../fatal";
import type { Flags } from "../flags/flags";
import { empty, plain, type Admission, type RequestHead } from "../http/message";
import { endpointOf } from "../http/routing";
import { answered } from "../http/wording";
import { mayDo, type Acls } from "./acls";
import { judgeAuthorization } from "./basic";
import { askAuthenticators, type HttpAuthenticator, type KnownSecrets } from "./http-authenticators";

/** Who may ask the endpoints of a master or an agent. */
export interface HttpAccess {
  readonly role: MesosRole;
  readonly tag: string;
  /** Flags that are on, of those that close endpoints, and who finds out there who asks. */
  readonly closing: ReadonlyMap<string, readonly HttpAuthenticator[]>;
  readonly known: KnownSecrets;
  readonly acls: Acls | undefined;
}

/** Judges who sent a request to an endpoint, in the words of the version. `now` in ms since 1970. */
export function admit(access: HttpAccess, request: RequestHead, now: number): Admission {
  const { role, tag } = access;
  const endpoint = endpointOf(role, tag, request.path);
  if (endpoint === undefined) return {};
  const admission = authenticate(access, request, endpoint, now);
  if ("refused" in admission || !isAuthorizable(endpoint)) return admission;
  if (mayDo(access.acls, "get_endpoints", admission, endpoint)) return admission;
  return { refused: answered(tag, request, () => empty(403)) };
}

function authenticate(
  { role, tag, closing, known }: HttpAccess,
  request: RequestHead,
  endpoint: string,
  now: number,
): Admission {
  const { method, headers } = request;
  const flag = endpointGuard(guardOf(role, tag, endpoint), tag);
  const authenticators = flag === undefined ? undefined : closing.get(flag);
  if (flag === undefined || authenticators === undefined) return {};
  const realm = httpRealm(role, tag, flag);
  if (authenticationHas("authenticatesFirst", tag)) {
    const asked = askAuthenticators(tag, realm, authenticators, known, headers.authorization, now);
    return "refused" in asked ? { refused: answered(tag, request, () => asked.refused) } : asked;
  }
  // The handler refuses the method before it asks who it is.
  if (method !== "POST") return {};
  const proven = judgeAuthorization(tag, known.secrets ?? new Map<string, string>(), headers.authorization);
  if ("principal" in proven) return proven;
  const refused = plain(401, proven.error, { "WWW-authenticate": `Basic realm="${realm}"` });
  return { refused: answered(tag, request, () => refused) };
}

/**
 * What the flags of a process close. Throws {@link FatalError} where Mesos does not start with them. Source:
 * Master::initialize in src/master/master.cpp, Slave::initialize in src/slave/slave.cpp, initializeHttpAuthenticators in
 * src/common/http.cpp.
 */
export function httpAccess(flags: Flags, known: KnownSecrets, acls: Acls | undefined): HttpAccess {
  const { role, version: tag } = flags;
  const on = closingFlags(role, tag).filter((name) => isOn(flags, name));
  const first = authenticationHas("authenticatesFirst", tag);
  const closing = new Map(
    on.map((flag) => [flag, first ? authenticatorsOf(flags, flag, known) : (["basic"] as const)]),
  );
  return { role, tag, closing, known, acls };
}

function closingFlags(role: MesosRole, tag: string): readonly string[] {
  const names = everyEndpoint
    .filter((row) => row.role === role || row.role === "both")
    .map(({ guard }) => endpointGuard(guard, tag))
    .filter((name) => name !== undefined);
  return [...new Set(names)].filter((name) => acceptsFlag(role, tag, name));
}

function isOn(flags: Flags, name: string): boolean {
  return name === "credentials" ? flags.isGiven(name) : flags.boolean(false, name);
}

function authenticatorsOf(flags: Flags, flag: string, known: KnownSecrets): readonly HttpAuthenticator[] {
  const ofSchedulers = flag === "authenticate_http_frameworks";
  const by = ofSchedulers ? "http_framework_authenticators" : "http_authenticators";
  const text = flags.text(by);
  if (ofSchedulers && text === undefined) {
    throw new FatalError(
      `Missing \`--${by}\` flag. This must be used in conjunction with \`--authenticate_http_frameworks\``,
    );
  }
  const usual = flags.boolean(false, "authenticate_http_executors") ? "basic,jwt" : "basic";
  const names = (text ?? usual).split(",");
  const several = atLeast(flags.version, "1.3.0-rc1");
  if (names.length > 1 && !several) throw new FatalError("Multiple HTTP authenticators not supported");
  const realm = httpRealm(flags.role, flags.version, flag);
  return names.map((name) => {
    const fail = (why: string): never => {
      const where = atLeast(flags.version, "1.0.0-rc1") ? ` for realm '${realm}'` : "";
      const what = several ? `Failed to create HTTP authenticator module '${name}': ` : "";
      throw new FatalError(`${what}${why}${where}`);
    };
    if (name === "basic") {
      return known.secrets === undefined
        ? fail("No credentials provided for the default 'basic' HTTP authenticator")
        : name;
    }
    if (name === "jwt" && several) {
      return known.tokenKey === undefined
        ? fail("No secret key provided for the default 'jwt' HTTP authenticator")
        : name;
    }
    return fail(
      `HTTP authenticator '${name}' not found (compare to 'basic'; the simulator loads no modules)`,
    );
  });
}

/** The access class of an endpoint, or `none` if this version does not serve it. */
function guardOf(role: MesosRole, version: string, path: string): AuthCategory {
  const found = everyEndpoint.find(
    (one) => one.path === path && (one.role === role || one.role === "both") && inRange(version, one.range),
  );
  return found?.guard ?? "none";
}
