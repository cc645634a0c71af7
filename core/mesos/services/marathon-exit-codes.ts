import { compareMarathon } from "./marathon-flags";

/** The meaning of a Marathon exit code. */
export interface MarathonExit {
  readonly code: number;
  /** Why Marathon exited, as a clause for an error message: "it could not connect to ZooKeeper". */
  readonly cause: string;
  readonly cure: string;
}

/**
 * Marathon's documented exit codes. Source: mesosphere/marathon docs/docs/exit-codes.md (1.6.549, and 1.7.149 and
 * later).
 */
const exits: readonly MarathonExit[] = [
  {
    code: 100,
    cause: "it could not connect to ZooKeeper",
    cure: "check whether the ZooKeeper servers run and answer",
  },
  {
    code: 101,
    cause: "it lost its connection to ZooKeeper",
    cure: "check whether the ZooKeeper servers run and answer",
  },
  { code: 102, cause: "a plugin could not be loaded", cure: "check the flags plugin_dir and plugin_conf" },
  {
    code: 103,
    cause: "it lost leadership, as it does whenever the leading master changes",
    cure: "wait until it has restarted",
  },
  {
    code: 104,
    cause: "its election failed, as it does while its previous ZooKeeper session is alive",
    cure: "see its log for the error",
  },
  { code: 105, cause: "its leadership ended, without an error", cure: "no action is needed" },
  {
    code: 106,
    cause: "its Mesos scheduler driver failed, as it does when the masters are older than it wants",
    cure: "use a Mesos that it supports: mesos-matrix explain marathon-master-too-old",
  },
  {
    code: 107,
    cause: "it threw an exception, for example because of a bad flag value",
    cure: "see its log for the error",
  },
  {
    code: 108,
    cause: "its state in ZooKeeper holds tasks but no framework id",
    cure: "start it on an empty ZooKeeper path",
  },
  {
    code: 109,
    cause: "the libmesos in its image is not the one that it was built for",
    cure: "use an image with the right libmesos",
  },
  {
    code: 110,
    cause: "its framework was torn down at the master",
    cure: "start it on an empty ZooKeeper path",
  },
  {
    code: 111,
    cause: "it could not bind to its HTTP address",
    cure: "check what else listens on that port, or change http_address and http_port",
  },
  { code: 112, cause: "it was given a flag that it does not know", cure: "see its log for the flag" },
  { code: 137, cause: "it was killed", cure: "check whether its memory limit is too small for JAVA_OPTS" },
];

/** Looks up a Marathon exit code. Undefined if it is not documented. */
export function marathonExit(code: number): MarathonExit | undefined {
  return exits.find((exit) => exit.code === code);
}

/**
 * The warning that previews and upgrade plans show about the effect of a master failover on Marathon. We observed this
 * effect with Marathon 1.7.216 on Mesos 1.7.3 to 1.11.0, where Marathon took 20 to 55 s to recover.
 */
export const marathonFailover =
  "Marathon exits when the leading master changes, and is back within about a minute; its apps keep running";

/**
 * Whether Marathon exited on purpose and expects to be restarted, as it does after losing the master, ZooKeeper or its
 * leadership. Releases without specific exit codes use 137 in these cases. Source: mesosphere/marathon
 * src/main/scala/mesosphere/marathon/core/base/CrashStrategy.scala.
 */
export function isMarathonFailover(version: string | undefined, code: number | undefined): boolean {
  if (code !== 137) return code === 101 || code === 103 || code === 104 || code === 105;
  const isBefore = (first: string): boolean => version !== undefined && compareMarathon(version, first) < 0;
  return isBefore("1.6.549") || (!isBefore("1.7.0") && isBefore("1.7.149"));
}
