import { change, changeTable } from "../../../../core/mesos/changes/change";
import type { MesosRole } from "../../../../core/mesos/flags/flags";

const LIBPROCESS = "apache/mesos 3rdparty/libprocess/include/process/http.hpp";
const MASTER = "apache/mesos src/master/http.cpp";
const BOTH = "apache/mesos src/master/http.cpp, src/slave/http.cpp";
const FILES = "apache/mesos src/files/files.cpp";

/** What changed between versions in how masters and agents answer requests that they do not take. */
export const { has: httpHas, all: httpChanges } = changeTable({
  refusesMethod: change(
    "0.27.0-rc1",
    "a master answers what must be a POST with 405; before, with 400 `Expecting POST`, but for the scheduler API",
    MASTER,
  ),
  helpsInJson: change(
    "0.28.0-rc1",
    "/help?format=json tells all of it in JSON",
    "apache/mesos 3rdparty/libprocess/src/help.cpp",
  ),
  namesType: change("1.0.0-rc1", "an error with a body says that it is text/plain", LIBPROCESS),
  expectsOneOf: change(
    "1.0.0-rc1",
    "405 reads `Expecting one of { 'POST' }, but received 'GET'`; before, `Expecting 'POST', received 'GET'`",
    LIBPROCESS,
  ),
  namesUnits: change(
    "1.0.0-rc1",
    "an unknown unit of a duration is answered with the units that there are",
    "apache/mesos 3rdparty/stout/include/stout/duration.hpp",
  ),
  refusesOtherThanGet: change("1.0.0-rc1", "some endpoints answer GET only", BOTH),
  validatesScheduler: change(
    "1.0.0-rc1",
    "a call without what it needs fails to validate as scheduler::Call; before, as Scheduler::Call",
    MASTER,
  ),
  filesAreInvalid: change(
    "1.0.0-rc2",
    "a path that leads out of what may be browsed is a bad request; before, an internal error",
    FILES,
  ),
  checksUuids: change(
    "1.0.0-rc2",
    "a call that acknowledges or updates with a uuid of other than 16 bytes is refused; before, it is taken and ignored",
    "apache/mesos src/master/validation.cpp, src/slave/validation.cpp",
  ),
  filesReadPastEnd: change(
    "1.1.0-rc1",
    "reading past the end of a file answers the offset asked for, and a negative offset is refused; before, the file's size, and 500",
    FILES,
  ),
  teardownNamesBody: change(
    "1.2.0-rc1",
    "/teardown without frameworkId says that it belongs into the body",
    MASTER,
  ),
  namesMissingPath: change(
    "1.3.1-rc1",
    "a request that goes to no path is told so; before, its 400 has no body (1.1.3 and 1.2.2 tell it too)",
    "apache/mesos 3rdparty/libprocess/src/process.cpp",
  ),
  selectsById: change(
    "1.4.0-rc1",
    "/slaves, /frameworks and /tasks take ids to select by",
    "apache/mesos src/master/http.cpp, src/master/readonly_handler.cpp",
  ),
  namesProviderFlag: change(
    "1.5.1-rc1",
    "a resource provider without --resource_provider_config_dir is refused with `Missing required flag`; before, with `must be specified`",
    "apache/mesos src/resource_provider/daemon.cpp",
  ),
  ignoresTrailingSlash: change(
    "1.6.0-rc1",
    "a path that ends in / is the one without; before, 404 but for what lies below an endpoint",
    "apache/mesos 3rdparty/libprocess/src/process.cpp",
  ),
  checksProviders: change(
    "1.7.1-rc1",
    "a resource provider of an unknown type is a bad request",
    "apache/mesos src/slave/http.cpp",
  ),
  errorsHaveBodies: change(
    "1.8.0-rc1",
    "an error without words of its own says its status, and 405 begins with it; before, it has no body",
    LIBPROCESS,
  ),
});

/** Endpoints that answer GET only; others that read take any method. Source: src/master/http.cpp, src/slave/http.cpp. */
const READ_ONLY: Readonly<Record<MesosRole, readonly string[]>> = {
  master: ["/flags"],
  agent: ["/flags", "/monitor/statistics", "/monitor/statistics.json", "/containers", "/containerizer/debug"],
};

/** Whether an endpoint that reads refuses every method but GET. */
export function onlyGet(role: MesosRole, version: string, path: string): boolean {
  return httpHas("refusesOtherThanGet", version) && READ_ONLY[role].includes(path);
}

/** Body of a 405. Source: MethodNotAllowed in http.hpp at 1.0.0, 1.8.0; src/master/http.cpp at 0.28.3. */
export function methodRefusal(version: string, allowed: readonly string[], received: string): string {
  const quoted = allowed.map((method) => `'${method}'`);
  if (!httpHas("expectsOneOf", version)) {
    const last = quoted.at(-1) ?? "";
    const names = quoted.length > 1 ? `${quoted.slice(0, -1).join(", ")} or ${last}` : last;
    return `Expecting ${names}, received '${received}'`;
  }
  const text = `Expecting one of { ${quoted.join(", ")} }, but received '${received}'`;
  return httpHas("errorsHaveBodies", version) ? `405 Method Not Allowed. ${text}.` : text;
}
