import { knowsCall } from "../../../../core/mesos/api/calls";
import type { MesosRole } from "../../../../core/mesos/flags/flags";
import { atLeast } from "../../../../core/mesos/versions";

/**
 * Calls that were defined earlier, but returned 501 until this version. Source: Http::api in
 * src/master/http.cpp, src/slave/http.cpp at 1.0.4, 1.1.0, 1.8.0, 1.9.0.
 */
const ANSWERED_FROM: Readonly<Record<string, string>> = {
  "master READ_FILE": "1.1.0-rc1",
  "agent READ_FILE": "1.1.0-rc1",
  "agent GET_STATE": "1.1.0-rc1",
  "master UPDATE_QUOTA": "1.9.0-rc1",
};

/** Whether the master or agent also implements the call. */
export function answersOperatorCall(role: MesosRole, version: string, type: string): boolean {
  const from = ANSWERED_FROM[`${role} ${type}`];
  return knowsCall(role, version, type) && (from === undefined || atLeast(version, from));
}
