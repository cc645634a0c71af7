import type { MesosRole } from "../flags/flags";
import { atLeast, inRange } from "../versions";

type Range = readonly [first: string, last: string];

/**
 * The authentication category of an HTTP endpoint. `none` never requires authentication. The other categories require
 * it if a Mesos flag is set (see `endpointGuard`).
 */
export type AuthCategory =
  | "none"
  | "readonly"
  | "readwrite"
  | "logging"
  | "maintenance"
  | "schedulers"
  | "executors";

/** A master or agent endpoint, and the versions that serve it. */
export interface EndpointRow {
  readonly role: MesosRole | "both";
  /**
   * The path without its libprocess id prefix. For example, `/state` stands for `/master/state` or `/slave(1)/state`.
   */
  readonly path: string;
  readonly range: Range;
  readonly guard: AuthCategory;
  readonly source: string;
}

const OLDEST = "0.20.0-rc1";
const NEWEST = "master";
const LAST_JSON = "1.7.3";

const inMaster = "apache/mesos src/master/master.cpp";
const inAgent = "apache/mesos src/slave/slave.cpp";
const inBoth = "apache/mesos src/master/master.cpp, src/slave/slave.cpp";
const inFiles = "apache/mesos src/files/files.cpp";
const inMetrics = "apache/mesos 3rdparty/libprocess/src/metrics/metrics.cpp";
const inLogging = "apache/mesos 3rdparty/libprocess/include/process/logging.hpp";
const inProfiler = "apache/mesos 3rdparty/libprocess/include/process/profiler.hpp";
const inMonitor = "apache/mesos src/slave/monitor.cpp, src/slave/slave.cpp";

/** Each endpoint's version range, taken from the route() calls at every Mesos tag. */
export const everyEndpoint: readonly EndpointRow[] = [
  row("master", "/", [OLDEST, NEWEST], "none", "apache/mesos src/master/main.cpp, src/master/master.cpp"),
  row("both", "/health", [OLDEST, NEWEST], "none", inBoth),
  row("both", "/version", ["0.26.0-rc1", NEWEST], "none", "apache/mesos src/version/version.cpp"),
  row("both", "/metrics/snapshot", [OLDEST, NEWEST], "readonly", inMetrics),
  row("both", "/state.json", [OLDEST, LAST_JSON], "readonly", inBoth),
  row("both", "/state", ["0.25.0-rc1", NEWEST], "readonly", inBoth),
  row("both", "/stats.json", [OLDEST, "0.22.2"], "none", inBoth),
  row(
    "both",
    "/system/stats.json",
    [OLDEST, NEWEST],
    "none",
    "apache/mesos 3rdparty/libprocess/include/process/system.hpp",
  ),
  row("both", "/flags", ["0.26.0-rc1", NEWEST], "readonly", inBoth),
  row("both", "/logging/toggle", [OLDEST, NEWEST], "logging", inLogging),
  row("both", "/profiler/start", [OLDEST, NEWEST], "logging", inProfiler),
  row("both", "/profiler/stop", [OLDEST, NEWEST], "logging", inProfiler),
  row("both", "/help", [OLDEST, NEWEST], "none", "apache/mesos 3rdparty/libprocess/include/process/help.hpp"),
  row("both", "/__processes__", [OLDEST, NEWEST], "none", "apache/mesos 3rdparty/libprocess/src/process.cpp"),
  row("both", "/api/v1", ["1.0.0-rc1", NEWEST], "readwrite", "apache/mesos docs/operator-http-api.md"),
  row("master", "/redirect", [OLDEST, NEWEST], "none", inMaster),
  row("master", "/state-summary", ["0.23.0-rc1", NEWEST], "readonly", inMaster),
  row("master", "/slaves", ["0.22.0-rc1", NEWEST], "readonly", inMaster),
  row("master", "/frameworks", ["0.26.0-rc1", NEWEST], "readonly", inMaster),
  row("master", "/roles", ["0.25.0-rc1", NEWEST], "readonly", inMaster),
  row("master", "/roles.json", [OLDEST, LAST_JSON], "readonly", inMaster),
  row("master", "/tasks", ["0.25.0-rc1", NEWEST], "readonly", inMaster),
  row("master", "/tasks.json", [OLDEST, LAST_JSON], "readonly", inMaster),
  row(
    "master",
    "/registrar(1)/registry",
    [OLDEST, NEWEST],
    "readonly",
    "apache/mesos src/master/registrar.cpp",
  ),
  row("master", "/observe", [OLDEST, "0.28.3"], "none", inMaster),
  row("master", "/shutdown", [OLDEST, "0.23.1"], "readwrite", inMaster),
  row("master", "/teardown", ["0.23.0-rc1", NEWEST], "readwrite", inMaster),
  row("master", "/reserve", ["0.25.0-rc1", NEWEST], "readwrite", inMaster),
  row("master", "/unreserve", ["0.25.0-rc1", NEWEST], "readwrite", inMaster),
  row("master", "/machine/up", ["0.25.0-rc1", NEWEST], "maintenance", inMaster),
  row("master", "/machine/down", ["0.25.0-rc1", NEWEST], "maintenance", inMaster),
  row("master", "/maintenance/schedule", ["0.25.0-rc1", NEWEST], "maintenance", inMaster),
  row("master", "/maintenance/status", ["0.25.0-rc1", NEWEST], "readonly", inMaster),
  row("master", "/quota", ["0.27.0-rc1", NEWEST], "readwrite", inMaster),
  row("master", "/create-volumes", ["0.27.0-rc1", NEWEST], "readwrite", inMaster),
  row("master", "/destroy-volumes", ["0.27.0-rc1", NEWEST], "readwrite", inMaster),
  row("master", "/weights", ["1.0.0-rc1", NEWEST], "readwrite", inMaster),
  row(
    "master",
    "/api/v1/scheduler",
    ["0.24.0-rc1", NEWEST],
    "schedulers",
    "apache/mesos docs/scheduler-http-api.md",
  ),
  row(
    "agent",
    "/api/v1/executor",
    ["0.25.0-rc1", NEWEST],
    "executors",
    "apache/mesos docs/executor-http-api.md",
  ),
  row("agent", "/monitor/statistics", ["0.25.0-rc1", NEWEST], "readonly", inMonitor),
  row("agent", "/monitor/statistics.json", [OLDEST, LAST_JSON], "readonly", inMonitor),
  row("agent", "/containers", ["1.0.0-rc1", NEWEST], "readonly", inAgent),
  row("agent", "/containerizer/debug", ["1.9.0-rc1", NEWEST], "readonly", inAgent),
  ...["browse", "read", "download", "debug"].flatMap((name) => [
    row("both", `/files/${name}`, ["0.25.0-rc1", NEWEST], "readonly", inFiles),
    row("both", `/files/${name}.json`, [OLDEST, LAST_JSON], "readonly", inFiles),
  ]),
];

/** Whether the binary of `role` at `version` serves `path` (without a leading `/master` or `/slave(1)`). */
export function servesEndpoint(role: MesosRole, version: string, path: string): boolean {
  return everyEndpoint.some(
    (one) => one.path === path && (one.role === role || one.role === "both") && inRange(version, one.range),
  );
}

/**
 * Returns the Mesos flag that turns on authentication for a category of endpoints, or undefined if this version never
 * authenticates them. In 1.0.0-rc1 and 1.0.0-rc2, a single flag covers both reads and writes.
 * Source: apache/mesos docs/authentication.md, src/master/http.cpp at 0.26.2, 0.27.0 and 1.0.0, and the authentication
 * realms of all routes at 1.0.0-rc1 and 1.0.0-rc2.
 */
export function endpointGuard(guard: AuthCategory, version: string): string | undefined {
  const split = atLeast(version, "1.0.0-rc3");
  const one = !split && atLeast(version, "1.0.0-rc1") ? "authenticate_http" : undefined;
  switch (guard) {
    case "none":
      return undefined;
    case "readonly":
      return split ? "authenticate_http_readonly" : one;
    case "logging":
    case "maintenance":
      return split ? "authenticate_http_readwrite" : one;
    case "readwrite":
      if (split) return "authenticate_http_readwrite";
      return atLeast(version, "0.27.0-rc1") ? "authenticate_http" : "credentials";
    case "schedulers":
      return atLeast(version, "1.0.0-rc1") ? "authenticate_http_frameworks" : undefined;
    case "executors":
      return atLeast(version, "1.3.0-rc1") ? "authenticate_http_executors" : undefined;
  }
}

/** Lists the endpoints that a master or agent serves in version `from` but not in version `to`. */
export function endpointsLost(role: MesosRole, from: string, to: string): string[] {
  return everyEndpoint
    .filter((row) => row.role === role || row.role === "both")
    .filter((row) => inRange(from, row.range) && !inRange(to, row.range))
    .map((row) => row.path);
}

function row(
  role: EndpointRow["role"],
  path: string,
  range: Range,
  guard: AuthCategory,
  source: string,
): EndpointRow {
  return { role, path, range, guard, source };
}
