import { advise } from "../../base/advice";
import { compareMarathon } from "./marathon-flags";

/** The meaning of a Marathon exit code. */
export interface MarathonExit {
  readonly code: number;
  /** Limits the row to some releases. The first row that matches counts. */
  readonly only?: (version: string) => boolean;
  /** Why Marathon exited, as a clause for an error message: "it could not connect to ZooKeeper". */
  readonly cause: string;
  readonly remedy: string;
  readonly source: string;
}

const folder = "mesosphere/marathon src/main/scala/mesosphere/marathon";
const main = `${folder}/Main.scala`;
const scheduler = `${folder}/MarathonScheduler.scala`;
const election = `${folder}/core/election/ElectionService.scala`;
const curator = `${folder}/core/storage/store/impl/zk/RichCuratorFramework.scala`;
const documented = "mesosphere/marathon docs/docs/exit-codes.md";

/** The flag `zk` is ours, so this is how a user gets a Marathon without state. */
const startOver =
  "remove marathon, apps and loadBalancer in one update, which ends the apps' tasks and erases Marathon's state, and add them again in the next";
const ifRemoved = `if it keeps logging "Framework has been removed", ${startOver}`;
const ifRefused = "correct the role, credentials or ACL that its log names";
const ifTooOld = `for masters that are too old, see ${advise("explain", "marathon-master-too-old")}`;
const ifKilled = "if its machine ran out of memory, set a smaller heap in marathon.env.JAVA_OPTS";
const checkZookeeper = "check whether the ZooKeeper servers run and answer";

/** Marathon's exit codes, as its source uses them at each tag. Its documentation describes only the newest release. */
export const marathonExits: readonly MarathonExit[] = [
  {
    code: 9,
    only: before("1.3.0"),
    cause: "it met a fatal error, as when the master refuses or removes its framework",
    remedy: `${ifRefused}; ${ifRemoved}`,
    source: scheduler,
  },
  { code: 100, cause: "it could not connect to ZooKeeper", remedy: checkZookeeper, source: curator },
  { code: 101, cause: "it lost its connection to ZooKeeper", remedy: checkZookeeper, source: curator },
  {
    code: 102,
    cause: "a plugin could not be initialized",
    remedy: "check the flags plugin_dir and plugin_conf",
    source: documented,
  },
  {
    code: 103,
    cause: "it lost leadership, as it does whenever the leading master changes",
    remedy: "wait until it has restarted",
    source: election,
  },
  {
    code: 104,
    cause:
      "it could not take the lead, as happens while its previous ZooKeeper session is alive, or if it cannot read another release's state",
    remedy: `wait until it has restarted; if it logs "Migration from", go back to the previous release, or ${startOver}`,
    source: election,
  },
  {
    code: 105,
    cause: "its leadership ended, without an error",
    remedy: "no action is needed",
    source: election,
  },
  {
    code: 106,
    only: before("1.8.207"),
    cause: "its scheduler driver failed: the master refused or removed its framework, or is too old for it",
    remedy: `${ifRefused}; ${ifTooOld}; ${ifRemoved}`,
    source: scheduler,
  },
  {
    code: 106,
    cause: "its scheduler driver failed: the master refused its framework, or is too old for it",
    remedy: `${ifRefused}; ${ifTooOld}`,
    source: scheduler,
  },
  {
    code: 107,
    only: before("1.8.218"),
    cause: "it threw an exception, for example because of a bad flag value, or because its port is in use",
    remedy: "see its log for the error",
    source: main,
  },
  {
    code: 107,
    cause: "it threw an exception that it does not handle",
    remedy: "see its log for the error",
    source: main,
  },
  {
    code: 108,
    cause: "its state in ZooKeeper holds tasks but no framework id",
    remedy: startOver,
    source: `${folder}/SchedulerDriverFactory.scala`,
  },
  {
    code: 109,
    cause: "the libmesos in its image is older than it requires",
    remedy: "use an image with a newer libmesos",
    source: main,
  },
  {
    code: 110,
    cause: "the master has removed its framework, whose id it keeps using",
    remedy: startOver,
    source: scheduler,
  },
  {
    code: 111,
    cause: "it could not bind to its HTTP address",
    remedy: "stop the program that listens on its http_port",
    source: main,
  },
  {
    code: 112,
    cause: "it was given an invalid flag",
    remedy: "correct the flag that its log names",
    source: main,
  },
  {
    code: 137,
    only: (version) => !before("1.3.0")(version) && lacksExitCodes(version),
    cause:
      "it was killed, or it stopped itself: this release uses the same code when it loses the master or ZooKeeper, and for fatal errors",
    remedy: `${ifKilled}; ${ifRemoved}`,
    source: `${folder}/core/base/RichRuntime.scala`,
  },
  {
    code: 137,
    cause: "it was killed",
    remedy: ifKilled,
    source: documented,
  },
];

/** Looks up what an exit code means in a Marathon release. An unknown release counts as the newest. */
export function marathonExit(version: string | undefined, code: number): MarathonExit | undefined {
  return marathonExits.find(
    ({ code: own, only }) => own === code && (only === undefined || (version !== undefined && only(version))),
  );
}

/**
 * The warning that previews and upgrade plans show about the effect of a master failover on Marathon. We observed this
 * effect with Marathon 1.7.216 on Mesos 1.7.3 to 1.11.0, where Marathon took 20 to 55 s to recover.
 */
export const marathonFailover =
  "Marathon exits when the leading master changes, and is back within about a minute; its apps keep running";

/**
 * Whether Marathon exited on purpose and expects to be restarted, as it does after losing the master, ZooKeeper or its
 * leadership. Releases without specific exit codes use 137 in these cases.
 */
export function isMarathonFailover(version: string | undefined, code: number | undefined): boolean {
  if (code !== 137) return code === 101 || code === 103 || code === 104 || code === 105;
  return version !== undefined && lacksExitCodes(version);
}

/** Source: mesosphere/marathon src/main/scala/mesosphere/marathon/core/base/CrashStrategy.scala. */
function lacksExitCodes(version: string): boolean {
  return before("1.6.549")(version) || (!before("1.7.0")(version) && before("1.7.149")(version));
}

function before(first: string): (version: string) => boolean {
  return (version) => compareMarathon(version, first) < 0;
}
