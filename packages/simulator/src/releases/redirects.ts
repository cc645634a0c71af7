import { atLeast } from "../../../../core/mesos/versions";

/** How `/redirect` answers at a version, and how a standby master redirects other requests. */
export interface RedirectRule {
  /** The text before `host:port` in `Location`. */
  readonly locationPrefix: "http://" | "//";
  /** With no leader, the master either redirects to itself or returns 503. */
  readonly withoutLeader: "self" | "unavailable";
  /** The part of the request URL that `Location` preserves, for requests other than `/redirect`. */
  readonly keeps: "nothing" | "path" | "path and query";
}

/** Source: Master::Http::redirect in src/master/http.cpp at 0.22.2, 0.23.0, 0.28.3, 1.0.0, 1.0.1. */
export function redirectRule(version: string): RedirectRule {
  return {
    locationPrefix: atLeast(version, "0.23.0-rc1") ? "//" : "http://",
    withoutLeader: atLeast(version, "1.0.0-rc1") ? "unavailable" : "self",
    keeps: !atLeast(version, "1.0.0-rc1")
      ? "nothing"
      : atLeast(version, "1.0.1-rc1")
        ? "path and query"
        : "path",
  };
}

/**
 * Whether a standby master redirects `/state` and similar endpoints to the leader (307, or 503 if there is
 * none) instead of returning its own empty state. Source: src/master/http.cpp, 0.28.3 and 1.0.0.
 */
export function standbyRedirects(version: string): boolean {
  return atLeast(version, "1.0.0-rc1");
}
