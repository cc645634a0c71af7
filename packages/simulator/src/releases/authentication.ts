import { change, changeTable } from "../../../../core/mesos/changes/change";
import type { MesosRole } from "../../../../core/mesos/flags/flags";
import { atLeast, inRange } from "../../../../core/mesos/versions";

const MASTER = "apache/mesos src/master/master.cpp";
const MASTER_HTTP = "apache/mesos src/master/http.cpp";
const BASIC = "apache/mesos 3rdparty/libprocess/src/authenticator.cpp";

/** What changed between versions in how masters and agents find out who somebody is. */
export const { has: authenticationHas, all: authenticationChanges } = changeTable({
  startsWithoutCredentials: change(
    "0.21.0-rc1",
    "a master that is to authenticate drivers or agents and has no credentials starts, and refuses them all; before, it exits",
    MASTER,
  ),
  exitsWhenRefused: change(
    "0.23.0-rc1",
    "an agent whose credential is refused exits and leaves its executors running; before, it shuts them down",
    "apache/mesos src/slave/slave.cpp",
  ),
  comparesPrincipals: change(
    "0.24.0-rc1",
    "the principal of a driver that authenticated has to be the one in its FrameworkInfo; before, only where all must authenticate",
    MASTER,
  ),
  authenticatesFirst: change(
    "0.27.0-rc1",
    "a request is authenticated before anybody looks at it, by RFC 7617 to the letter; before, by the handler after the method, whatever the scheme is called",
    BASIC,
  ),
  forbids: change(
    "0.27.0-rc1",
    "what a principal may not do is answered with 403; before, with 401",
    MASTER_HTTP,
  ),
  authenticatesSchedulers: change(
    "1.0.0-rc1",
    "schedulers of the v1 API authenticate; before, they are refused where drivers must authenticate",
    MASTER_HTTP,
  ),
  setsPrincipal: change(
    "1.0.0-rc1",
    "a framework that names no principal gets the one that it authenticated with",
    MASTER,
  ),
});

/** Flags that close endpoints, and the end of the realm that they ask for. Source: src/{master,slave}/constants.hpp. */
const REALMS: Readonly<Record<string, string>> = {
  authenticate_http: "",
  authenticate_http_readonly: "-readonly",
  authenticate_http_readwrite: "-readwrite",
  authenticate_http_frameworks: "-scheduler",
  authenticate_http_executors: "-executor",
};

/** The realm that a request is challenged for at endpoints that `flag` closes (see endpointGuard). Source: src/master/http.cpp at 0.26.2, src/master/constants.cpp at 0.28.3, src/master/constants.hpp at 1.0.0-rc1. */
export function httpRealm(role: MesosRole, version: string, flag: string): string {
  if (!authenticationHas("authenticatesFirst", version)) return "Mesos master";
  return atLeast(version, "1.0.0-rc1") ? `mesos-${role}${REALMS[flag] ?? ""}` : "mesos";
}

/** Masters that do not answer an agent that did not authenticate; others have it shut down. Source: commit e4ea236da of apache/mesos, and the tags that hold it. */
const SILENT = [
  ["1.4.2-rc1", "1.4.3"],
  ["1.5.2-rc1", "1.5.3"],
  ["1.6.1-rc2", "master"],
] as const;

/** Whether a master has an agent shut down that did not authenticate though it must. */
export function shutsDownStrangers(version: string): boolean {
  return !SILENT.some((range) => inRange(version, range));
}
